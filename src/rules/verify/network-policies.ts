import type { WorkloadFact } from '../../facts/cluster-facts.ts';
import { complainOf, defineRule, judgeSeen, type Verdict } from '../rule.ts';
import { lostNodes } from './lost-nodes.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

function judgeController(
  name: string,
  controller: WorkloadFact | undefined,
  nodes: readonly { readonly name: string }[],
  lost: readonly string[],
): readonly Verdict[] {
  if (controller === undefined) return complainOf([`${name} is absent`]);
  const without = nodes.map((node) => node.name).filter((node) => !controller.podNodes.includes(node));
  return [
    ...without.flatMap((node) => complainOf([`${name} has no pod there`], { node })),
    ...complainOf(
      without.length === 0 && controller.ready + lost.length < controller.desired
        ? [`${name} has ${controller.ready} pods ready, ${controller.desired} are needed`]
        : [],
    ),
  ];
}

/** If the cluster enforces NetworkPolicies, their controller runs on every node. */
export const networkPolicies: VerifyRule = defineRule({
  code: 'network-policies',
  severity: 'error',
  title: 'network policies are not enforced everywhere',
  why:
    'a node without the controller ignores new policies and new pods: ' +
    'pods there are reachable although a policy forbids it',
  fix:
    'run kubectl -n kube-system get pods -l k8s-app=kube-router-netpol -o wide, ' +
    'and read the logs of pods that are not ready. If the DaemonSet is absent, kubewright apply installs it',
  judge: ({ snapshot, expected, parts }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'the controller of network policies' }, (cluster) =>
      parts.workloads.flatMap(({ name, check }) =>
        check === 'policies'
          ? judgeController(name, cluster.workloads[name], expected.nodes, lostNodes({ snapshot, expected }))
          : [],
      ),
    ),
});
