import { expect, it } from 'vitest';
import { loadCluster } from '../../spec/load-cluster.ts';
import { clusterText, loadOptions } from '../../spec/testing/cluster-texts.ts';
import type { AddonRecord } from '../facts/addon-records.ts';
import { withKeptPlugin } from './kept-plugin.ts';
import { remoteName } from './remote-source.ts';

function clusterWith(plugin: string, entry: string) {
  const spec = `network: { plugin: ${plugin} }\naddons: { charts: { ${plugin}: ${entry} } }`;
  const result = loadCluster(clusterText({ spec }), 'cluster.yaml', loadOptions);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.cluster;
}

it.each([
  ['calico', 'a new cluster', '{}', undefined, undefined, 'v3.32.1'],
  ['calico', 'a running cluster', '{}', 'v3.31.7', undefined, 'v3.31.7'],
  ['calico', 'a lock or a bundle', '{}', undefined, 'v3.31.7', 'v3.31.7'],
  ['calico', 'a running cluster with another lock', '{}', 'v3.31.7', 'v3.32.1', 'v3.31.7'],
  ['calico', 'a record that has no version', '{}', '../x', 'v3.31.7', 'v3.31.7'],
  ['calico', 'a file with a version', '{ version: v3.32.0 }', 'v3.31.7', 'v3.31.7', 'v3.32.0'],
  ['cilium', 'a running cluster', '{}', '1.19.6', undefined, '1.19.6'],
])('%s in %s', (name, _case, entry, ...[running, locked, wanted]) => {
  const entriesOf = (version: string) => clusterWith(name, `{ version: ${version} }`).addonSpecs!;
  const records = running === undefined ? {} : { [name]: { about: { version: running } } as AddonRecord };
  const pins = (locked === undefined ? [] : entriesOf(locked)).map((each) => ({
    name: each.name,
    source: remoteName(each)!,
  }));
  expect(withKeptPlugin(clusterWith(name, entry), records, pins)).toEqual(entriesOf(wanted!));
});

it('a chart of Calico on the workstation needs no download that it did not need with kubewright 0.3.0', () => {
  expect(withKeptPlugin(clusterWith('calico', '{ chart: ./own }'), {})).toMatchObject([
    { name: 'calico', images: expect.arrayContaining(['quay.io/calico/node:v3.31.7']) as unknown },
  ]);
});
