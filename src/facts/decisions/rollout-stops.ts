import { mostUnavailable, type RolloutGroup } from '../../model/rollout.ts';
import { nameRanges } from '../../util/name-ranges.ts';

// The two reasons for which a rollout stops. The planner and the gate before a step use the same ones.

/** The codes of `--allow` that let it go on. */
export const [FAILED_CHANGE, UNAVAILABLE] = ['failed-change', 'unavailable'];

const flagsOf = (code: string, nodes: readonly string[]): string =>
  nodes.map((node) => `--allow ${code}=${node}`).join(' ');

export function failedChangeWords(nodes: readonly string[]): string {
  const [have, them] = nodes.length === 1 ? ['has', 'it'] : ['have', 'them'];
  return `${nameRanges(nodes)} got this change, and ${have} not been seen healthy since. Repair ${them}, revert the change, or add ${flagsOf(FAILED_CHANGE, nodes)}`;
}

export const retryWords = (node: string): string =>
  `${node} got this change, and has not been seen healthy since. The other nodes follow only if the retry there succeeds, or with ${flagsOf(FAILED_CHANGE, [node])}`;

/** If more nodes than this are out, the advice has one flag for all. */
const MOST_FLAGS = 3;

/**
 * Why the group cannot lose the nodes `taken`. Undefined if it can, or if they are out already.
 * `out`: its workers that count as unavailable.
 */
export function whyOverLimit(
  group: RolloutGroup,
  out: readonly string[],
  taken: readonly string[],
): string | undefined {
  const [most, serving] = [mostUnavailable(group), taken.filter((node) => !out.includes(node))];
  if (group.isSet !== true || serving.length === 0 || out.length + serving.length <= most) return undefined;
  if (out.length === 0)
    return `maxUnavailable is ${most}, and this would take out ${nameRanges(serving)}. To exceed the limit, add --allow ${UNAVAILABLE}`;
  const flags = out.length > MOST_FLAGS ? `--allow ${UNAVAILABLE}` : flagsOf(UNAVAILABLE, out);
  const [are, them] = out.length === 1 ? ['is', 'it'] : ['are', 'them'];
  return `maxUnavailable is ${most}, and ${nameRanges(out)} ${are} down or cordoned. Bring ${them} back, or add ${flags}`;
}
