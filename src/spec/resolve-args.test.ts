import { expect, it } from 'vitest';
import { loadCluster } from './load-cluster.ts';
import { clusterText, controlPlane, worker, loadOptions } from './testing/cluster-texts.ts';

const load = (spec: string, own = 'labels: {}') =>
  loadCluster(clusterText({ spec, nodes: [controlPlane(1), worker(own)] }), 'cluster.yaml', loadOptions);

it('merges the flags of a kubelet by name, and keeps values as they are written', () => {
  const spec =
    'kubelet: { extraArgs: { v: 1, vmodule: [a=1, b=2] } }\n' +
    'pools: { big: { kubelet: { extraArgs: { v: 2, vmodule: c=3 } } } }';
  const result = load(spec, 'pool: big, kubelet: { extraArgs: { v: 3, provider-id: 1.10 } }');
  const flags =
    result.ok &&
    result.cluster.nodes.map((node) =>
      node.kubeletArgs?.openFor(node.name).map(({ name, value }) => `${name}=${value}`),
    );
  expect(flags).toEqual([
    ['v=1', 'vmodule=a=1', 'vmodule=b=2'],
    ['provider-id=1.10', 'v=3', 'vmodule=c=3'],
  ]);
});

it.each([
  ['node-ip: 10.0.0.99', 'flag-node-scoped'],
  ['provider-id: a', 'flag-node-scoped'],
  ['cloud-provider: external', 'flag-managed'],
  ['root-dir: /data', 'flag-managed'],
  ['housekeeping-intervall: 5s', 'flag-unknown'],
  ['housekeeping-interval: 5', 'flag-value-type'],
  ['v: "$(LEVEL)"', 'flag-value-type'],
  ['vmodule: "a\\nExecStart=b"', 'flag-value-invalid'],
  ['storage-driver-host: 10.0.0.21', 'node-address-in-cluster-scope'],
])('rejects %s for all kubelets', (flag, code) => {
  const result = load(`kubelet: { extraArgs: { ${flag} } }`);
  expect(!result.ok && result.problems.map((problem) => problem.code)).toContain(code);
});
