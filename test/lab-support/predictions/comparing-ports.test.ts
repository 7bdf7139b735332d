import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { expect, it, onTestFinished } from 'vitest';
import { pollClockOf } from '../../../src/app/run/poll-clock.ts';
import { RUN_CHANNEL, type RunWiring } from '../../../src/app/run/run-wiring.ts';
import { VirtualClock } from '../../../src/engine/virtual-clock.ts';
import { clusterOf, plainEntry } from '../../../src/planners/testing/any-cluster.ts';
import { applyOn, loadedOf } from '../../../src/sim/deployment.ts';
import { SimWorld } from '../../../src/sim/sim-world.ts';
import { comparingPorts } from './comparing-ports.ts';
import { verdictsOf, type Verdict } from './verdicts.ts';

/** Deploys a simulated cluster. Steps with an action of the kind `idle` succeed without doing anything. */
async function verdictsOfDeployment(idle?: string): Promise<readonly Verdict[]> {
  const cluster = clusterOf(plainEntry);
  const world = new SimWorld(cluster, new VirtualClock());
  const verdicts: Verdict[] = [];
  const compare = (message: unknown): void => {
    const wiring = message as RunWiring;
    const real = wiring.ports;
    const ports: RunWiring['ports'] = {
      ...real,
      async *run(hostId, step, context) {
        if (!step.actions.some(({ action }) => action.kind === idle)) yield* real.run(hostId, step, context);
      },
    };
    wiring.ports = comparingPorts(
      { ...wiring, ports },
      { clock: pollClockOf(world.clock), report: (evidence) => verdicts.push(...verdictsOf(evidence)) },
    );
  };
  subscribe(RUN_CHANNEL, compare);
  onTestFinished(() => void unsubscribe(RUN_CHANNEL, compare));
  await applyOn(world, loadedOf(cluster));
  return verdicts;
}

const kindsWith = (wanted: Verdict['result'], verdicts: readonly Verdict[]): readonly string[] => [
  ...new Set(verdicts.filter(({ result }) => result === wanted).map(({ kind }) => kind)),
];

it('sees the result of every step of a deployment', async () => {
  const verdicts = await verdictsOfDeployment();
  expect(verdicts.flatMap(({ mismatches }) => mismatches)).toEqual([]);
  expect(kindsWith('unseen', verdicts)).toEqual([]);
  expect(kindsWith('confirmed', verdicts)).toEqual(expect.arrayContaining(['file', 'kubeadm-join', 'tokens-revoked']));
});

it.each(['images', 'tokens-revoked'])('finds the mutant whose %s does nothing', async (kind) => {
  expect(kindsWith('mismatch', await verdictsOfDeployment(kind))).toContain(kind);
});
