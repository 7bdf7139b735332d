import { expect, it } from 'vitest';
import { loadCluster } from './load-cluster.ts';
import { clusterText, loadOptions } from './testing/cluster-texts.ts';

function withoutKubeProxy(plugin: string) {
  const result = loadCluster(
    clusterText({ spec: `network: { plugin: ${plugin} }\nkubeProxy: { mode: none }` }),
    'cluster.yaml',
    loadOptions,
  );
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return { entries: result.cluster.addonSpecs, endpoint: result.cluster.wide.endpoint };
}

it("Cilium without kube-proxy reaches the API through each node's proxy", () => {
  const { entries, endpoint } = withoutKubeProxy('cilium');
  expect(entries).toMatchObject([
    {
      isNetwork: true,
      presetValues: { kubeProxyReplacement: true, k8sServiceHost: endpoint.host, k8sServicePort: endpoint.port },
    },
  ]);
});

it("Calico without kube-proxy reaches the API through each node's proxy", () => {
  const { entries, endpoint } = withoutKubeProxy('calico');
  const presetValues = {
    installation: { calicoNetwork: { linuxDataplane: 'BPF' } },
    kubernetesServiceEndpoint: { host: endpoint.host, port: String(endpoint.port) },
  };
  expect(entries).toMatchObject([{ name: 'calico-crds' }, { isNetwork: true, presetValues }]);
});

it("Calico's pools have every field that its operator would fill in", () => {
  const spec = 'network: { plugin: calico, ipv6: { podCIDR: "fd00:1::/56", serviceCIDR: "fd00:2::/112" } }';
  const nodes = ['{ name: cp-1, address: 10.0.0.11, ipv6Address: "fd00::11", role: control-plane }'];
  const filled = {
    allowedUses: ['Workload', 'Tunnel'],
    assignmentMode: 'Automatic',
    disableNewAllocations: false,
    nodeSelector: 'all()',
  };
  const ipPools = [
    { ...filled, name: 'default-ipv4-ippool', blockSize: 26 },
    { ...filled, name: 'default-ipv6-ippool', blockSize: 122, cidr: 'fd00:1::/56' },
  ];
  const result = loadCluster(clusterText({ spec, nodes }), 'cluster.yaml', loadOptions);
  expect(result.ok ? result.cluster.addonSpecs : result.problems).toMatchObject([
    { name: 'calico-crds' },
    { presetValues: { installation: { calicoNetwork: { ipPools } } } },
  ]);
});

it.each([
  ['calico', '{}', ['calico-endpoint-local']],
  ['calico', '{ values: { kubernetesServiceEndpoint: { host: 10.0.0.100, port: "6443" } } }', []],
  ['cilium', '{}', []],
])('%s without kube-proxy and with the entry %s has the warnings %j', (plugin, entry, codes) => {
  const spec = `network: { plugin: ${plugin} }\nkubeProxy: { mode: none }\naddons: { charts: { ${plugin}: ${entry} } }`;
  expect(loadCluster(clusterText({ spec }), 'cluster.yaml', loadOptions)).toMatchObject({
    warnings: codes.map((code) => ({ code })),
  });
});

it.each(['{}', '{ chart: ./own, version: v3.32.1 }'])('Calico %s gets its images, and its CRDs first', (entry) => {
  const spec = `network: { plugin: calico }\naddons: { charts: { calico: ${entry} } }`;
  const result = loadCluster(clusterText({ spec }), 'cluster.yaml', loadOptions);
  expect(result.ok ? result.cluster.addonSpecs : result.problems).toMatchObject([
    { name: 'calico-crds', from: { url: expect.stringContaining('/v3.32.1/manifests/operator-crds.yaml') as unknown } },
    {
      name: 'calico',
      needs: ['calico-crds'],
      images: expect.arrayContaining(['quay.io/calico/node:v3.32.1']) as unknown,
    },
  ]);
});

it.each([
  ['calico', '{}', '1.36.3', []],
  ['calico', '{}', '1.37.2', ['Calico 3.32.1, which new clusters get, is not tested with Kubernetes after 1.36']],
  ['calico', '{ version: v3.31.7 }', '1.36.3', ['Calico 3.31.7 is not tested with Kubernetes after 1.35']],
  ['calico', '{ version: v3.99.0 }', '1.37.2', []],
  ['calico', '{ chart: ./own }', '1.37.2', []],
  ['cilium', '{}', '1.37.2', ['Cilium 1.20.6, which new clusters get, is not tested with Kubernetes after 1.36']],
])('%s with the entry %s and Kubernetes %s has the notices %j', (plugin, entry, version, messages) => {
  const spec = `network: { plugin: ${plugin} }\naddons: { charts: { ${plugin}: ${entry} } }`;
  expect(loadCluster(clusterText({ version, spec }), 'cluster.yaml', loadOptions)).toMatchObject({
    warnings: messages.map((message) => ({ message })),
  });
});
