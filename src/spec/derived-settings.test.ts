import { expect, it } from 'vitest';
import { loadCluster } from './load-cluster.ts';
import { clusterText, loadOptions } from './testing/cluster-texts.ts';

const METAL_LB = 'addons: { loadBalancer: { addresses: [10.0.0.240/28] } }';

function kubeProxyConfigOf(spec: string): unknown {
  const loaded = loadCluster(clusterText({ spec }), 'cluster.yaml', loadOptions);
  return loaded.ok ? loaded.cluster.wide.kubeProxyConfig : loaded.problems;
}

it.each([
  ['mode: ipvs', 'mode: ipvs, config: { ipvs: { strictARP: true } }'],
  [
    'mode: ipvs, config: { ipvs: { scheduler: lc } }',
    'mode: ipvs, config: { ipvs: { strictARP: true, scheduler: lc } }',
  ],
  ['mode: ipvs, config: { ipvs: { strictARP: false } }', 'mode: ipvs, config: { ipvs: { strictARP: false } }'],
  ['mode: nftables', 'mode: nftables'],
])('with MetalLB, "%s" means "%s"', (written, meant) => {
  expect(kubeProxyConfigOf(`kubeProxy: { ${written} }\n${METAL_LB}`)).toEqual(
    kubeProxyConfigOf(`kubeProxy: { ${meant} }`),
  );
});
