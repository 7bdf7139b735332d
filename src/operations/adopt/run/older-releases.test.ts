import { describe, expect, it, vi } from 'vitest';
import { stringify } from 'yaml';
import { SILENT } from '../../../app/consents/consents.ts';
import { readClusterFile, type LoadedCluster } from '../../../app/files/cluster-file.ts';
import type { SettleContext } from '../../../app/look/observe-settled.ts';
import { sourceAtHand } from '../../../app/releases/artifact-source.ts';
import { VirtualClock } from '../../../engine/virtual-clock.ts';
import { KUBELET_FLAGS, manifestPath } from '../../../facts/kubernetes-paths.ts';
import { etcdVersionIn } from '../../../facts/node-versions.ts';
import { isEtcd35, isReadyForEtcd36 } from '../../../model/etcd.ts';
import { applyOn, carryOut, madeFor, planOn, type Attempt, type AttemptEnd } from '../../../sim/deployment.ts';
import { ETCD_UNIT_COMMAND, ETCD_UNIT_VERSION } from '../../../sim/encode-survey.ts';
import { copyWorld } from '../../../sim/grow-world.ts';
import { SimOperator } from '../../../sim/sim-operator.ts';
import { SimWorld } from '../../../sim/sim-world.ts';
import { leftBehind } from '../../../sim/testing/left-behind.ts';
import { makeOlder } from '../../../sim/testing/older-world.ts';
import { makeForeign, type Layout } from '../testing/foreign-world.ts';
import { planAdoptionFinish } from './end-adoption.ts';
import { planClusterAdoption, type PlannedAdoption } from './plan-cluster-adoption.ts';
import { beyondProtections } from '../testing/first-apply.ts';

vi.setConfig({ testTimeout: 300_000 });

const node = (name: string, last: number): object => ({
  name,
  address: `10.0.0.${last}`,
  role: name.startsWith('cp-') ? 'control-plane' : 'worker',
});
const SMALL = [node('cp-1', 11), node('w-1', 21)];
const load = (text: string): Promise<LoadedCluster> => readClusterFile('cluster.yaml', undefined, { text });
const fileOf = (version: string, nodes: readonly object[], spec: object = {}): Promise<LoadedCluster> =>
  load(
    stringify({
      apiVersion: 'kubewright.dev/v1alpha1',
      kind: 'Cluster',
      metadata: { name: 'demo' },
      spec: { kubernetes: { version }, nodes, ...spec },
    }),
  );
const raised = ({ text, cluster }: LoadedCluster, version: string): Promise<LoadedCluster> =>
  load(text.replace(cluster.wide.kubernetesVersion, version));
const contextOf = ({ fleet }: SimOperator): SettleContext => ({
  fleet,
  signal: new AbortController().signal,
  onProgress: () => undefined,
  purpose: SILENT,
});
const problemsOf = (world: SimWorld, { outcome }: AttemptEnd): readonly string[] => [
  ...(outcome?.failed ?? []).map(({ step, error }) => `${step}: ${error.message}`),
  ...world.violations,
];

/** The planners stand in for the tool that has made the cluster. */
async function created(draft: LoadedCluster): Promise<SimWorld> {
  const world = new SimWorld(draft.cluster, new VirtualClock());
  await applyOn(world, { ...draft, minor: { ...draft.minor, isOnlyForAdoption: false } });
  return world;
}

async function foreign(draft: LoadedCluster, layout: Layout): Promise<SimWorld> {
  const world = await created(draft);
  makeForeign(world, draft.cluster, layout);
  return world;
}

/** Adopts the cluster, and finishes that. */
async function adopt(
  world: SimWorld,
  draft: LoadedCluster,
): Promise<{ readonly planned: PlannedAdoption; readonly loaded: LoadedCluster }> {
  const { release, artifacts } = madeFor(draft.cluster.wide.kubernetesVersion);
  const plan = (loaded: LoadedCluster, operator: SimOperator) =>
    world.clock.drive(
      planClusterAdoption(loaded, { ...contextOf(operator), artifacts: sourceAtHand(release, artifacts) }),
    );
  const planned = await plan(draft, new SimOperator(world));
  const loaded = await load(planned.loaded.text);
  expect(
    problemsOf(
      world,
      await carryOut(world, (operator) => plan(loaded, operator), {}, { command: 'adopt', runsDuringAdoption: true }),
    ),
  ).toEqual([]);
  const finish = (operator: SimOperator) => world.clock.drive(planAdoptionFinish(loaded, contextOf(operator)));
  expect(
    problemsOf(world, await carryOut(world, finish, {}, { command: 'adopt --finish', runsDuringAdoption: true })),
  ).toEqual([]);
  expect(beyondProtections((await planOn(world, loaded)).json)).toEqual([]);
  return { planned, loaded };
}

/**
 * The version of a member, with a `+` if it has the flags for the way to 3.6,
 * and with the flags that this version does not know.
 */
function memberOn(world: SimWorld, name: string): string {
  const machine = world.machine(name);
  const [version = '', command] = [etcdVersionIn('etcd', machine.text(manifestPath('etcd'))), machine.command('etcd')];
  const known = madeFor(isEtcd35(version) ? '1.33.4' : '1.34.3').release.settings.flags.etcd;
  const unknown = command.slice(1).filter((word) => !known.includes(word.slice(2).split('=')[0] ?? ''));
  return [`${version}${isReadyForEtcd36(command) ? '+' : ''}`, ...unknown].join(' ');
}

/** Applies the file, and returns each change of a member, in order. */
async function upgrade(world: SimWorld, loaded: LoadedCluster): Promise<readonly string[]> {
  const names = loaded.cluster.nodes.flatMap(({ name, role }) => (role === 'control-plane' ? [name] : []));
  const now = (): readonly string[] =>
    names.flatMap((name) =>
      world.machine(name).has(manifestPath('etcd')) ? [`${name} ${memberOn(world, name)}`] : [],
    );
  const seen = new Set(now());
  const { size } = seen;
  expect(
    problemsOf(world, await applyOn(world, loaded, { onRecord: () => now().forEach((line) => seen.add(line)) })),
  ).toEqual([]);
  expect([
    ...leftBehind(world, loaded.cluster.wide.kubernetesVersion),
    ...beyondProtections((await planOn(world, loaded)).json),
  ]).toEqual([]);
  return [...seen].slice(size);
}

describe('a cluster of kubeadm with 1.33 and etcd 3.5', async () => {
  const draft = await fileOf('1.33.4', [...SMALL, node('cp-2', 12), node('cp-3', 13)]);
  const adopted = await foreign(draft, 'kubeadm');
  const { planned, loaded } = await adopt(adopted, draft);
  const next = await raised(loaded, '1.34.3');

  it('is adopted without a restart of etcd, and the plan names the pause of readiness', () => {
    expect(memberOn(adopted, 'cp-2')).toBe('3.5.21');
    expect(planned.plan.steps.filter(({ id }) => id.endsWith('/etcd'))).toEqual([]);
    expect(planned.json.allow).toContain('readiness-pause');
    const step = planned.plan.steps.find(({ id }) => id === 'w-1/kubelet');
    expect(step?.title).toContain('its pods are not ready');
    expect(step?.actions.at(-1)?.action).toMatchObject({ kind: 'kubelet-reporting', awaitsPods: true });
    expect(adopted.machine('w-1').text(KUBELET_FLAGS)).toContain('--container-runtime-endpoint=');
  });

  it('is upgraded to 1.34, and every member has 3.5.33 before the first one has 3.6', async () => {
    expect(await upgrade(copyWorld(adopted, next.cluster), next)).toEqual([
      'cp-1 3.5.33+',
      'cp-2 3.5.33+',
      'cp-3 3.5.33+',
      'cp-1 3.6.5',
      'cp-2 3.6.5',
      'cp-3 3.6.5',
    ]);
  });

  it('continues between two minor versions of etcd, and restarts no member for its settings', async () => {
    const world = copyWorld(adopted, next.cluster);
    const kill = ({ records, operator }: Attempt): void => {
      const last = records.at(-1);
      if (last?.type === 'step.started' && last.step === 'cp-1/upgrade-kubelet') operator.kill();
    };
    await applyOn(world, next, { onRecord: kill });
    expect(await upgrade(world, next)).toEqual(['cp-2 3.6.5', 'cp-3 3.6.5']);
  });
});

it('adopts a cluster of kubeadm with 1.31, and upgrades it one minor version at a time', async () => {
  const draft = await fileOf('1.31.4', SMALL);
  const world = await foreign(draft, 'kubeadm');
  const { loaded } = await adopt(world, draft);
  await expect(planOn(world, await raised(loaded, '1.31.14'))).rejects.toThrow('cannot get the version');
  const last = await raised(loaded, '1.35.12');
  expect((await planOn(world, last)).json.stages).toEqual(['1.32.3', '1.33', '1.34', '1.35.12']);
  expect(await upgrade(world, last)).toEqual([
    'cp-1 3.5.16',
    'cp-1 3.5.21',
    'cp-1 3.5.33+',
    'cp-1 3.6.5',
    'cp-1 3.6.6',
  ]);
});

it("keeps Kubespray's etcd 3.5 under Kubernetes 1.34, and prepares it for 3.6 in the next upgrade", async () => {
  const draft = await fileOf('1.34.3', SMALL);
  const world = await foreign(draft, 'kubespray');
  const machine = world.machine('cp-1');
  const common = machine.text(ETCD_UNIT_COMMAND).replaceAll(/\n--(feature-gates|watch-progress).*/g, '');
  machine.write(
    ETCD_UNIT_COMMAND,
    `${common}\n--enable-v2=true\n--experimental-initial-corrupt-check=True\n` +
      '--experimental-watch-progress-notify-interval=5s',
  );
  machine.write(ETCD_UNIT_VERSION, '3.5.29');
  const { loaded } = await adopt(world, draft);
  expect(memberOn(world, 'cp-1')).toBe('3.5.33');
  expect(loaded.text).not.toMatch(/enable-v2|experimental/);
  expect(await upgrade(world, await raised(loaded, '1.35.12'))).toEqual(['cp-1 3.5.33+', 'cp-1 3.6.6']);
});

it('starts no upgrade to etcd 3.6 with a flag that it rejects next to those of kubeadm', async () => {
  const draft = await fileOf('1.33.4', SMALL, {
    controlPlane: { etcd: { extraArgs: { 'experimental-watch-progress-notify-interval': '10s' } } },
  });
  const { plan, refused } = await planOn(await created(draft), await raised(draft, '1.34.3'));
  expect(refused.find(({ id }) => id === 'cp-1/bridge-etcd')?.why).toContain(
    'does not start with experimental-watch-progress-notify-interval',
  );
  expect(plan.steps.filter(({ id }) => id.includes('upgrade'))).toEqual([]);
});

it('waits with the rounds of encryption until API servers report their keys', async () => {
  const draft = await fileOf('1.33.4', SMALL, { defaults: ['encrypted-secrets'] });
  const world = await created(draft);
  makeOlder(world, draft.cluster);
  const hasRounds = async (loaded: LoadedCluster): Promise<boolean> =>
    (await planOn(world, loaded)).plan.steps.some(({ id }) => id === 'cluster/keys-in-use');
  expect(problemsOf(world, await applyOn(world, draft))).toEqual([]);
  expect([await hasRounds(draft), await hasRounds(await raised(draft, '1.34.3'))]).toEqual([false, true]);
});

it('creates no cluster with 1.34', async () => {
  const draft = await fileOf('1.34.3', SMALL);
  await expect(planOn(new SimWorld(draft.cluster, new VirtualClock()), draft)).rejects.toThrow('but creates none');
});
