import type { HostFacts } from '../../facts/host-facts.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { RuleResult } from '../finding.ts';
import { defineRule, judgeSeen, resultOf, type Rule, type RuleDefinition, type Verdict } from '../rule.ts';
import type { ExpectedNode } from './expected-cluster.ts';
import type { IdentityInput, VerifyTarget } from './verify-input.ts';

/** A rule that can also judge a single node. The gate after a join uses that. */
export interface IdentityRule extends Rule<IdentityInput, VerifyTarget> {
  readonly checkNode: (node: ExpectedNode, input: IdentityInput) => RuleResult;
}

interface IdentityDefinition extends Omit<RuleDefinition<IdentityInput, VerifyTarget>, 'judge'> {
  readonly judgeNode: (node: ExpectedNode, input: IdentityInput) => readonly Verdict[];
}

export function defineIdentityRule({ judgeNode, ...rest }: IdentityDefinition): IdentityRule {
  const judge = (input: IdentityInput): readonly Verdict[] =>
    input.expected.nodes.flatMap((node) => judgeNode(node, input));
  return { ...defineRule({ ...rest, judge }), checkNode: (node, input) => resultOf(rest, judgeNode(node, input)) };
}

/** Judges the facts of the node's own host. If they are unknown, `what` names them. */
export function onHost(
  node: ExpectedNode,
  { snapshot }: IdentityInput,
  what: string,
  judge: (host: HostFacts) => readonly Verdict[],
): readonly Verdict[] {
  return judgeSeen(hostOfNode(snapshot, node.name), { node: node.name, what }, judge);
}

/** All other nodes, or those with a role. */
export function othersOf(
  node: ExpectedNode,
  { expected }: IdentityInput,
  role?: ExpectedNode['role'],
): readonly ExpectedNode[] {
  return expected.nodes.filter((other) => other.name !== node.name && (role === undefined || other.role === role));
}
