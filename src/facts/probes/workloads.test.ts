import { expect, it } from 'vitest';
import { workloadFact } from './workloads.ts';

it.each([
  ['a lost worker of others', ['spot-1'], true],
  ['any other node', ['w-1'], false],
  ['lost workers, and no pod serves', ['spot-1', 'spot-2'], false],
])('a Deployment whose unready pods are on %s', (_what, nodes, isRolledOut) => {
  const status = { observedGeneration: 1, replicas: 2, updatedReplicas: 2, readyReplicas: 2 - nodes.length };
  const metadata = { namespace: 'kube-system', name: 'coredns', generation: 1 };
  const pod = { name: 'coredns-1-a', owner: 'ReplicaSet/coredns-1', hostIP: '', isEnding: false, isUnready: true };
  const pods = nodes.map((node) => ({ ...pod, node }));
  const deployment = { kind: 'Deployment', metadata, spec: { replicas: 2 }, status };
  expect(workloadFact(deployment as never, pods, ['spot-1', 'spot-2']).isRolledOut).toBe(isRolledOut);
});
