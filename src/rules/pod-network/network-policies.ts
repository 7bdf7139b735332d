import type { WorkloadFact } from '../../facts/cluster-facts.ts';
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

/** If the cluster enforces NetworkPolicies, their controller runs on every node. */
export const networkPolicies: VerifyRule = defineRule({
  code: 'network-policies',
  place: { subject: 'add-ons', role: 'symptom' },
  severity: 'error',
  title: 'network policies are not enforced everywhere',
  ...POLICIES_NOT_ENFORCED,
  judge: ({ snapshot, expected, parts, leftOut }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'the controller of network policies' }, (cluster) =>
      parts.workloads.flatMap(({ name, check }) =>
        check === 'policies'
          ? judgeController(
              name,
              cluster.workloads[name],
              expected.nodes,
              nodesWithoutPods({ snapshot, expected, leftOut }),
            )
          : [],
      ),
    ),
});
