import { firstWholeAnswer } from '../../../src/app/look/first-whole-answer.ts';
import { observeHost, readCluster } from '../../../src/app/look/observe-fleet.ts';
import type { RunWiring } from '../../../src/app/run/run-wiring.ts';
import { hostOf } from '../../../src/facts/snapshot.ts';
import type { Host } from '../../../src/hosts/host.ts';
import { unknown, type Fact } from '../../../src/plan/fact.ts';
import type { HostId, Slot, TextRef } from '../../../src/plan/plan.ts';
import { performedOf } from './claims.ts';
import { RunComparison, type ComparisonWorld } from './run-comparison.ts';

/** Ports that run the same steps, and compare their predictions. A mismatch does not change the run. */
export function comparingPorts(
  wiring: RunWiring,
  world: Pick<ComparisonWorld, 'report' | 'clock'>,
): RunWiring['ports'] {
  const {
    ports,
    planned: { plan, snapshot },
  } = wiring;
  const comparison = new RunComparison(snapshot, { ...looksOf(wiring), ...world });
  const unfinished = new Set(plan.steps.filter(({ actions }) => actions.length > 0).map(({ id }) => id));
  return {
    ...ports,
    async *run(hostId, step, context) {
      const bytesOf = (input: TextRef | Slot): Uint8Array =>
        'text' in input ? Buffer.from(plan.texts[input.text] ?? '') : context.outputs.bytes(input);
      const actions = step.actions.map(({ action }) => performedOf(action, bytesOf));
      const compared = { id: step.id, hostId, actions, takesDown: step.takesDown !== undefined };
      await comparison.beforeStep(compared);
      try {
        yield* ports.run(hostId, step, context);
      } catch (error) {
        comparison.noteDisturbance();
        throw error;
      }
      await comparison.afterStep(compared);
      unfinished.delete(step.id);
    },
    async lock(hostIds, signal) {
      const lock = await ports.lock(hostIds, signal);
      // The last look comes before the release, so that no other run can change the cluster.
      const release = async (): Promise<void> => {
        await using held = lock;
        if (unfinished.size > 0 || held.lost.aborted) comparison.noteDisturbance();
        await comparison.compareCluster();
      };
      return { ...lock, [Symbol.asyncDispose]: release };
    },
  };
}

/** The looks use the connections of the run, and end when the user stops it. */
function looksOf({ planned, fleet, signal }: RunWiring): Pick<ComparisonWorld, 'lookAtHost' | 'lookAtCluster'> {
  const ask = async <T>(hostId: HostId, look: (host: Host) => Promise<Fact<T>>): Promise<Fact<T>> => {
    const host = fleet.get(hostId);
    if (host === undefined || signal.aborted) return unknown(`${hostId} was not asked`);
    // The hosts come from another bundle, so the looks do not recognise their errors.
    return look(host).catch((error: unknown) => unknown(String(error)));
  };
  const { snapshot, controlPlanes } = planned;
  const via = snapshot.cluster.state === 'known' ? snapshot.cluster.value.via : undefined;
  const readers = controlPlanes
    .filter((hostId) => hostOf(snapshot, hostId).state === 'known')
    .toSorted((a, b) => Number(b === via) - Number(a === via));
  return {
    lookAtHost: (hostId, probes) => ask(hostId, (host) => observeHost(host, probes, signal)),
    lookAtCluster: () =>
      firstWholeAnswer(readers, (hostId) => ask(hostId, (host) => readCluster(hostId, host, signal))),
  };
}
