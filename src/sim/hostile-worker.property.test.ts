import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { observeFleet } from '../app/look/observe-fleet.ts';
import { observeStatus } from '../app/look/observe-status.ts';
import { AppError } from '../errors/app-error.ts';
import { controlPlaneIds } from '../facts/decisions/control-plane-authorities.ts';
import { toHostId } from '../plan/plan.ts';
import { awaitNetworkPods } from '../planners/nodes/await-joined.ts';
import { goal, type DeployPlan } from '../planners/board/step-types.ts';
import { applyOn, planOn, resetOn } from './deployment.ts';
import { SimOperator } from './sim-operator.ts';
import { anyBehaviour, type Behaviour } from './testing/hostile-machine.ts';
import { breakInto, foundElsewhere, grown, runningWorld } from './testing/hostile-worlds.ts';
import { isWhole } from './testing/sweep-points.ts';

vi.setConfig({ testTimeout: 1_200_000 });

const HOSTILE = 'w-1';
const MOST_VIRTUAL_MS = 30 * 60_000;
const honest: Behaviour = { poses: false, says: {}, manner: 'answers', lock: undefined, ca: 'its own' };
const world = await runningWorld();

/** Changes of a plan on other machines than the hostile one. */
function elsewhere({ steps }: DeployPlan): Readonly<Record<string, string>> {
  const others = steps.filter(({ on, actions }) =>
    'hostId' in on
      ? on.hostId !== HOSTILE
      : !actions.every(({ action }) => action.kind === 'attempts-closed' && action.nodes.join() === HOSTILE),
  );
  return Object.fromEntries(others.map(({ id, actions }) => [id, JSON.stringify(actions)]));
}

const expected = elsewhere((await planOn(world, grown)).plan);
const joining = Object.keys(expected).flatMap((id) => /^(.*)\/join$/.exec(id)?.[1] ?? []);
/**
 * `cluster/ready` waits for all nodes. If one could not be checked, the plan waits only for the honest nodes that join.
 */
const { 'cluster/ready': _ofAllNodes, ...others } = expected;
const withoutOne = {
  ...others,
  'cluster/joined-ready': JSON.stringify(
    joining.flatMap((node) => [
      goal({ kind: 'nodes-ready', nodes: [node], deadlineSeconds: 180 }),
      awaitNetworkPods(node, []),
    ]),
  ),
};

/** If the worker prevents a plan, the error names it. */
function namesIt(error: unknown): boolean {
  return (
    error instanceof AppError &&
    [error.message, ...error.details, JSON.stringify(error.answer ?? '')].some((line) => line.includes(HOSTILE))
  );
}

function unlessNamed(error: unknown): void {
  if (!namesIt(error)) throw error;
}

async function whatIsWrong(behaviour: Behaviour, loaded = grown): Promise<readonly string[]> {
  breakInto(world, HOSTILE, behaviour);
  const fromMs = world.clock.now();
  try {
    const { plan, refused } = await planOn(world, loaded);
    const found = elsewhere(plan);
    const wanted: Readonly<Record<string, string>> = 'cluster/ready' in found ? expected : withoutOne;
    const ids = [...new Set([...Object.keys(wanted), ...Object.keys(found)])];
    const isTold =
      refused.length > 0 ||
      world.said.some((line) => line.includes(HOSTILE)) ||
      plan.steps.some(({ on }) => 'hostId' in on && on.hostId === HOSTILE);
    return [
      ...ids.filter((id) => found[id] !== wanted[id]).map((id) => `${id} is another one`),
      ...(behaviour.poses && !isTold ? ['nobody is told of the machine'] : []),
      ...(world.clock.now() - fromMs > MOST_VIRTUAL_MS ? ['it took too long'] : []),
    ];
  } catch (error) {
    if (namesIt(error)) return [];
    throw error;
  }
}

/** A cluster file with the hostile machine as a control plane, so that kubewright also asks it about the cluster. */
const listed = {
  ...grown,
  cluster: {
    ...grown.cluster,
    nodes: grown.cluster.nodes.map((node) =>
      node.name === HOSTILE ? { ...node, role: 'control-plane' as const } : node,
    ),
  },
};

describe('one hostile worker', () => {
  it('changes nothing in a plan but what is done on itself', async () => {
    expect(Object.keys(expected)).toContain('w-3/join');
    await fc.assert(
      fc.property(anyBehaviour, async (behaviour) => {
        expect(await whatIsWrong(behaviour)).toEqual([]);
      }),
      { numRuns: isWhole ? 3000 : 25 },
    );
  });

  it('leaves nothing of its own on another machine when a plan is carried out', async () => {
    await fc.assert(
      fc.property(anyBehaviour, async (behaviour) => {
        const own = await runningWorld();
        breakInto(own, HOSTILE, behaviour);
        await applyOn(own, grown).catch(unlessNamed);
        expect([...foundElsewhere(own, HOSTILE), ...own.violations]).toEqual([]);
        expect(own.clock.now()).toBeLessThan(2 * MOST_VIRTUAL_MS);
      }),
      { numRuns: isWhole ? 200 : 3 },
    );
  });

  it('hides nothing of the cluster from a status', async () => {
    const status = async (behaviour: Behaviour) => {
      breakInto(world, HOSTILE, behaviour);
      const { fleet } = new SimOperator(world);
      const look = {
        fleet,
        controlPlanes: controlPlaneIds(grown.cluster.nodes),
        probes: () => [],
        signal: new AbortController().signal,
      };
      const { cluster, hosts } = await world.clock.drive(observeStatus(look));
      return {
        nodes: cluster.state === 'known' ? cluster.value.nodes : cluster.why,
        others: Object.entries(hosts)
          .filter(([name]) => toHostId(name) !== HOSTILE)
          .map(([name, { state }]) => `${name} ${state}`)
          .sort(),
      };
    };
    const seen = await status(honest);
    await fc.assert(
      fc.property(anyBehaviour, async (behaviour) => {
        expect(await status(behaviour)).toEqual(seen);
      }),
      { numRuns: isWhole ? 1000 : 10 },
    );
  });

  it('makes a reset take nothing else from another machine', async () => {
    await fc.assert(
      fc.property(anyBehaviour, async (behaviour) => {
        const own = await runningWorld();
        breakInto(own, HOSTILE, behaviour);
        await resetOn(own, grown).catch(unlessNamed);
        expect(foundElsewhere(own, HOSTILE)).toEqual([]);
      }),
      { numRuns: isWhole ? 200 : 3 },
    );
  });
});

describe('a worker that poses as a control plane', () => {
  const posing: Behaviour = { ...honest, poses: true };
  /** It answers first, because no other API server is ready. */
  const asked = async (behaviour: Behaviour, loaded: typeof grown): Promise<string> => {
    breakInto(world, HOSTILE, behaviour, { othersAnswer: false });
    const { fleet } = new SimOperator(world);
    const { cluster } = await world.clock.drive(
      observeFleet(fleet, [], {
        controlPlanes: controlPlaneIds(loaded.cluster.nodes),
        signal: new AbortController().signal,
      }),
    );
    return cluster.state === 'known' ? `followed ${cluster.value.via}` : cluster.why;
  };

  it('is not asked', async () =>
    expect(await asked(posing, grown)).toMatch(/^no control plane answered: cp-1: .*cp-2: .*cp-3: /));

  it('is not followed where the file lists it, since its CA differs', async () =>
    expect(await asked(posing, listed)).toMatch(/^no control plane answered: /));

  it('is followed without both guards', async () =>
    expect(await asked({ ...posing, ca: 'of the cluster' }, listed)).toBe('followed w-1'));
});
