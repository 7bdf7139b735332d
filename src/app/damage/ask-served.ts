import { parseServed, SERVED_SCRIPT, type ServedCluster } from '../../facts/damage/served-cluster.ts';
import type { Question } from '../../facts/question.ts';
import { toHostId } from '../../plan/plan.ts';
import { seenClusterOf, type DamageInput } from '../../rules/damage/damage.ts';
import { memberNodesOf } from '../../rules/damage/member-nodes.ts';
import { askNode } from '../fleet/ask-node.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { runsApiServer } from '../look/look-at-fleet.ts';
import { unseenFact } from '../look/unseen-fact.ts';

const SERVED: Question<ServedCluster | undefined> = {
  id: 'served-cluster',
  script: SERVED_SCRIPT,
  parse: parseServed,
  timeoutMs: 15_000,
};

/** Which cluster each control plane serves. One that does not answer serves none. */
export async function askServed(
  input: DamageInput,
  { fleet, signal }: { readonly fleet: Fleet; readonly signal: AbortSignal },
): Promise<ReadonlyMap<string, ServedCluster>> {
  const planes = memberNodesOf(input).filter(({ role, host }) => role === 'control-plane' && runsApiServer(host));
  if (planes.length < 2 || seenClusterOf(input) === undefined) return new Map();
  const answers = planes.map(async ({ name }) => {
    const host = fleet.get(toHostId(name));
    const served =
      host && (await askNode(host, SERVED, signal).catch((error: unknown) => void unseenFact(error, signal)));
    return served === undefined ? [] : [[name, served] as const];
  });
  return new Map((await Promise.all(answers)).flat());
}
