import { describe, expect, it, vi } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import type { Cluster } from '../model/cluster.ts';
import { clusterOf, plainEntry, type ClusterEntry, type NodeEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, applyOnceOn, loadedOf, planOn, type Attempt } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { judgeWorld } from './judge-world.ts';
import { mishaps, withMishap } from './mishaps.ts';
import { SimWorld } from './sim-world.ts';
import { goOn } from './testing/go-on.ts';
import { leftBehind } from './testing/left-behind.ts';
import { isWhole, pointsOf } from './testing/sweep-points.ts';

vi.setConfig({ testTimeout: 1_200_000 });

/** Each point needs two upgrades of four nodes, and their repetition. */
const SAMPLE = 1;
const [FROM, BETWEEN, TO] = ['1.35.12', '1.36.3', '1.37.2'] as const;
const at = (version: string, change: Partial<ClusterEntry> = {}): Cluster =>
  clusterOf({ ...plainEntry, ...change, version });
const wanted = at(TO);
const loaded = loadedOf(wanted);
const deployed = new SimWorld(at(FROM), new VirtualClock());
await applyOn(deployed, loadedOf(at(FROM)));

function running(): SimWorld {
  const world = copyWorld(deployed, wanted);
  world.deeds.push(...deployed.deeds);
  return world;
}

describe(`a cluster goes from ${FROM} to ${TO}`, () => {
  it('with one plan for each minor version, and is complete after each', async () => {
    const world = running();
    const first = await applyOnceOn(world, loaded);
    expect(first.outcome?.failed.map(({ step, error }) => [step, error.message, error.details])).toEqual([]);
    expect(first.planned.json.stages).toEqual([BETWEEN, TO]);
    expect(world.said).toContain(`upgrading from ${FROM} to ${TO} through ${BETWEEN}: the newest one that is known`);
    expect([...leftBehind(world, BETWEEN), ...(await judgeWorld(world, at(BETWEEN)))]).toEqual([]);
    const second = await applyOnceOn(world, loaded);
    expect(second.planned.json.stages).toBeUndefined();
    expect([...leftBehind(world, TO), ...(await judgeWorld(world, wanted))]).toEqual([]);
    expect((await planOn(world, loaded)).plan.steps).toEqual([]);
  });

  it(
    'stops after the first one with --until, ' + 'and the next apply upgrades the other workers before it continues',
    async () => {
      const nodes: readonly NodeEntry[] = [
        ...plainEntry.nodes,
        { name: 'w-2', address: '10.0.0.22', role: 'worker', labels: {}, taints: [] },
      ];
      const world = new SimWorld(at(FROM, { nodes }), new VirtualClock());
      await applyOn(world, loadedOf(at(FROM, { nodes })));
      const file = loadedOf(at(TO, { nodes }));
      world.until = 'w-2';
      expect((await applyOn(world, file)).outcome).toMatchObject({ result: 'succeeded' });
      expect(leftBehind(world, BETWEEN)).toEqual([`kubelet of w-1 v${FROM}`]);
      expect((await planOn(world, file)).plan.steps).toEqual([]);
      world.until = undefined;
      const { planned } = await applyOnceOn(world, file);
      expect(planned.plan.steps.map(({ id }) => id).filter((id) => id.endsWith('/upgrade-kubelet'))).toEqual([
        'w-1/upgrade-kubelet',
      ]);
      expect([...(await goOn(world, file)), ...leftBehind(world, TO)]).toEqual([]);
    },
  );
});

describe('an interrupted upgrade is finished by the next apply', async () => {
  const { records } = await applyOn(running(), loaded);
  const all = records.map((_record, index) => index + 1);
  const ofUpgrade = all.filter((index) => !/\/(prepare|images)"/.test(JSON.stringify(records[index - 1])));

  it.each(Object.values(mishaps).map((mishap, turn) => ({ ...mishap, turn })))(
    'though $name right after a record',
    async ({ turn, ...mishap }) => {
      const problems: string[] = [];
      for (const index of pointsOf(all, ofUpgrade, { sample: SAMPLE, turn })) {
        const world = running();
        await withMishap(world, loaded, { mishap, at: index });
        problems.push(
          ...[...(await goOn(world, loaded)), ...leftBehind(world, TO)].map(
            (problem) => `at ${index}, ${JSON.stringify(records[index - 1])}: ${problem}`,
          ),
        );
      }
      expect(problems).toEqual([]);
    },
  );

  it('though ten runs are killed one after another', async () => {
    const world = running();
    // A fixed seed, so that a failure can be repeated. Each run gets a bit further than the one before.
    let seed = 16;
    for (let run = 0; run < 10; run += 1) {
      seed = (seed * 48_271) % 2_147_483_647;
      await withMishap(world, loaded, { mishap: mishaps.killed, at: 5 + (seed % Math.ceil(records.length / 6)) });
    }
    expect([...(await goOn(world, loaded)), ...leftBehind(world, TO)]).toEqual([]);
  });
});

it('a cluster whose control planes were all replaced has the same members as before', async () => {
  const controlPlanes = plainEntry.nodes.filter(({ role }) => role === 'control-plane');
  const newAddress = ({ address }: NodeEntry): string => address.replace('10.0.0.1', '10.0.0.8');
  const moved = plainEntry.nodes.map((node) =>
    controlPlanes.includes(node) ? { ...node, address: newAddress(node) } : node,
  );
  const world = running();
  for (const node of controlPlanes) world.machine(node.name).setAddresses(node.address, newAddress(node));
  expect((await applyOn(world, loadedOf(at(FROM, { nodes: moved })))).outcome).toMatchObject({ result: 'succeeded' });
  for (const node of controlPlanes) world.machine(node.name).setAddresses(newAddress(node));
  const members = world.cluster?.members;
  expect(members?.map(({ id }) => id)).not.toEqual(deployed.cluster?.members.map(({ id }) => id));
  const file = loadedOf(at(TO, { nodes: moved }));
  expect([...(await goOn(world, file)), ...leftBehind(world, TO)]).toEqual([]);
  expect(world.cluster?.members).toEqual(members);
});

it.each(isWhole ? [BETWEEN, TO] : [BETWEEN])(
  'a control plane that vanishes during the upgrade to %s leaves, and the others continue',
  async (version) => {
    const world = running();
    const vanish = ({ records }: Attempt): void => {
      const last = records.at(-1);
      if (last?.type === 'step.started' && last.step === 'cp-1/upgrade-kubelet' && last.title.endsWith(`v${version}`))
        world.machine('cp-3').cut();
    };
    const { outcome } = await applyOn(world, loaded, { onRecord: vanish });
    expect(outcome?.result).toBe('failed');
    const nodes = plainEntry.nodes.filter(({ name }) => name !== 'cp-3');
    world.dead = ['cp-3'];
    expect([...(await goOn(world, loadedOf(at(TO, { nodes })))), ...leftBehind(world, TO)]).toEqual([]);
  },
);
