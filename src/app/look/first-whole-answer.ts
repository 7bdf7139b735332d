import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { StallWatch } from '../../hosts/stall-watch.ts';
import { scaled } from '../../hosts/timeout-factor.ts';
import { known, unknown, type Fact } from '../../plan/fact.ts';
import type { HostId } from '../../plan/plan.ts';

type View = Pick<ClusterFacts, 'etcdMembers'>;

const NO_CONTROL_PLANE = 'no reachable machine is a control plane';

/**
 * Asks control planes one after another until one gives a complete answer. An answer without the etcd members counts
 * only if no answer has them. With `headStartMs`, the next one is also asked if the previous one is silent for that
 * long, times the user's factor. kubewright then waits for several hanging ones at the same time.
 * `enough` ends the questions that are no longer needed.
 */
export async function firstWholeAnswer<V extends View>(
  hostIds: AsyncIterable<HostId> | Iterable<HostId>,
  ask: (hostId: HostId, enough: AbortSignal) => Promise<Fact<V>>,
  headStartMs?: number,
): Promise<Fact<V>> {
  const enough = new AbortController();
  const pending = new Set<Promise<void>>();
  const wholes: Fact<V>[] = [];
  const facts: Fact<V>[] = [];
  try {
    for await (const hostId of hostIds) {
      if (wholes[0] !== undefined) break;
      const place = facts.push(unknown(`kubewright did not wait for ${hostId}`)) - 1;
      const answered = ask(hostId, enough.signal).then((fact) => {
        facts[place] = fact;
        if (fact.state === 'known' && fact.value.etcdMembers.state === 'known') wholes.push(fact);
        pending.delete(answered);
      });
      pending.add(answered);
      // The error is thrown where the answer is awaited.
      answered.catch(() => undefined);
      await (headStartMs === undefined ? answered : answeredOrLate(answered, headStartMs));
      if (wholes[0] !== undefined) return wholes[0];
    }
    while (wholes[0] === undefined && pending.size > 0) await Promise.race(pending);
    return wholes[0] ?? bestOf(facts);
  } finally {
    enough.abort();
  }
}

/** The best of several incomplete answers. */
function bestOf<V>(facts: readonly Fact<V>[]): Fact<V> {
  const partial = facts.find((fact) => fact.state === 'known');
  if (partial !== undefined) return known(partial.value);
  const failures = facts.flatMap((fact) => (fact.state === 'known' ? [] : [fact.why]));
  return unknown(failures.length === 0 ? NO_CONTROL_PLANE : `no control plane answered: ${failures.join('; ')}`);
}

async function answeredOrLate(answered: Promise<void>, lateMs: number): Promise<void> {
  using late = new StallWatch(scaled(lateMs));
  await Promise.race([
    answered,
    new Promise<void>((resolve) => late.signal.addEventListener('abort', () => resolve(), { once: true })),
  ]);
}
