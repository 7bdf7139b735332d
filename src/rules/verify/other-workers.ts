import { otherWorkersIn } from '../../facts/decisions/node-owners.ts';
import type { Finding, RuleResult } from '../finding.ts';
import type { VerifyInput } from './verify-input.ts';

type Seen = Pick<VerifyInput, 'snapshot' | 'expected' | 'isAfterRun'>;

/**
 * The workers that others have joined, by whether their pods must pass the checks.
 * A run must not fail because of one that is just coming or going.
 */
export function otherWorkersFor({ snapshot, expected, isAfterRun }: Seen): {
  readonly checked: readonly string[];
  readonly spared: readonly string[];
} {
  const { checked = [], spared = [] } = Object.groupBy(otherWorkersIn(snapshot, expected), ({ isReady }) =>
    isReady && isAfterRun !== true ? 'checked' : 'spared',
  );
  return { checked: checked.map(({ name }) => name), spared: spared.map(({ name }) => name) };
}

/** Of a spared worker, the report says only whether it is down. */
export function withoutSpared({ findings, unknown }: RuleResult, input: Seen): RuleResult {
  const spared = new Set<string | undefined>(otherWorkersFor(input).spared);
  const stays = ({ node, code }: Finding): boolean => !spared.has(node) || code === 'node-not-ready';
  return { findings: findings.filter(stays), unknown: unknown.filter(({ node }) => !spared.has(node)) };
}
