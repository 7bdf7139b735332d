import type { GateVerdict } from '../../engine/ports.ts';
import { attemptsOn, isSameChange } from '../../facts/attempts.ts';
import type { NodeFact } from '../../facts/cluster-facts.ts';
import { failedChangeWords, whyOverLimit } from '../../facts/decisions/rollout-stops.ts';
import type { RolloutGroup } from '../../model/rollout.ts';
import type { Gate } from '../../planners/board/step-types.ts';

type Nodes = Readonly<Record<string, NodeFact>>;

const AGAIN_MS = 2000;

const verdictOf = (why: string | undefined): GateVerdict =>
  why === undefined ? { open: true } : { open: false, why, details: [], mayOpen: true, againMs: AGAIN_MS };

/** Nodes that have not passed yet are in the same batch, or the step needs their turn. */
export function changeVerdict(gate: Extract<Gate, { gate: 'change-works' }>, nodes: Nodes): GateVerdict {
  const failed = Object.values(nodes)
    .filter(({ name, isReady }) => !isReady && !gate.excused.includes(name))
    .filter((node) => attemptsOn(node).some((attempt) => attempt.hasPassed && isSameChange(attempt, gate)));
  return verdictOf(failed.length === 0 ? undefined : failedChangeWords(failed.map(({ name }) => name)));
}

export function limitVerdict(
  { taken, uncounted }: Extract<Gate, { gate: 'limit-kept' }>,
  groups: readonly RolloutGroup[],
  nodes: Nodes,
): GateVerdict {
  const group = groups.find(({ workers }) => taken.some((name) => workers.includes(name)));
  if (group === undefined) return { open: true };
  const isOut = (name: string): boolean => nodes[name]?.isReady === false || nodes[name]?.isCordoned === true;
  const out = group.workers.filter((name) => isOut(name) && !uncounted.includes(name));
  const serving = taken.filter((name) => !isOut(name));
  return verdictOf(whyOverLimit(group, out, serving));
}
