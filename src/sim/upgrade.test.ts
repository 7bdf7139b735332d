import { describe, expect, it, vi } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import type { DeployPlan } from '../planners/board/step-types.ts';
import { clusterOf, plainEntry, type ClusterEntry, type NodeEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { judgeWorld } from './judge-world.ts';
import { cutWithin, mishaps, withMishap } from './mishaps.ts';
import { SimWorld } from './sim-world.ts';
import { goOn } from './testing/go-on.ts';
import { leftBehind } from './testing/left-behind.ts';
import { pointsOf } from './testing/sweep-points.ts';
import { apiServerVersion } from './versions.ts';

vi.setConfig({ testTimeout: 1_200_000 });
/** Each point needs an upgrade of five nodes, and a second one. */
const SAMPLE = 1;
const second: NodeEntry = { name: 'w-2', address: '10.0.0.22', role: 'worker', labels: {}, taints: [] };
const entry: ClusterEntry = { ...plainEntry, nodes: [...plainEntry.nodes, second] };
const old = clusterOf(entry);
const wanted = clusterOf({ ...entry, version: '1.37.2' });
const loaded = loadedOf(wanted);
const deployed = new SimWorld(old, new VirtualClock());
await applyOn(deployed, loadedOf(old));

function running(): SimWorld {
  const world = copyWorld(deployed, wanted);
  world.deeds.push(...deployed.deeds);
  return world;
}

describe('three control planes and two workers get the next minor version', () => {
  it('one after another, control planes first, and nothing is left to do', async () => {
    const world = running();
    const { planned, outcome, records } = await applyOn(world, loaded);
    expect(outcome?.failed.map(({ step, error }) => [step, error.message, error.details])).toEqual([]);
    const started = records.flatMap((record) => (record.type === 'step.started' ? [record.step] : []));
    const turn = (node: string, ...first: readonly string[]): readonly string[] =>
      [...first, 'drain', 'upgrade-kubelet', 'return'].map((step) => `${node}/${step}`);
    expect(started.filter((step) => !/\/(prepare|images)$/.test(step))).toEqual([
      'cp-3/save-etcd',
      ...['cp-1', 'cp-2', 'cp-3'].map((node) => `${node}/bridge-etcd`),
      ...['cp-1', 'cp-2', 'cp-3'].flatMap((node) => [
        ...turn(node, 'upgrade-etcd', 'upgrade'),
        `${node}/prove-upgrade`,
      ]),
      'cluster/upgrade-addons',
      ...['w-1', 'w-2'].flatMap((node) => turn(node)),
      'cluster/ready',
      'cluster/end-rollout',
    ]);
    const firstRestart = started.indexOf('cp-3/save-etcd');
    expect(started.slice(firstRestart).filter((step) => step.endsWith('/images'))).toEqual([]);
    expect(planned.plan.steps.map(({ id }) => id).toSorted()).toEqual([...started].toSorted());
    expect(leftBehind(world, '1.37.2')).toEqual([]);
    expect((await planOn(world, loaded)).plan.steps.map(({ id, why }) => `${id}: ${why}`)).toEqual([]);
    expect(await judgeWorld(world, wanted)).toEqual([]);
  });
});

describe('an upgrade is finished by the next run', async () => {
  const whole = running();
  const moments: number[] = [];
  whole.onMoment = (_machine, number) => moments.push(number);
  const { records } = await applyOn(whole, loaded);
  const all = records.map((_record, index) => index + 1);
  const ofUpgrade = all.filter((at) => !/\/(prepare|images)"/.test(JSON.stringify(records[at - 1])));
  const first =
    records.findIndex((record) => record.type === 'step.started' && record.step === 'cp-1/bridge-etcd') /
    records.length;

  it.each(Object.values(mishaps).map((mishap, turn) => ({ ...mishap, turn })))(
    'though $name right after a record',
    async ({ turn, ...mishap }) => {
      const problems: string[] = [];
      for (const at of pointsOf(all, ofUpgrade, { sample: SAMPLE, turn })) {
        const world = running();
        await withMishap(world, loaded, { mishap, at });
        problems.push(
          ...[...(await goOn(world, loaded)), ...leftBehind(world, '1.37.2')].map(
            (problem) => `at ${at}, ${JSON.stringify(records[at - 1])}: ${problem}`,
          ),
        );
      }
      expect(problems).toEqual([]);
    },
  );

  it('though the power goes within a script, and the operator with it', async () => {
    const problems: string[] = [];
    const late = moments.slice(Math.floor(moments.length * first));
    for (const at of pointsOf(moments, late, { sample: 3 * SAMPLE, turn: 1 })) {
      const world = running();
      await cutWithin(world, loaded, at);
      problems.push(
        ...[...(await goOn(world, loaded)), ...leftBehind(world, '1.37.2')].map((problem) => `at ${at}: ${problem}`),
      );
    }
    expect(problems).toEqual([]);
  });
});

it('stops at a control plane whose new API server does not work, which gets the old one back', async () => {
  const world = running();
  world.obstacleTo = (text) => (text.includes('kube-apiserver:v1.37.2') ? 'exec format error' : undefined);
  const { outcome } = await applyOn(world, loaded);
  expect(outcome?.failed.map(({ step }) => step)).toEqual(['cp-1/upgrade']);
  for (const name of ['cp-1', 'cp-2', 'cp-3']) expect(apiServerVersion(world.machine(name))).toBe('v1.36.3');
  expect(world.violations).toEqual([]);
  world.obstacleTo = () => undefined;
  expect([...(await goOn(world, loaded)), ...leftBehind(world, '1.37.2')]).toEqual([]);
});

it(
  'is refused before any change if a disk is full, ' +
    'or if the API servers show a client of an API that will be gone',
  async () => {
    const world = running();
    world.beforeUpgrade = { freeMebibytes: 100, apis: [] };
    await expect(planOn(world, loaded)).rejects.toMatchObject({
      code: 'refused',
      answer: { findings: expect.arrayContaining([expect.objectContaining({ code: 'upgrade-space', node: 'w-1' })]) },
    });
    const requested =
      'apiserver_requested_deprecated_apis{group="networking.k8s.io",' +
      'removed_release="1.37",resource="servicecidrs",subresource="",version="v1beta1"} 1';
    world.beforeUpgrade = { freeMebibytes: 20_480, apis: [requested] };
    const { consentsNeeded } = await planOn(world, loaded);
    expect(consentsNeeded).toEqual([{ code: 'removed-apis-used' }]);
    expect(world.said.join('\n')).toContain(
      'networking.k8s.io/v1beta1 servicecidrs: requested, but no audit log names the client',
    );
  },
);

it('stops at a worker whose new kubelet does not work, which gets the old one back', async () => {
  const world = running();
  world.obstacleTo = (text) => (text === 'kubelet v1.37.2' ? 'unknown field' : undefined);
  world.until = 'w-2';
  await upgradeFirst(world);
  const { outcome } = await applyOn(world, loaded);
  expect(outcome?.failed.map(({ step }) => step)).toEqual(['cp-1/upgrade-kubelet']);
  expect(world.machine('cp-1').versions['/usr/local/bin/kubelet']).toBe('1.36.3');
  expect(leftBehind(world, '1.37.2')).toContain('kubelet of cp-1 v1.36.3');
  world.obstacleTo = () => undefined;
  world.until = undefined;
  expect([...(await goOn(world, loaded)), ...leftBehind(world, '1.37.2')]).toEqual([]);
});

it('upgrades only the control planes and one worker with --until, and the others with the next apply', async () => {
  const world = running();
  world.until = 'w-2';
  expect((await applyOn(world, loaded)).outcome).toMatchObject({ result: 'succeeded' });
  expect(leftBehind(world, '1.37.2')).toEqual(['kubelet of w-1 v1.36.3']);
  expect((await planOn(world, loaded)).plan.steps).toEqual([]);
  world.until = undefined;
  expect([...(await goOn(world, loaded)), ...leftBehind(world, '1.37.2')]).toEqual([]);
});

it('upgrades two workers at the same time if the file allows it', async () => {
  const world = running();
  const { records } = await applyOn(
    world,
    loadedOf({ ...wanted, rollout: [{ maxUnavailable: 2, workers: ['w-1', 'w-2'] }] }),
  );
  const at = (type: 'step.started' | 'step.finished', step: string): number =>
    records.findIndex((record) => record.type === type && 'step' in record && record.step === step);
  expect(at('step.started', 'w-2/upgrade-kubelet')).toBeGreaterThan(at('step.finished', 'w-1/drain'));
  expect(at('step.started', 'w-2/upgrade-kubelet')).toBeLessThan(at('step.finished', 'w-1/upgrade-kubelet'));
  expect(leftBehind(world, '1.37.2')).toEqual([]);
});

it('would stop control planes together if one did not wait for the other', async () => {
  const world = running();
  const hasty = (plan: DeployPlan): DeployPlan => {
    const { needs } = plan.steps.find(({ id }) => id === 'cp-2/upgrade')!;
    return {
      ...plan,
      steps: plan.steps.map((step) =>
        step.id === 'cp-3/upgrade' ? { ...step, gates: [], takesDown: [], needs } : step,
      ),
    };
  };
  await applyOn(world, loaded, { change: hasty });
  expect(world.violations.join('\n')).toContain('does not serve');
});

/** Runs the upgrade until the first control plane has the new version. */
async function upgradeFirst(world: SimWorld): Promise<void> {
  await applyOn(world, loaded, {
    change: (plan) => ({
      ...plan,
      steps: plan.steps.slice(0, plan.steps.findIndex(({ id }) => id === 'cp-1/upgrade') + 1),
    }),
  });
}

describe('a control plane that has the old version', () => {
  const goesOn = async (
    nodes: readonly NodeEntry[],
    happens: (world: SimWorld) => void = () => undefined,
  ): Promise<readonly string[]> => {
    const world = running();
    await upgradeFirst(world);
    happens(world);
    return [
      ...(await goOn(world, loadedOf(clusterOf({ ...entry, nodes, version: '1.37.2' })))),
      ...leftBehind(world, '1.37.2'),
    ];
  };

  it('may leave during the upgrade', async () =>
    expect(await goesOn(entry.nodes.filter(({ name }) => name !== 'cp-3'))).toEqual([]));

  it('may get another address during the upgrade', async () => {
    const nodes = entry.nodes.map((node) => (node.name === 'cp-3' ? { ...node, address: '10.0.0.83' } : node));
    expect(await goesOn(nodes, (world) => world.machine('cp-3').setAddresses('10.0.0.13', '10.0.0.83'))).toEqual([]);
  });
});

it.each([
  ['a flag', { scheduler: { extraArgs: { 'kube-api-qps': '60' } } }],
  [
    'flags of all components',
    {
      extraArgs: { 'event-ttl': '2h' },
      scheduler: { extraArgs: { 'kube-api-qps': '60' } },
      controllerManager: { extraArgs: { 'node-monitor-period': '4s' } },
      etcd: { extraArgs: { 'quota-backend-bytes': '4294967296' } },
    },
  ],
  ['a setting of kubelets', { kubelet: { maxPods: 200 } }],
] satisfies readonly (readonly [string, Partial<ClusterEntry>])[])(
  'goes on after a correction of %s between two control planes',
  async (_what, change) => {
    const world = running();
    await upgradeFirst(world);
    const corrected = loadedOf(clusterOf({ ...entry, ...change, version: '1.37.2' }));
    expect([...(await goOn(world, corrected)), ...leftBehind(world, '1.37.2')]).toEqual([]);
  },
);

it('is refused before any change while a kubelet takes no pods because of its disk', async () => {
  const world = running();
  world.cluster!.put({ ...world.cluster!.nodes['w-1']!, pressures: ['DiskPressure'] });
  await expect(planOn(world, loaded)).rejects.toMatchObject({
    answer: { findings: expect.arrayContaining([expect.objectContaining({ code: 'upgrade-space', node: 'w-1' })]) },
  });
});
