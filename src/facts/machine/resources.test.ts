import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { RESOURCES, parseResources } from './resources.ts';
import { OWN_DROP_IN } from './runtime-config.ts';

it('reads a machine that lacks some of the folders', () => {
  const { resources } = parseResources(spawnSync('sh', ['-c', RESOURCES], { encoding: 'utf8' }).stdout);
  expect(resources?.freeMemoryBytes).toBeGreaterThan(0);
  expect(resources?.disks.flatMap(({ paths }) => paths)).toEqual(expect.arrayContaining(['/', '/var/log']));
});

it('measures the disk of containerd.dataDir', () => {
  const script = `echo 'root = "/usr"' | {\n${RESOURCES.replace(OWN_DROP_IN, '-')}\n}`;
  const { resources } = parseResources(spawnSync('sh', ['-c', script], { encoding: 'utf8' }).stdout);
  expect(resources?.disks.flatMap(({ paths }) => paths)).toContain('/usr');
});

it.each([
  ['1000000 0 100 50', 'space'],
  ['1000000 900000 1000 0', 'inodes'],
  ['1000000 900000 0 0', undefined],
  ['4000000000 100000000 - -', undefined],
])('judges the disk %s', (figures, lacks) =>
  expect(parseResources(`${figures} /var/log /var`).resources?.disks.map((disk) => disk.lacks)).toEqual([lacks]),
);
