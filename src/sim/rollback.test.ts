import { describe, expect, it, vi } from 'vitest';
import type { Consent } from '../app/consents/consents.ts';
import { loweredVersion } from '../app/refusals/judge-files.ts';
import { overwrittenFiles } from '../app/workloads/overwritten-files.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { imageVersion } from '../facts/node-versions.ts';
import { compareVersions } from '../model/kubernetes-version.ts';
import type { DeployPlan } from '../planners/board/step-types.ts';
import { clusterOf, plainEntry, type ClusterEntry } from '../planners/testing/any-cluster.ts';
import { UPGRADE_DIR } from '../shell/remote-paths.ts';
import { applyOn, loadedOf, madeFor, never, planOn, type Command } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { planWithArtifacts } from './plan-with-artifacts.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';
import { goOn } from './testing/go-on.ts';
import { leftBehind } from './testing/left-behind.ts';
import { holding } from './testing/small-file.ts';
import { sweepCommand } from './testing/sweep-command.ts';
import { podVersion } from './versions.ts';
import { manifestPath } from '../facts/kubernetes-paths.ts';
import { powerUp } from './mishaps.ts';

vi.setConfig({ testTimeout: 1_200_000 });
const PLANES = ['cp-1', 'cp-2', 'cp-3'];
const BEGUN = { [UPGRADE_DIR]: { type: 'directory', mode: '700', owner: 'root:root' } } as const;
const at = (version: string, entry: Partial<ClusterEntry> = {}) =>
  loadedOf(clusterOf({ ...plainEntry, ...entry, version }));
const [old, newer] = [at('1.36.3'), at('1.37.2')];

function copyOf(from: SimWorld, { cluster } = old): SimWorld {
  const world = copyWorld(from, cluster);
  world.deeds.push(...from.deeds);
  return world;
}

const deployed = new SimWorld(old.cluster, new VirtualClock());
await applyOn(deployed, old);
const upgraded = copyOf(deployed);
await applyOn(upgraded, newer);

/** Stricter than `watchVersions`: nothing may be newer than any API server. An upgrade with kubeadm cannot keep that. */
function watchSkew({ machines, cluster, violations }: SimWorld): void {
  const all = [...machines.values()];
  const clients = [
    imageVersion(cluster!.workloads['kube-system/DaemonSet/kube-proxy']!.images![0]!),
    ...all.flatMap((each) => [
      each.kubeletVersion,
      podVersion(each, 'kube-controller-manager'),
      podVersion(each, 'kube-scheduler'),
    ]),
  ];
  const servers = all.flatMap((each) => podVersion(each, 'kube-apiserver') || []);
  if (servers.some((server) => clients.some((client) => compareVersions(client, server) > 0))) violations.push('skew');
}

const watched: Command = (world, loaded, hooks) =>
  applyOn(world, loaded, {
    ...hooks,
    onRecord: (attempt) => {
      watchSkew(world);
      hooks?.onRecord?.(attempt);
    },
  });

async function finish(world: SimWorld, loaded = old, onRecord = (): void => undefined): Promise<readonly string[]> {
  const problems = await goOn(world, loaded, { onRecord });
  const { etcdMinor, isEtcdDowngrading } = world.cluster!;
  const isRight = etcdMinor === (loaded === newer ? 7 : 6) && !isEtcdDowngrading;
  const etcds = PLANES.map((name) => podVersion(world.machine(name), 'etcd'));
  const wrong = etcds.filter((version) => !isRight || !version.startsWith(`3.${etcdMinor}.`));
  return [...problems, ...leftBehind(world, loaded.cluster.wide.kubernetesVersion), ...wrong];
}

const through = (last: string) => ({
  change: (plan: DeployPlan): DeployPlan => {
    const index = plan.steps.findIndex(({ id }) => id === last);
    expect(index).not.toBe(-1);
    return { ...plan, steps: plan.steps.slice(0, index + 1) };
  },
});
const idsOf = ({ plan }: { readonly plan: DeployPlan }): readonly string[] =>
  plan.steps.map(({ id }) => id).filter((id) => !/\/(prepare|images)$/.test(id));
const each = (nodes: readonly string[], ...steps: readonly string[]): readonly string[] =>
  nodes.flatMap((node) => steps.map((step) => `${node}/${step}`));
const refusal = (words: string) => ({ code: 'refused', details: [expect.stringContaining(words)] });

describe('a rollback by one minor version', async () => {
  const swept = await sweepCommand({
    loaded: old,
    command: watched,
    copyOf: () => copyOf(upgraded),
    goOn: (world) => finish(world, old, () => watchSkew(world)),
    sample: 1,
    steps: /upgrade|roll-back|downgrade/,
  });

  it('changes kubelets first and etcd last, and deletes no snapshot', async () => {
    expect(swept.end.outcome).toMatchObject({ result: 'succeeded', failed: [] });
    expect(idsOf(swept.end.planned)).toEqual([
      ...['cp-3/save-etcd', 'cluster/record-version', 'cluster/upgrade-addons'],
      ...each(['w-1', ...PLANES], 'drain', 'upgrade-kubelet', 'return'),
      ...each(PLANES, 'roll-back-kube-controller-manager', 'roll-back-kube-scheduler'),
      ...each(PLANES, 'upgrade', 'prove-upgrade'),
      ...['cluster/etcd-downgrade', ...each(PLANES, 'roll-back-etcd'), 'cluster/ready'],
    ]);
    expect(JSON.stringify(swept.end.planned.plan)).not.toContain('keepsOnly');
    expect(idsOf(await planOn(swept.world, old))).toEqual([]);
    expect(await finish(swept.world)).toEqual([]);
  });

  it('goes no further', () =>
    expect(planOn(swept.world, at('1.35.12'))).rejects.toMatchObject(refusal('has run 1.37.2')));

  it('repeats a kubeadm that was cut off after its last manifest', async () => {
    const world = copyOf(swept.world);
    world.machine('cp-3').put(BEGUN);
    expect(idsOf(await planOn(world, old))).toContain('cp-3/upgrade');
  });

  it.each(swept.turns)('is finished though $name', async (turn) => expect(await swept.afterMishaps(turn)).toEqual([]));
  it('is finished though the power goes within a script', async () => expect(await swept.afterCuts()).toEqual([]));
});

it('would break the skew and etcd without the steps that kubeadm lacks', async () => {
  const world = copyOf(upgraded);
  const change = (plan: DeployPlan): DeployPlan => ({
    ...plan,
    steps: plan.steps.map((step) => (/scheduler|downgrade/.test(step.id) ? { ...step, actions: [] } : step)),
  });
  await watched(world, old, { change });
  expect(new Set(world.violations)).toEqual(new Set(['skew', 'an etcd member is older than the cluster version']));
});

it('is finished after a power cut between the old and the new manifest of the first API server', async () => {
  const world = copyOf(upgraded);
  await applyOn(world, old, through('cp-3/roll-back-kube-scheduler'));
  const machine = world.machine('cp-1');
  machine.put(BEGUN);
  machine.remove(manifestPath('kube-apiserver'));
  machine.cut();
  powerUp(world);
  expect(await finish(world)).toEqual([]);
});

it.each(['cp-1/upgrade', 'cp-1/roll-back-etcd'])('goes forward again after %s', async (last) => {
  const world = copyOf(upgraded);
  await applyOn(world, old, through(last));
  expect(await finish(world, newer)).toEqual([]);
});

it.each(['kube-apiserver:v1.37.2', 'kubelet v1.37.2'])(
  'goes back from an upgrade that failed at %s',
  async (broken) => {
    const world = copyOf(deployed);
    world.obstacleTo = (text) => (text.includes(broken) ? 'broken' : undefined);
    await applyOn(world, newer);
    expect(idsOf(await planOn(world, old)).filter((id) => /etcd/.test(id))).toEqual([
      'cp-3/save-etcd',
      'cp-1/roll-back-etcd',
    ]);
    expect(await finish(world)).toEqual([]);
  },
);

it('is not skipped by a later patch release while a control plane has a part of the next minor version', async () => {
  const [failed, halfway] = [copyOf(deployed), copyOf(upgraded)];
  failed.obstacleTo = (text) => (text.includes('kube-apiserver:v1.37.2') ? 'broken' : undefined);
  await applyOn(failed, newer);
  await applyOn(halfway, old, through('cp-1/upgrade'));
  for (const world of [failed, halfway])
    await expect(planOn(world, at('1.36.8'))).rejects.toMatchObject(refusal('Roll back to 1.36.3 first'));
});

it.each([
  ['1.36.1', 0],
  ['1.35.12', 4],
])('goes back to %s with %i drains, and keeps etcd', async (version, drains) => {
  const world = copyOf(deployed);
  const { planned } = await watched(world, at(version));
  expect(idsOf(planned).filter((id) => id.endsWith('/drain'))).toHaveLength(drains);
  expect(await finish(world, at(version))).toEqual([]);
  expect(podVersion(world.machine('cp-1'), 'etcd')).toBe('3.6.8');
});

it.each(['w-1', 'cp-2'])('begins with the broken kubelet of %s, without a drain', async (broken) => {
  const world = copyOf(upgraded);
  const isReady = world.isReady.bind(world);
  world.isReady = (name) => isReady(name) && (name !== broken || world.machine(name).kubeletVersion === 'v1.36.3');
  const { planned } = await watched(world, old);
  expect(idsOf(planned).slice(2, 4)).toEqual([`${broken}/upgrade-kubelet`, 'cluster/upgrade-addons']);
  expect(planned.json.allow).toEqual(['downgrade']);
  expect(await finish(world)).toEqual([]);
});

it('leaves the API servers alone while --until leaves a newer kubelet', async () => {
  const nodes = [...plainEntry.nodes, { ...plainEntry.nodes.at(-1)!, name: 'w-2', address: '10.0.0.22' }];
  const world = copyOf(upgraded, at('1.37.2', { nodes }));
  await applyOn(world, at('1.37.2', { nodes }));
  world.until = 'w-2';
  const ids = idsOf(await planOn(world, at('1.36.3', { nodes })));
  expect(ids.filter((id) => /^w-.*kubelet|upgrade$|roll-back/.test(id))).toEqual(['w-2/upgrade-kubelet']);
});

it('waits for the pods of kube-proxy again if a run has ended while a held worker was down', async () => {
  const world = copyOf(deployed);
  await applyOn(world, holding(newer, 'w-1'));
  world.machine('w-1').cut();
  await applyOn(world, holding(old, 'w-1'), through('cluster/upgrade-addons'));
  const { planned, outcome } = await applyOn(world, holding(old, 'w-1'));
  expect(idsOf(planned).find((id) => /upgrade|roll-back/.test(id))).toBe('cluster/upgrade-addons');
  expect(outcome?.failed).toEqual([]);
});

it('is rejected with a newer kubelet on hold, or with an unreachable node', async () => {
  const world = copyOf(upgraded);
  await expect(planOn(world, holding(old, 'w-1'))).rejects.toMatchObject(refusal('cannot roll back w-1'));
  world.machine('w-1').cut();
  await expect(planOn(world, old)).rejects.toMatchObject(refusal('cannot roll back w-1'));
  world.machine('cp-3').cut();
  await expect(planOn(world, old)).rejects.toMatchObject(refusal('cp-3 could not be seen'));
});

it('is rejected with another setting, or with a raised compatibility version', async () => {
  const [world, entry] = [copyOf(upgraded), { extraArgs: { 'min-compatibility-version': '1.37' } }];
  await expect(planOn(world, at('1.36.3', entry))).rejects.toMatchObject(refusal('also changes'));
  await applyOn(world, at('1.37.2', entry));
  await expect(planOn(world, old)).rejects.toMatchObject(refusal('--min-compatibility-version=1.37'));
});

it.each([
  ['an upgrade', 'cp-1/upgrade-etcd', deployed, newer, []],
  ['an upgrade', 'cp-2/upgrade', deployed, newer, []],
  ['a rollback', 'cp-1/roll-back-kube-scheduler', upgraded, old, ['downgrade']],
  ['a rollback', 'cp-1/roll-back-etcd', upgraded, old, ['downgrade']],
])('continues %s after %s without another flag', async (_what, last, from, loaded, flags) => {
  const world = copyOf(from);
  await applyOn(world, loaded, through(last));
  const purpose = { kind: 'run', consents: { allowed: flags.map((code) => ({ code })) } } as const;
  const context = { fleet: new SimOperator(world).fleet, signal: never(), onProgress: () => undefined, purpose };
  const { plan, snapshot, intends } = await world.clock.drive(planWithArtifacts(loaded, madeFor, context));
  // The rest of a rollback lowers versions on purpose. In an upgrade, nodes that are ahead lower nothing.
  const lowered = loweredVersion(overwrittenFiles(plan, snapshot.hosts)).map(({ consent }) => consent.code);
  expect([lowered, intends, plan.steps.length > 0]).toEqual([flags, flags, true]);
  expect((await planOn(world, loaded)).json.allow).toEqual(flags);
});

it('needs --allow downgrade, and =objects unless it is known to lose nothing', async () => {
  expect((await planOn(copyOf(upgraded), old)).json.allow).toEqual(['downgrade']);
  const [world, older] = [copyOf(deployed), at('1.35.12')];
  const run = (...allowed: readonly Consent[]) => {
    const purpose = { kind: 'run', consents: { allowed } } as const;
    const context = { fleet: new SimOperator(world).fleet, signal: never(), onProgress: () => undefined, purpose };
    return world.clock.drive(planWithArtifacts(older, madeFor, context));
  };
  world.newerObjects = { pods: [{ metadata: { namespace: 'shop', name: 'a' }, spec: {} }] };
  await expect(run()).rejects.toMatchObject({ hint: expect.stringMatching(/--allow downgrade$/) });
  await run({ code: 'downgrade' });
  world.newerObjects = undefined;
  await expect(run({ code: 'downgrade' })).rejects.toMatchObject(refusal('not checked'));
  world.newerObjects = { pods: [{ metadata: { namespace: 'shop', name: 'a' }, spec: { schedulingGroup: {} } }] };
  await expect(run({ code: 'downgrade' })).rejects.toMatchObject(refusal('loses Pod shop/a'));
  await run({ code: 'downgrade', node: 'objects' });
  expect((await planOn(world, older)).json.allow).toEqual(['downgrade=objects']);
  expect(world.said).toContain('the rollback loses Pod shop/a: spec.schedulingGroup');
});
