import { expect, it } from 'vitest';
import { loadCluster } from '../load-cluster.ts';
import { clusterText, loadOptions } from '../testing/cluster-texts.ts';

const [ONE_NODE, CONTRADICTS] = ['plugin-api-one-node', 'plugin-value-contradicts'];
const NO_PROXY = 'kubeProxy: { mode: none }';
const calico = (fields: string): string => `installation: { calicoNetwork: { ${fields} } }`;

it.each<readonly [network: string, values: string, more: string, code: string | undefined]>([
  ['cilium', 'k8sServiceHost: 10.0.0.11, k8sServicePort: 6443', NO_PROXY, ONE_NODE],
  ['cilium', 'k8sServiceHost: cp-1', '', ONE_NODE],
  ['cilium', 'k8sServiceHost: 10.0.0.100', 'endpoint: { virtualAddress: 10.0.0.100 }', 'plugin-api-virtual'],
  ['cilium', 'k8sServiceHost: 10.0.0.100', '', undefined],
  ['calico', 'kubernetesServiceEndpoint: { host: 10.0.0.11 }', NO_PROXY, ONE_NODE],
  ['cilium', 'kubeProxyReplacement: false', NO_PROXY, CONTRADICTS],
  ['cilium', 'kubeProxyReplacement: null', NO_PROXY, CONTRADICTS],
  ['cilium', 'kubeProxyReplacement: "true"', NO_PROXY, undefined],
  ['cilium', 'kubeProxyReplacement: true', '', undefined],
  ['cilium', 'ipv6: { enabled: true }', '', CONTRADICTS],
  ['cilium', 'ipv6: { enabled: false }', '', undefined],
  ['cilium, mtu: 1400', 'MTU: 1500', '', CONTRADICTS],
  ['cilium', 'MTU: 1500', '', undefined],
  ['cilium', 'hubble: { peerService: { clusterDomain: other.local } }', '', CONTRADICTS],
  ['calico', calico('linuxDataplane: Iptables'), 'kubeProxy: { mode: nftables }', CONTRADICTS],
  ['calico', calico('linuxDataplane: Nftables'), '', CONTRADICTS],
  ['calico', calico('linuxDataplane: BPF'), '', undefined],
  ['calico, mtu: 1400', calico('mtu: 1400'), '', CONTRADICTS],
  ['calico, mtu: 1400', calico('mtu: 1350'), '', undefined],
  ['calico', calico('ipPools: [{ cidr: 192.168.0.0/16 }]'), '', CONTRADICTS],
  ['calico', calico('ipPools: [{ cidr: 10.244.0.0/17 }]'), '', undefined],
])('plugin: %s with the values { %s } and "%s" gives %s', (network, values, more, code) => {
  const charts = `{ ${network.split(',')[0]}: { values: { ${values} } } }`;
  const spec = `network: { plugin: ${network} }\naddons: { charts: ${charts} }\n${more}`;
  const result = loadCluster(clusterText({ spec }), 'cluster.yaml', loadOptions);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  expect(result.warnings.map((each) => each.code)).toEqual(code === undefined ? [] : [code]);
});
