import { expect, it } from 'vitest';
import { ALL_FEATURES, featuresOfVersion, withAsked } from '../../model/features.ts';
import { valueAt } from '../../spec/document-path.ts';
import { loadCluster } from '../../spec/load-cluster.ts';
import { clusterText, loadOptions } from '../../spec/testing/cluster-texts.ts';
import { chartValues, readInputs } from './addon-inputs.ts';

async function calicoWith(values: string): Promise<unknown> {
  const spec = `network: { plugin: calico }\naddons: { charts: { calico: { values: ${values} } } }`;
  const result = loadCluster(clusterText({ spec }), 'cluster.yaml', loadOptions);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return (await readInputs(result.cluster.addonSpecs!.at(-1)!, undefined)).values;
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

const RELEASED = featuresOfVersion(7);
const OWN_CHAIN = 'addons: { charts: { cilium: { values: { cni: { chainingMode: none } } } } }';

it.each([
  ['a new cluster', '', ALL_FEATURES, ['portmap', 'cronJob']],
  ['a new cluster without kube-proxy', 'kubeProxy: { mode: none }', ALL_FEATURES, [undefined, 'cronJob']],
  ['a running cluster', '', RELEASED, [undefined, undefined]],
  ['a running cluster that asks', '', withAsked(RELEASED, ['cilium-host-ports']), ['portmap', undefined]],
  ['own values', OWN_CHAIN, ALL_FEATURES, ['none', 'cronJob']],
])("Cilium's host ports and certificates for %s", async (_what, more, defaults, expected) => {
  const spec = `network: { plugin: cilium }\n${more}`;
  const result = loadCluster(clusterText({ spec }), 'cluster.yaml', loadOptions);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  const { values } = await readInputs(result.cluster.addonSpecs!.at(-1)!, undefined, undefined, defaults);
  const at = (path: string): unknown => valueAt(values, path.split('.'));
  expect([at('cni.chainingMode'), at('hubble.tls.auto.method')]).toEqual(expected);
  expect(at('hubble.peerService.clusterDomain')).toBe('cluster.local');
});

it.each([
  ['network: { plugin: calico }', 'defaultFelixConfiguration.usageReportingEnabled', false],
  ['network: { plugin: calico }', 'installation.calicoNetwork.linuxPolicySetupTimeoutSeconds', 30],
  ['addons: { gateway: {} }', 'global.checkNewVersion', false],
])('with %s, only a new cluster has %s: %s', async (spec, path, value) => {
  const result = loadCluster(clusterText({ spec }), 'cluster.yaml', loadOptions);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  const valueWith = async (defaults: typeof RELEASED): Promise<unknown> =>
    valueAt(await chartValues(result.cluster.addonSpecs!.at(-1)!, defaults), path.split('.'));
  expect([await valueWith(ALL_FEATURES), await valueWith(featuresOfVersion(11))]).toEqual([value, undefined]);
});
