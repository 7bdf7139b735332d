import { mkdirSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { ETCD_DATA } from '../../facts/kubernetes-paths.ts';
import { FakeRoot } from '../testing/run-compiled.ts';

let root: FakeRoot;
beforeEach(() => {
  root = new FakeRoot();
  writeFileSync(root.at('calls'), '');
});
afterEach(() => root.remove());

it('a node that cannot pull an image for AlwaysPullImages names it, and imports nothing', () => {
  root.standIn('crictl', 'exit 1');
  root.standIn('ctr');
  const blob = { artifact: 'images-node', sha256: 'a1', sizeBytes: 1 };
  const action = { kind: 'images', archive: 'images-node', blob, images: [], pulledByPods: ['pause:1'] } as const;
  const { exitCode, output } = root.run([{ role: 'goal', action }]);
  expect([exitCode, output.join('')]).toEqual([1, expect.stringContaining('cannot pull pause:1')]);
  expect(root.calls().filter((line) => line.startsWith('ctr'))).toEqual([]);
});

it("etcd gets no folder with other people's files, because reset would empty it", () => {
  const folder = root.at('data');
  root.moves(ETCD_DATA);
  for (const name of ['member', 'photos']) mkdirSync(`${folder}/${name}`, { recursive: true });
  const { exitCode, output } = root.run([{ role: 'goal', action: { kind: 'etcd-folder', folder, hasMember: true } }]);
  expect([exitCode, output.join('')]).toEqual([1, expect.stringContaining('photos away')]);
});
