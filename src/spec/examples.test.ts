import { readFileSync, readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { minors } from '../catalogue/catalogue.ts';
import { loadCluster } from './load-cluster.ts';
import { loadOptions, uncommented } from './testing/cluster-texts.ts';

const EXAMPLES = new URL('../../examples/', import.meta.url);

it.each(readdirSync(EXAMPLES).filter((name) => name.endsWith('.yaml')))(
  'examples/%s is valid and without warnings',
  (name) => {
    const result = loadCluster(readFileSync(new URL(name, EXAMPLES), 'utf8'), name, { minors, home: '/home/ops' });
    expect(result.ok ? result.warnings : result.problems).toEqual([]);
  },
);

it('the settings that the large example shows as comments are valid', () => {
  const result = loadCluster(
    uncommented(readFileSync(new URL('three-control-planes.yaml', EXAMPLES), 'utf8')),
    'cluster.yaml',
    loadOptions,
  );
  expect(result.ok ? [result.cluster.wide.registries.length, result.warnings] : result.problems).toEqual([2, []]);
});
