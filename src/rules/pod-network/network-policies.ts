import type { ClusterFacts, WorkloadFact } from '../../facts/cluster-facts.ts';
import { ignoredPolicies } from '../evidence/ignored-policies.ts';
import { complainOf, defineRule, judgeSeen, type Verdict } from '../rule.ts';
import { nodesWithoutPods } from '../verify/lost-nodes.ts';
import type { VerifyInput, VerifyRule } from '../verify/verify-input.ts';
import { POLICIES_NOT_ENFORCED } from '../evidence/shared-texts.ts';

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

function judgeUnenforced(cluster: ClusterFacts, { expected }: VerifyInput): readonly Verdict[] {
  if (expected.ignoresPolicies === true) return [];
  return ignoredPolicies(cluster, {
    fix: 'review kubectl get networkpolicies --all-namespaces, because they will cut traffic. Then set spec.network.policy: enabled, and run kubewright apply. To keep ignoring them, set it to disabled',
  });
}

/** NetworkPolicies have an effect on every node, unless the file turns them off. */
export const networkPolicies: VerifyRule = defineRule({
  code: 'network-policies',
  place: { subject: 'add-ons', role: 'symptom' },
  severity: 'error',
  title: 'network policies are not enforced everywhere',
  ...POLICIES_NOT_ENFORCED,
  judge: (input: VerifyInput) =>
    judgeSeen(input.snapshot.cluster, { what: 'the controller of network policies' }, (cluster) => {
      const name = input.parts.workloads.find(({ check }) => check === 'policies')?.name;
      return name === undefined
        ? judgeUnenforced(cluster, input)
        : judgeController(name, cluster.workloads[name], input.expected.nodes, nodesWithoutPods(input));
    }),
});
