import { hostOfNode } from '../../facts/observed.ts';
import type { Finding, RuleResult } from '../finding.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

export const nodeHeld: Omit<VerifyRule, 'probes' | 'check'> = {
  code: 'node-held',
  severity: 'notice',
  title: 'the node is on hold',
  why: 'kubewright does not repair, upgrade, reconfigure, drain or reboot it',
  fix: 'kubewright plan lists the changes that wait. To get them, remove hold from the cluster file and run kubewright apply',
};

export const nodeLeftOut: typeof nodeHeld = {
  code: 'node-left-out',
  severity: 'notice',
  title: 'the checks after the run left the node out',
  why: 'it was already down before the run, and the run had no steps that bring it back',
  fix: 'run kubewright verify, which checks every node and finds the cause',
};

/** Replaces all results about a node that is on hold or left out with one notice. */
export function afterHolds(
  { findings, unknown }: RuleResult,
  { expected, snapshot, leftOut }: VerifyInput,
): RuleResult {
  const cluster = snapshot.cluster.state === 'known' ? snapshot.cluster.value : undefined;
  const notices = expected.nodes.flatMap(({ name: node, isHeld }): readonly Finding[] => {
    const before = leftOut?.get(node);
    if (isHeld !== true)
      return before === undefined ? [] : [{ ...nodeLeftOut, node, evidence: [`before the run, ${before}`] }];
    const host = hostOfNode(snapshot, node);
    const [kubelet, server] = [cluster?.nodes[node]?.kubeletVersion ?? '', cluster?.version ?? ''];
    const problems = [
      ...(host.state === 'unreachable' ? [`its machine is unreachable: ${host.why}`] : []),
      ...findings.filter((each) => each.node === node).map((each) => `${each.title}: ${each.evidence.join('; ')}`),
    ];
    const evidence = [
      'the cluster file has hold: true',
      ...(kubelet === '' || kubelet === server ? [] : [`its upgrade from ${kubelet} to ${server} waits`]),
      ...(before === undefined ? problems : [`the checks left it out. Before the run, ${before}`]),
    ];
    return [{ ...nodeHeld, node, evidence }];
  });
  const replaced = new Set(notices.map(({ node }) => node));
  const isOther = ({ node }: { readonly node?: string }): boolean => !replaced.has(node);
  return { findings: [...findings.filter(isOther), ...notices], unknown: unknown.filter(isOther) };
}
