import { describe, expect, it, vi } from 'vitest';
import { parseConsent } from '../app/consents/consent-words.ts';
import { PREVIEW } from '../app/consents/consents.ts';
import { planWithArtifacts } from './plan-with-artifacts.ts';
import type { LoadedCluster } from '../app/files/cluster-file.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { DRAINED_ANNOTATION } from '../facts/cluster-facts.ts';
import {
  budgetJson,
  claiming,
  localVolumeJson,
  nodeJson,
  podJson,
  requesting,
} from '../facts/workloads/testing/api-objects.ts';
import type { ClusterWide } from '../model/cluster.ts';
import { DEFAULT_DRAIN } from '../model/rollout.ts';
import { NodeScoped } from '../model/scope.ts';
import { planNodeCordons } from '../operations/reboot/run/plan-maintenance.ts';
import { clusterOf, plainEntry, type ClusterEntry } from '../planners/testing/any-cluster.ts';
import { paintFor } from '../render/paint.ts';
import { renderPlanMarkdown } from '../render/plan-markdown.ts';
import { renderSummary } from '../render/summary.ts';
import { applyOn, loadedOf, madeFor, planOn } from './deployment.ts';
import type { ListedWorkloads } from './encode-workloads.ts';
import { copyWorld } from './grow-world.ts';
import { settleWorld } from './sim-controllers.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';

vi.setConfig({ testTimeout: 120_000 });

const worker = (number: number) =>
  ({ name: `w-${number}`, address: `10.0.0.2${number}`, role: 'worker', labels: {}, taints: [] }) as const;
const entry: ClusterEntry = { ...plainEntry, nodes: [plainEntry.nodes[0]!, worker(1), worker(2)] };
const whole = clusterOf(entry);
const deployed = new SimWorld(whole, new VirtualClock());
await applyOn(deployed, loadedOf(whole));

function fileWith(change: Partial<ClusterEntry>, wide: Partial<ClusterWide> = {}): LoadedCluster {
  const cluster = clusterOf({ ...entry, ...change });
  return loadedOf({ ...cluster, wide: { ...cluster.wide, ...wide } });
}
const WITHOUT = { nodes: entry.nodes.filter(({ name }) => name !== 'w-1') };
const NEXT = { version: '1.37.2' };

function running(lists: ListedWorkloads = {}): SimWorld {
  const world = copyWorld(deployed, whole);
  world.workloads = { nodes: entry.nodes.map(({ name }) => nodeJson(name)), ...lists };
  return world;
}

const contextIn = (world: SimWorld) => ({
  fleet: new SimOperator(world).fleet,
  signal: new AbortController().signal,
  onProgress: (line: string) => world.said.push(line),
});

function planToRun(world: SimWorld, loaded: LoadedCluster, ...allow: readonly string[]) {
  const purpose = { kind: 'run', consents: { allowed: allow.map(parseConsent) } } as const;
  return world.clock.drive(planWithArtifacts(loaded, madeFor, { ...contextIn(world), purpose }));
}

const primary = { pods: [podJson('primary-1', 'w-1')], budgets: [budgetJson('primary', [1, 1])] };
const database = {
  pods: [podJson('db-0', 'w-1', { spec: claiming('db') }), podJson('web-1', 'w-1')],
  volumes: [localVolumeJson('db', 'w-1')],
};
const owned = {
  pods: [
    podJson('owned-1', 'w-1', {
      metadata: { ownerReferences: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'owner' }] },
    }),
  ],
};

describe.each([
  ['a budget that an operator lifts', primary, 'blocked-drain', 'pod shop/primary-1: its PodDisruptionBudget primary'],
  ['a local volume', database, 'data-loss', 'volume db: the data of PersistentVolumeClaim shop/db is only on w-1'],
  ['a pod with an owner but no controller', owned, 'pod-loss', 'pod shop/owned-1: no controller'],
])('the removal of a node with %s', (_what, lists, code, words) => {
  const less = fileWith(WITHOUT);

  it('is planned, with the flag that it needs', async () =>
    expect((await planOn(running(lists), less)).json.allow).toEqual(['remove=w-1', `${code}=w-1`]));

  it('runs only with that flag for that node', async () => {
    const refusal = {
      code: 'refused',
      details: [expect.stringContaining(`w-1: ${words}`)],
      hint: expect.stringContaining(`--allow ${code}=w-1`),
    };
    await expect(planToRun(running(lists), less, 'remove=w-1', `${code}=w-2`)).rejects.toMatchObject(refusal);
    const [preview, run] = [
      await planOn(running(lists), less),
      await planToRun(running(lists), less, 'remove=w-1', `${code}=w-1`),
    ];
    expect(run.json.steps).toEqual(preview.json.steps);
  });
});

it('a drain may end only the pods without a controller that the plan names', async () => {
  const { plan } = await planOn(running(owned), fileWith(WITHOUT));
  expect(plan.steps.find(({ id }) => id === 'w-1/drain')?.actions).toEqual([
    { role: 'goal', action: { kind: 'node-drained', node: 'w-1', ends: ['shop/owned-1'] } },
  ]);
});

it('the plan shows what moves and what is lost, as text and as Markdown', async () => {
  const { json } = await planOn(running(database), fileWith(WITHOUT));
  const summary = renderSummary(json, { paint: paintFor(false), members: ['w-1'] });
  expect(summary).toMatch(
    /moves +1 pod from w-1: shop\/web-1\n +loses data +volume db on w-1: .*\n +nowhere to go +pod shop\/db-0 on w-1/,
  );
  expect(renderPlanMarkdown(json, { members: ['w-1'], skipped: [] })).toMatch(
    /workloads of w-1 \(removal\)\n {2}loses data: .*\(needs --allow data-loss=w-1\)\n.*\n {2}moves: pod shop\/web-1/,
  );
});

it('the removal of all workers names the pods that the taint keeps off the control planes', async () => {
  const taints = [{ key: 'node-role.kubernetes.io/control-plane', effect: 'NoSchedule' }];
  const world = running({
    nodes: [nodeJson('cp-1', { spec: { taints } }), nodeJson('w-1'), nodeJson('w-2')],
    pods: [podJson('web-1', 'w-1'), podJson('web-2', 'w-2')],
  });
  const { json } = await planOn(world, fileWith({ nodes: entry.nodes.slice(0, 1) }));
  const summary = renderSummary(json, { paint: paintFor(false), members: ['w-1', 'w-2'] });
  expect(summary).toMatch(/nowhere to go +pod shop\/web-1 on w-1: .*taint node-role.*control-plane.*It stays Pending/);
  expect(summary).toContain('pod shop/web-2 on w-2');
});

it('a removal waits for a budget that an interrupted run has used up, but not for one that others have', async () => {
  const world = running({ ...primary, budgets: [budgetJson('primary', [1, 1, 2])] });
  expect((await planOn(world, fileWith(WITHOUT))).json.allow).toContain('blocked-drain=w-1');
  world.cluster!.put({ ...world.cluster!.nodes['w-1']!, annotations: { [DRAINED_ANNOTATION]: 'begun' } });
  expect((await planOn(world, fileWith(WITHOUT))).json.allow).toEqual(['remove=w-1']);
});

it('a crashing replica needs no flag only in a plan that ends the drain of an interrupted run', async () => {
  const annotations = { [DRAINED_ANNOTATION]: 'true' };
  const status = { conditions: [], containerStatuses: [{ state: { waiting: { reason: 'CrashLoopBackOff' } } }] };
  const world = running({
    nodes: [nodeJson('cp-1'), nodeJson('w-1', { metadata: { annotations } }), nodeJson('w-2')],
    pods: [podJson('web-1', 'w-2'), podJson('web-2', 'cp-1', { status })],
    budgets: [budgetJson('web', [1, 1, 2], { unhealthyPodEvictionPolicy: 'AlwaysAllow' })],
  });
  world.cluster!.put({ ...world.cluster!.nodes['w-1']!, isCordoned: true, annotations });
  const choice = { names: ['w-2'], pools: [], isAll: false };
  const drain = await world.clock.drive(
    planNodeCordons(fileWith({}), { ...contextIn(world), purpose: PREVIEW, choice, want: 'drained' }),
  );
  expect(drain.json.allow).toEqual(['blocked-drain=w-2']);
  const { json } = await planOn(world, fileWith(NEXT));
  expect(json.allow).toEqual([]);
  expect(json.workloads?.at(-1)?.concerns).toMatchObject([
    { effect: 'delays', why: expect.stringContaining('shop/web-2 is ready (CrashLoopBackOff)') },
  ]);
});

it('reports an --allow for a node that neither the file nor the cluster has', async () => {
  const world = running(database);
  await planToRun(
    world,
    fileWith(WITHOUT),
    'remove=w-1',
    'data-loss=w-1',
    'data-loss=w-9',
    'pod-loss=w-2',
    'blocked-drain',
  );
  expect(world.said.filter((line) => line.includes('no effect'))).toEqual([
    '--allow data-loss=w-9 has no effect, because neither the cluster nor its file has a node w-9',
  ]);
});

it('a minor upgrade can start with a budget that an operator lifts, and a patch upgrade needs no flag', async () => {
  await expect(planToRun(running(primary), fileWith(NEXT))).rejects.toMatchObject({
    code: 'refused',
    message: expect.stringContaining('cannot move away from w-1'),
  });
  expect(
    (await planToRun(running(primary), fileWith(NEXT), 'blocked-drain')).json.workloads?.map(({ node }) => node),
  ).toEqual(['cp-1', 'w-1', 'w-2']);
  expect((await planOn(running(primary), fileWith({ version: '1.36.8' }))).json).not.toHaveProperty('workloads');
});

it('a kubelet that would not admit its pods with more reserved CPU does not end them unasked', async () => {
  const nodes = whole.nodes.map((node) =>
    node.name === 'w-1'
      ? { ...node, kubeletConfig: new NodeScoped(node.name, { systemReserved: { cpu: '1' } }) }
      : node,
  );
  const { json } = await planOn(
    running({ pods: [podJson('busy-1', 'w-1', { spec: requesting({ cpu: '1200m' }) })] }),
    loadedOf({ ...whole, nodes }),
  );
  expect(json.allow).toEqual(['pod-loss=w-1']);
  expect(json.workloads).toMatchObject([
    {
      node: 'w-1',
      operation: 'kubelet-restart',
      concerns: [{ object: 'pod shop/busy-1', why: expect.stringContaining('OutOfcpu') }],
    },
  ]);
});

describe('the conditions of a rollout (longhorn#1798, rancher#38856)', () => {
  const conditions = {
    all: [{ resource: 'volumes.longhorn.io', for: 'jsonpath={.status.robustness}=healthy' }],
    timeoutSeconds: 60,
  };
  const answer = (state: string): string => `0\tlonghorn-system/pvc-1\t${state}\t\n0\tok\n`;

  it('stop an upgrade before the next node, and a later run continues', async () => {
    const world = running();
    const isUpgraded = (node: string): boolean => world.cluster!.nodes[node]!.kubeletVersion === 'v1.37.2';
    world.conditions = () => answer(isUpgraded('w-1') ? 'degraded' : 'healthy');
    const { outcome } = await applyOn(world, fileWith(NEXT, { conditions }));
    expect(outcome?.failed.map(({ step, error }) => [step, error.message])).toEqual([
      ['w-2/conditions-for-upgrade', expect.stringContaining('longhorn-system/pvc-1 has degraded')],
    ]);
    expect([
      isUpgraded('w-2'),
      world.cluster!.nodes['w-1']!.isCordoned,
      world.cluster!.nodes['w-2']!.isCordoned,
    ]).toEqual([false, undefined, undefined]);
    world.conditions = () => answer('healthy');
    expect((await applyOn(world, fileWith(NEXT, { conditions }))).outcome?.exitCode).toBe(0);
    expect(isUpgraded('w-2')).toBe(true);
  });

  it('come before the drain of a removal, which has the policy of the file', async () => {
    const drain = { ...DEFAULT_DRAIN, timeoutSeconds: 90 };
    const world = running();
    world.conditions = () => answer('degraded');
    const step = (await planOn(world, fileWith(WITHOUT, { conditions, drain }))).json.steps.find(
      ({ id }) => id === 'w-1/drain',
    );
    expect(step?.needs).toContainEqual({ step: 'w-1/conditions-for-removal', when: 'succeeded' });
    expect(step?.actions[0]?.command).toContain('--timeout=90s');
    expect(world.said.join('\n')).toContain('does not hold now');
  });

  it.each([WITHOUT, NEXT])('do not wait for a node that an interrupted run has drained', async (change) => {
    const world = running();
    world.cluster!.put({
      ...world.cluster!.nodes['w-1']!,
      isCordoned: true,
      annotations: { [DRAINED_ANNOTATION]: 'begun' },
    });
    const ids = (await planOn(world, fileWith(change, { conditions }))).plan.steps.map(({ id }) => id);
    expect(ids.filter((id) => /^w-1\/(drain|conditions)/.test(id))).toEqual(['w-1/drain']);
  });
});

describe('what depends on a node that leaves', () => {
  const less = fileWith(WITHOUT);
  const found = (...lines: readonly string[]): SimWorld =>
    Object.assign(running(), { addressSearch: lines.join('\n').replaceAll(' ', '\t') });
  const hit = (object: string): string => `hit 10.0.0.21 /api/v1 ${object} data.host`;

  it.each([
    [[hit('ConfigMap kube-system kubernetes-services-endpoint'), 'end'], 'belongs to the network plugin'],
    [[hit('ConfigMap kube-system coredns'), 'end'], "belongs to the cluster's DNS"],
    [['static kube-system kube-vip-w-1 w-1', 'end'], 'static pod kube-system/kube-vip runs on no node that stays'],
    [['failed /api/v1/secrets timeout'], 'could not be searched'],
  ])('needs a flag for %j', async (lines, words) => {
    expect((await planOn(found(...lines), less)).json.allow).toEqual(['remove=w-1', 'dependents=w-1']);
    await expect(planToRun(found(...lines), less, 'remove=w-1', 'dependents=w-2')).rejects.toMatchObject({
      code: 'refused',
      details: [expect.stringContaining(words)],
    });
    await planToRun(found(...lines), less, 'remove=w-1', 'dependents=w-1');
  });

  it('only names an application, and no static pod that another node has too', async () => {
    const world = found(
      hit('Secret shop db'),
      'static a vip-w-1 w-1',
      'static a vip-w-2 w-2',
      'static kube-system kubewright-trial-1-w-1 w-1',
      'end',
    );
    const { json } = await planToRun(world, less, 'remove=w-1');
    expect(json.dependents).toHaveLength(1);
    expect(renderSummary(json, { paint: paintFor(false), members: [] })).toMatch(
      /depends on w-1 +Secret shop\/db has 10.0.0.21 in data.host/,
    );
  });
});

it('lists every flag that a run lacks in one refusal, and runs with them', async () => {
  const [world, loaded] = [running(database), fileWith(WITHOUT)];
  await expect(planToRun(world, loaded)).rejects.toMatchObject({
    code: 'refused',
    message: 'apply would remove w-1 from the cluster, and data would be lost on w-1; nothing was changed',
    details: expect.arrayContaining([expect.stringContaining('w-1: worker'), expect.stringContaining('db')]),
    hint: expect.stringMatching(/^save this data.*, add --allow remove=w-1 --allow data-loss=w-1$/) as string,
    allow: ['remove=w-1', 'data-loss=w-1'],
    hasSaferWay: true,
  });
  expect((await planToRun(world, loaded, 'remove=w-1', 'data-loss=w-1')).plan.steps).not.toEqual([]);
});

it('advises room, and not a longer wait, for pods that no other node takes', async () => {
  const world = running({
    nodes: [nodeJson('w-1')],
    pods: [podJson('web-1', 'w-1'), podJson('web-2', 'w-1')],
    budgets: [budgetJson('web', [1, 2])],
  });
  await expect(planToRun(world, fileWith(NEXT))).rejects.toMatchObject({
    hint: expect.stringMatching(/^make room for these pods: add a worker/),
  });
});

describe('a budget whose pods have only the workers', () => {
  const tainted = (name: string, key: string): object =>
    nodeJson(name, { spec: { taints: [{ key, effect: 'NoSchedule' }] } });
  const controlPlane = tainted('cp-1', 'node-role.kubernetes.io/control-plane');
  const silent = (name: string): object => tainted(name, 'node.kubernetes.io/unreachable');
  const webOn = (workers: readonly object[], homes = ['w-2', 'w-2']): SimWorld =>
    running({
      nodes: [controlPlane, ...workers],
      pods: homes.map((node, index) => podJson(`web-${index}`, node)),
      budgets: [budgetJson('web', [1, 2])],
    });
  async function flagsToDrain(world: SimWorld, ...names: readonly string[]) {
    const choice = { names, pools: [], isAll: false };
    const { json } = await world.clock.drive(
      planNodeCordons(fileWith({}), { ...contextIn(world), purpose: PREVIEW, choice, want: 'drained' }),
    );
    return json.allow ?? [];
  }

  it('blocks the upgrade of the last worker while the other is dead', async () => {
    const world = webOn([silent('w-1'), nodeJson('w-2')]);
    world.machine('w-1').cut();
    settleWorld(world);
    expect((await planOn(world, fileWith(NEXT))).json.allow).toContain('blocked-drain=w-2');
  });

  it('does not block it if the plan works on the silent worker too', async () =>
    expect((await planOn(webOn([silent('w-1'), nodeJson('w-2')]), fileWith(NEXT))).json.allow ?? []).toEqual([]));

  it('blocks the drain of the last worker, unless that one is broken too', async () => {
    expect(await flagsToDrain(webOn([silent('w-1'), nodeJson('w-2')]), 'w-2')).toEqual(['blocked-drain=w-2']);
    expect(await flagsToDrain(webOn([silent('w-1'), silent('w-2')]), 'w-2')).toEqual([]);
  });

  it('blocks the second of two drains that do not end, although each worker has one pod', async () => {
    const spread = (): SimWorld => webOn([nodeJson('w-1'), nodeJson('w-2')], ['w-1', 'w-2']);
    expect(await flagsToDrain(spread(), 'w-1', 'w-2')).toEqual(['blocked-drain=w-2']);
    expect(await flagsToDrain(spread(), 'w-1')).toEqual([]);
    expect((await planOn(spread(), fileWith(NEXT))).json.allow ?? []).toEqual([]);
  });
});
