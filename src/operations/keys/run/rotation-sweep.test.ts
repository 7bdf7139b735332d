import { describe, expect, it, vi } from 'vitest';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { ENCRYPTION_CONFIG } from '../../../shell/remote-paths.ts';
import { clusterOf, plainEntry } from '../../../planners/testing/any-cluster.ts';
import type { DeployPlan } from '../../../planners/board/step-types.ts';
import { applyOn, loadedOf, planOn } from '../../../sim/deployment.ts';
import { rotateOn } from '../testing/simulated-commands.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { judgeWorld } from '../../../sim/judge-world.ts';
import { mishaps, withMishap } from '../../../sim/mishaps.ts';
import { settleWorld } from '../../../sim/sim-controllers.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { sweepCommand } from '../../../sim/testing/sweep-command.ts';
import { pointsOf } from '../../../sim/testing/sweep-points.ts';

vi.setConfig({ testTimeout: 1_200_000 });
const cluster = clusterOf(plainEntry);
const loaded = loadedOf(cluster);
const deployed = new SimWorld(cluster, new VirtualClock());
await applyOn(deployed, loaded);

/** A copy of the deployed world. */
function copyOf(wanted = cluster): SimWorld {
  const world = copyWorld(deployed, wanted);
  world.deeds.push(...deployed.deeds);
  return world;
}

/** Keys that have encrypted Secrets. */
function keysOf(world: SimWorld): readonly string[] {
  return [...new Set(Object.values(world.cluster?.secrets ?? {}))];
}

/** Problems after a complete rotation. */
async function judge(world: SimWorld, before: readonly string[]): Promise<readonly string[]> {
  const files = new Set(
    cluster.nodes
      .filter(({ role }) => role === 'control-plane')
      .map(({ name }) => world.machine(name).text(ENCRYPTION_CONFIG)),
  );
  const keys = keysOf(world);
  return [
    ...(files.size === 1 ? [] : ['the control planes have different keys']),
    ...(keys.length === 1 && !before.includes(keys[0] ?? '') ? [] : [`Secrets are encrypted with ${keys.join(', ')}`]),
    ...[...files].filter((text) => text.match(/"name"/g)?.length !== 1).map(() => 'an old key is left'),
    ...(await judgeWorld(world, cluster)),
  ];
}

/** Runs the rotation once more after a failure. `apply` may run before it, and must not change the keys. */
async function goOnRotating(
  world: SimWorld,
  before: readonly string[],
  { isApplied }: { readonly isApplied: boolean },
): Promise<readonly string[]> {
  if (isApplied) {
    const { planned } = await applyOn(world, loaded);
    if (planned.plan.steps.length > 0) return [`apply would do ${planned.plan.steps.map(({ id }) => id).join(', ')}`];
  }
  const { outcome } = await rotateOn(world, loaded);
  return [
    ...(outcome?.failed ?? []).map(({ step, error }) => `${step} failed: ${error.message}`),
    ...(await judge(world, before)),
  ];
}

describe('the key of Secrets', async () => {
  const before = keysOf(deployed);
  const swept = await sweepCommand({
    loaded,
    command: rotateOn,
    copyOf,
    goOn: (world, how) => goOnRotating(world, before, how),
  });
  const { world: whole, end } = swept;

  it('is replaced while Secrets are read and written through every API server, and again by the next run', async () => {
    expect(end.outcome).toMatchObject({ result: 'succeeded', exitCode: 0 });
    expect(await judge(whole, before)).toEqual([]);
    expect((await planOn(whole, loaded)).plan.steps).toEqual([]);
    expect(await goOnRotating(whole, [...before, ...keysOf(whole)], { isApplied: false })).toEqual([]);
  });

  it.each(swept.turns)('is replaced by the next run though $name right after a record', async (mishap) =>
    expect(await swept.afterMishaps(mishap)).toEqual([]),
  );

  it('is replaced by the next run though the power goes within a script, and the operator with it', async () =>
    expect(await swept.afterCuts()).toEqual([]));

  it('begins no round without a control plane that went away, and names it', async () => {
    const world = copyOf();
    const { outcome: ended } = await rotateOn(world, loaded, {
      onRecord: ({ records: [...soFar] }) => {
        const last = soFar.at(-1);
        if (last?.type === 'step.started' && last.step === 'cluster/new-key-known') world.machine('cp-2').cut();
      },
    });
    expect(ended?.failed.map(({ step, error }) => [step, error.code])).toEqual([
      ['cluster/new-key-known', 'gate-closed'],
    ]);
    expect(ended?.failed[0]?.error.message).toContain('cp-2 did not answer');
    expect(
      ['cp-1', 'cp-3'].map(
        (name) =>
          world
            .machine(name)
            .text(ENCRYPTION_CONFIG)
            .match(/"name"/g)?.length,
      ),
    ).toEqual([2, 2]);
    expect(keysOf(world)).toEqual(before);
  });

  it('would make Secrets unreadable if a round did not wait for the one before', async () => {
    const world = copyOf();
    const hasty = (plan: DeployPlan): DeployPlan => ({
      ...plan,
      steps: plan.steps.map((step) => ({ ...step, gates: [] })),
    });
    await rotateOn(world, loaded, { change: hasty });
    for (let seconds = 0; seconds < 120; seconds += 5) {
      await world.clock.drive(world.clock.sleep(5000, new AbortController().signal));
      settleWorld(world);
    }
    expect(world.violations.join('\n')).toContain('cannot read Secret');
  });
});

describe('a control plane that joins after an interrupted rotation', async () => {
  const larger = clusterOf({
    ...plainEntry,
    nodes: [...plainEntry.nodes, { name: 'cp-4', address: '10.0.0.14', role: 'control-plane', labels: {}, taints: [] }],
  });
  const grown = loadedOf(larger);
  const { records } = await rotateOn(copyOf(), loaded);
  const all = records.map((_record, index) => index + 1);

  it('reads Secrets, and takes part in the rest', async () => {
    const problems: string[] = [];
    for (const at of pointsOf(all, all, { sample: 4, turn: 2 })) {
      const world = copyOf(larger);
      await withMishap(world, loaded, { mishap: mishaps.killed, at, command: rotateOn });
      await applyOn(world, grown);
      const { outcome } = await rotateOn(world, grown);
      const keys = keysOf(world);
      problems.push(
        ...world.violations,
        ...(outcome?.failed ?? []).map(({ step, error }) => `at ${at}: ${step}: ${error.message}`),
        ...(keys.length === 1 ? [] : [`at ${at}: ${keys.join(', ')}`]),
      );
    }
    expect(problems).toEqual([]);
  });
});
