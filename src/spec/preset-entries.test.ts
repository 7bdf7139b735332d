import { expect, it } from 'vitest';
import { loadCluster } from './load-cluster.ts';
import { clusterText, loadOptions } from './testing/cluster-texts.ts';

function withoutKubeProxy(plugin: string) {
  const result = loadCluster(clusterText({ spec: `network: { plugin: ${plugin} }\nkubeProxy: { mode: none }` }), 'cluster.yaml', loadOptions);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return { entries: result.cluster.addonEntries, endpoint: result.cluster.wide.endpoint };
}

it("Cilium without kube-proxy reaches the API through each node's proxy", () => {
  const { entries, endpoint } = withoutKubeProxy('cilium');
  expect(entries).toMatchObject([{ isNetwork: true, presetValues: { kubeProxyReplacement: true, k8sServiceHost: endpoint.host, k8sServicePort: endpoint.port } }]);
});

it("Calico without kube-proxy reaches the API through each node's proxy", () => {
  const { entries, endpoint } = withoutKubeProxy('calico');
  const presetValues = { installation: { calicoNetwork: { linuxDataplane: 'BPF' } }, kubernetesServiceEndpoint: { host: endpoint.host, port: String(endpoint.port) } };
  expect(entries).toMatchObject([{ isNetwork: true, presetValues }]);
});
