import { parseReach } from '../../facts/pod-view/parse-reach.ts';
import type { ReachFacts } from '../../facts/pod-view/reach-facts.ts';
import { reachScript, type ReachTargets } from '../../facts/pod-view/reach-script.ts';
import { known, type Fact } from '../../plan/fact.ts';
import type { Fleet } from '../fleet/fleet.ts';
import type { Host } from '../../hosts/host.ts';
import { unseenFact } from './unseen-fact.ts';

const TIMEOUT_MS = 30_000;

/**
 * Tests which API addresses each host reaches. All hosts are asked at once, in one round trip each.
 * Returns facts by host.
 */
export async function observeReach(
  fleet: Fleet,
  targets: ReachTargets,
  signal: AbortSignal,
): Promise<Readonly<Record<string, Fact<ReachFacts>>>> {
  const script = reachScript(targets);
  const names = targets.controlPlanes.map(({ name }) => name);
  const answers = [...fleet].map(
    async ([hostId, host]) => [hostId as string, await readReach(host, script, names, signal)] as const,
  );
  return Object.fromEntries(await Promise.all(answers));
}

async function readReach(
  host: Host,
  script: string,
  names: readonly string[],
  signal: AbortSignal,
): Promise<Fact<ReachFacts>> {
  try {
    return known(parseReach(await host.read(script, { signal, timeoutMs: TIMEOUT_MS }), names));
  } catch (error) {
    return unseenFact(error, signal);
  }
}
