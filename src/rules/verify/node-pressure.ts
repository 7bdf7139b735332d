import type { NodePressure } from '../../facts/cluster-facts.ts';
import { complainOf, defineRule, judgeSeen } from '../rule.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

const WORDS: Readonly<Record<NodePressure, string>> = {
  DiskPressure: 'the disk of the node is nearly full',
  MemoryPressure: 'the node has hardly any memory left',
  PIDPressure: 'the node has hardly any process numbers left',
  NetworkUnavailable: 'the network of the node is not set up',
};

const fixFor = (node: string): string =>
  'for DiskPressure: df -h /var/lib/kubelet /var/lib/containerd /var/log on the node, then free or add space. ' +
  `kubectl describe node ${node} has the times. The condition ends up to five minutes later`;

/** No node has a condition that keeps pods away. A node with such a condition can still be Ready. */
export const nodePressure: VerifyRule = defineRule({
  code: 'node-pressure',
  severity: 'error',
  title: 'the node accepts no pods',
  why: 'the kubelet ends pods there and starts no new ones, although the node is Ready',
  fix: fixFor('NODE'),
  judge: ({ snapshot, expected }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'conditions of the nodes' }, ({ nodes }) =>
      expected.nodes.flatMap(({ name }) =>
        (nodes[name]?.pressures ?? []).flatMap((pressure) =>
          complainOf([`its condition ${pressure} is True`], {
            node: name,
            title: `${WORDS[pressure]} (${pressure})`,
            fix: fixFor(name),
          }),
        ),
      ),
    ),
});
