import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { checkWellFormed } from '../app/plans/plan-json.ts';
import type { RunEvent } from '../engine/events.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { toHostId } from '../plan/plan.ts';
import type { DeployPlan } from '../planners/board/step-types.ts';
import { plainEntry, clusterOf } from '../planners/testing/any-cluster.ts';
import { cases } from '../planners/testing/cases.ts';
import { applyOn, loadedOf, type Hooks } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { withMishap, mishaps, type Mishap } from './mishaps.ts';
import { SimWorld } from './sim-world.ts';
import { edits, type EditName, type Edit } from './testing/edits.ts';
import { goOn } from './testing/go-on.ts';

vi.setConfig({ testTimeout: 3_600_000 });

interface Case {
  readonly names: readonly EditName[];
  readonly controlPlanes: 3 | 5;
  readonly mishap?: Mishap | undefined;
  /** The failure comes after this record of the journal. */
  readonly at?: number;
  /** The first run is killed when this step has finished. */
  readonly killedAfter?: string;
}

const two = ['cp-4', 'cp-5'].map(
  (name, index) => ({ name, address: `10.0.0.${14 + index}`, role: 'control-plane', labels: {}, taints: [] }) as const,
);
const entries = { 3: plainEntry, 5: { ...plainEntry, nodes: [...plainEntry.nodes, ...two] } };
const worlds = new Map<number, SimWorld>();

async function deployed(controlPlanes: 3 | 5): Promise<SimWorld> {
  const cluster = clusterOf(entries[controlPlanes]);
  const world = worlds.get(controlPlanes) ?? new SimWorld(cluster, new VirtualClock());
  if (!worlds.has(controlPlanes)) await applyOn(world, loadedOf(cluster));
  worlds.set(controlPlanes, world);
  return world;
}

/**
 * Applies the changes in one edit. Returns each moment without a quorum or an API server while all machines had power,
 * and whatever is wrong at the end.
 */
async function problemsOf(
  { names, controlPlanes, mishap, at = 0, killedAfter }: Case,
  hooks: Hooks = {},
): Promise<readonly string[]> {
  const chosen: readonly Edit[] = names.map((name) => edits[name]);
  const before = entries[controlPlanes];
  const entry = chosen.reduce((now, { file }) => file?.(now) ?? now, before);
  const original = await deployed(controlPlanes);
  const world = copyWorld(
    original,
    clusterOf({
      ...before,
      nodes: [...before.nodes, ...entry.nodes.filter(({ name }) => !original.machines.has(toHostId(name)))],
    }),
  );
  world.deeds.push(...original.deeds);
  for (const edit of chosen) edit.world?.(world);
  const outages = new Set<string>();
  world.onMoment = ({ name }) => {
    const machines = [...world.machines.values()];
    if (machines.some(({ isUp }) => !isUp)) return;
    if (!world.hasQuorum()) outages.add(`etcd has no quorum during a step on ${name}`);
    else if (!machines.some((machine) => world.isServing(machine)))
      outages.add(`no API server serves during a step on ${name}`);
  };
  const loaded = loadedOf(clusterOf(entry));
  if (mishap !== undefined) await withMishap(world, loaded, { mishap, at });
  const isDue = (record?: RunEvent): boolean => record?.type === 'step.finished' && record.step === killedAfter;
  if (killedAfter !== undefined)
    await applyOn(world, loaded, {
      onRecord: ({ operator, records }) => void (isDue(records.at(-1)) && operator.kill()),
    });
  const problems = await goOn(world, loaded, hooks);
  return [...outages, ...problems];
}

/**
 * kubewright rejects a new version together with new settings or with a control plane that leaves,
 * before it changes anything.
 */
const isAccepted = (names: readonly EditName[]): boolean =>
  !names.some((name) => name.endsWith('release')) ||
  !names.some((name) => /flag|setting|plane (leaves|moves)/.test(name));

const anyCase: fc.Arbitrary<Case> = fc.record({
  names: fc.subarray(Object.keys(edits) as EditName[], { minLength: 2, maxLength: 3 }).filter(isAccepted),
  controlPlanes: fc.constantFrom(3, 3, 3, 5),
  mishap: fc.constantFrom(undefined, ...Object.values(mishaps)),
  at: fc.integer({ min: 1, max: 250 }),
});

it(
  'no two or three changes in one edit cost etcd its quorum or stop the last API server, ' +
    'whatever ends the first run',
  async () => {
    await fc.assert(
      fc.property(fc.noBias(anyCase), async (drawn) => {
        expect(await problemsOf(drawn)).toEqual([]);
      }),
      { ...cases(20), endOnFailure: true },
    );
  },
);

it('a control plane that moves joins in the next run, if a run ends after it has left', async () => {
  expect(await problemsOf({ names: ['a control plane moves'], controlPlanes: 3, killedAfter: 'cp-2/forget' })).toEqual(
    [],
  );
});

describe('a plan that has lost the order of the restarts', () => {
  const edit: Case = { names: ['a flag of etcd', 'a control plane joins'], controlPlanes: 3 };
  const unordered = (plan: DeployPlan): DeployPlan => ({
    ...plan,
    steps: plan.steps.map((step) =>
      step.id.endsWith('/prove') && step.id !== 'cp-8/prove'
        ? { ...step, needs: [] }
        : step.id.endsWith('/etcd')
          ? { ...step, needs: [] }
          : step,
    ),
  });
  const undeclared = (plan: DeployPlan): DeployPlan => ({
    ...plan,
    steps: plan.steps.map((step) => ({ ...step, takesDown: [] })),
  });

  it('is rejected by the check of plans', async () => {
    const change = (plan: DeployPlan): DeployPlan => {
      checkWellFormed(unordered(plan));
      return plan;
    };
    expect(await problemsOf(edit, { change })).toEqual([
      expect.stringContaining('cp-2/etcd: takes down etcd, and does not wait for cp-1/etcd'),
    ]);
  });

  it('still restarts one member at a time, because the engine knows what its steps take down', async () => {
    expect(await problemsOf(edit, { change: unordered })).toEqual([]);
  });

  it('loses the quorum if the engine does not know that', async () => {
    expect(await problemsOf(edit, { change: (plan) => undeclared(unordered(plan)) })).toContainEqual(
      expect.stringContaining('etcd has no quorum'),
    );
  });
});
