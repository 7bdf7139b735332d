import { parseReach } from '../../facts/pod-view/parse-reach.ts';
import type { ReachFacts } from '../../facts/pod-view/reach-facts.ts';
import { reachScript, type ReachTargets } from '../../facts/pod-view/reach-script.ts';
import type { Question } from '../../facts/question.ts';
import { known, type Fact } from '../../plan/fact.ts';
import { askNode } from '../fleet/ask-node.ts';
import type { Fleet } from '../fleet/fleet.ts';
import type { Host } from '../../hosts/host.ts';
import { unseenFact } from './unseen-fact.ts';

const reachQuestion = (targets: ReachTargets): Question<ReachFacts> => ({
  id: 'reach',
  script: reachScript(targets),
  parse: (answer) =>
    parseReach(
      answer,
      targets.controlPlanes.map(({ name }) => name),
    ),
  timeoutMs: 30_000,
});

/**
 * Tests which API addresses each host reaches. All hosts are asked at once, in one round trip each.
 * Returns facts by host.
 */
export async function observeReach(
  fleet: Fleet,
  targets: ReachTargets,
  signal: AbortSignal,
): Promise<Readonly<Record<string, Fact<ReachFacts>>>> {
  const question = reachQuestion(targets);
  const answers = [...fleet].map(
    async ([hostId, host]) => [hostId as string, await readReach(host, question, signal)] as const,
  );
  return Object.fromEntries(await Promise.all(answers));
}

async function readReach(host: Host, question: Question<ReachFacts>, signal: AbortSignal): Promise<Fact<ReachFacts>> {
  try {
    return known(await askNode(host, question, signal));
  } catch (error) {
    return unseenFact(error, signal);
  }
}
