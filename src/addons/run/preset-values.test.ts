import { expect, it } from 'vitest';
import { valueAt } from '../../spec/document-path.ts';
import { loadCluster } from '../../spec/load-cluster.ts';
import { clusterText, loadOptions } from '../../spec/testing/cluster-texts.ts';
import { readInputs } from './addon-inputs.ts';

async function calicoWith(values: string): Promise<unknown> {
  const spec = `network: { plugin: calico }\naddons: { charts: { calico: { values: ${values} } } }`;
  const result = loadCluster(clusterText({ spec }), 'cluster.yaml', loadOptions);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return (await readInputs(result.cluster.addonSpecs![0]!, undefined)).values;
}

it.each([
  ['{ interface: host0 }', { interface: 'host0' }],
  ['{ kubernetes: null, canReach: 10.0.0.1 }', { canReach: '10.0.0.1' }],
  ['{ kubernetes: null }', {}],
  ['{}', { kubernetes: 'NodeInternalIP' }],
  ['null', undefined],
])('the detection %s becomes %j', async (written, expected) => {
  const values = await calicoWith(`{ installation: { calicoNetwork: { nodeAddressAutodetectionV4: ${written} } } }`);
  const network = valueAt(values, ['installation', 'calicoNetwork']);
  expect(valueAt(network, ['nodeAddressAutodetectionV4'])).toEqual(expected);
  expect(network).toMatchObject({ bgp: 'Disabled' });
});

it("passes null on where it also removes the chart's default", async () => {
  const values = { whisker: { enabled: null }, tolerations: null };
  expect(await calicoWith(JSON.stringify(values))).toMatchObject(values);
});
