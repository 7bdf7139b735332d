import { describe, expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import type { LoadedCluster } from '../app/files/cluster-file.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { KUBELET_CONFIG } from '../facts/kubernetes-paths.ts';
import { DNS_CACHE_WORKLOAD } from '../model/dns-cache.ts';
import { backupOf } from '../operations/backup/testing/backup-of.ts';
import { restoreOn } from '../operations/backup/testing/simulated-commands.ts';
import { controlPlane } from '../spec/testing/cluster-texts.ts';
import { applyOn, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { DNS_CACHE_AGENT } from './sim-agents.ts';
import { SimWorld } from './sim-world.ts';
import { fileWith, holding, workerLine } from './testing/small-file.ts';

vi.setConfig({ testTimeout: 240_000 });

const [SERVICE, CACHED] = [['10.96.0.10'], ['169.254.20.10', '10.96.0.10']];
const [TWO, THREE] = [1, 2].map((workers) => [controlPlane(1), workerLine(1), workerLine(2)].slice(0, workers + 1));
const file = (dns: string, nodes = TWO, version?: string): LoadedCluster => fileWith(`dns: { ${dns} }`, nodes, version);
const [on, off] = [file('cache: true'), file('')];

/** Returns the ids of the steps. A second run has nothing to do. */
async function apply(world: SimWorld, loaded: LoadedCluster): Promise<readonly string[]> {
  const { outcome, planned } = await applyOn(world, loaded);
  expect([...planned.refused, ...outcome!.failed, ...world.violations]).toEqual([]);
  world.said.length = 0;
  expect((await planOn(world, loaded)).plan.steps).toEqual([]);
  return planned.plan.steps.map(({ id }) => id);
}

async function created(loaded: LoadedCluster): Promise<() => SimWorld> {
  const world = new SimWorld(loaded.cluster, new VirtualClock());
  await apply(world, loaded);
  return () => copyWorld(world, file('', THREE).cluster);
}

const [plain, cached] = [await created(off), await created(on)];

const serversOn = (world: SimWorld, name: string): unknown =>
  (parse(world.machine(name).text(KUBELET_CONFIG)) as { clusterDNS: unknown }).clusterDNS;
const serversOf = (world: SimWorld): unknown => ['cp-1', 'w-1'].map((name) => serversOn(world, name));
const hasCache = (world: SimWorld): boolean => DNS_CACHE_WORKLOAD in world.cluster!.workloads;
const said = (world: SimWorld): string => world.said.join('\n');

function useCache(world: SimWorld, ...pods: readonly string[]): void {
  const { dnsCacheUsers: _before, ...facts } = world.machine('w-1').facts;
  world.machine('w-1').facts = { ...facts, ...(pods.length > 0 && { dnsCacheUsers: pods }) };
}

/** Kills a run after each record of its journal, checks the world, and runs it again. */
async function interrupt(start: () => SimWorld, loaded: LoadedCluster, end: (world: SimWorld) => void): Promise<void> {
  const { records } = await applyOn(start(), loaded);
  for (const [index, { type }] of records.entries()) {
    if (type !== 'step.finished') continue;
    const world = start();
    await applyOn(world, loaded, {
      onRecord: (attempt) => void (attempt.records.length === index + 1 && attempt.operator.kill()),
    });
    expect(hasCache(world) || !JSON.stringify(serversOf(world)).includes(CACHED[0]!)).toBe(true);
    await apply(world, loaded);
    end(world);
  }
}

describe('switched on', () => {
  it('is in a new cluster, on a node that joins later, and after a restore', async () => {
    const [world, grown] = [cached(), file('cache: true', THREE)];
    const { plan } = await planOn(world, grown);
    expect(plan.steps.flatMap(({ actions }) => actions).map(({ action }) => action)).toContainEqual(
      expect.objectContaining({ node: 'w-2', workloads: expect.arrayContaining([DNS_CACHE_WORKLOAD]) as unknown }),
    );
    await apply(world, grown);
    expect(serversOn(world, 'w-2')).toEqual(CACHED);

    const backup = backupOf(world, grown);
    world.backup = world.cluster?.copy();
    for (const machine of world.machines.values()) machine.reinstall();
    world.cluster = undefined;
    expect((await restoreOn(backup)(world, grown)).outcome).toMatchObject({ exitCode: 0 });
    expect([hasCache(world), serversOf(world)]).toEqual([true, [CACHED, CACHED]]);
  });

  it('reaches the kubelets of a running cluster, also after an interruption', () =>
    interrupt(plain, on, (world) => expect(serversOf(world)).toEqual([CACHED, CACHED])));

  it.each([undefined, '1.36.77'])('reaches no kubelet if it does not answer, with the version %s', async (version) => {
    const world = (await created(file('provider: none')))();
    const { outcome } = await applyOn(world, file('provider: none, cache: true', TWO, version));
    expect(JSON.stringify(outcome?.failed)).toContain('/dns-cache');
    expect(serversOf(world)).toEqual([SERVICE, SERVICE]);
    expect(world.cluster?.configMaps['kube-system/kubelet-config']?.['kubelet']).not.toContain(CACHED[0]);
    await apply(world, file('provider: none'));
    expect(hasCache(world)).toBe(false);
  });

  it('leaves a worker on hold as it is, and checks it when the hold ends', async () => {
    const world = plain();
    await apply(world, holding(on, 'w-1'));
    expect(serversOf(world)).toEqual([CACHED, SERVICE]);
    expect((await apply(world, on)).slice(0, 2)).toEqual(['w-1/dns-cache', 'w-1/kubelet']);
  });

  it('does not wait for the cache of a worker whose kubelet is stopped', async () => {
    const world = plain();
    world.machine('w-1').stop('kubelet.service');
    await apply(world, on);
    expect(serversOf(world)).toEqual([CACHED, CACHED]);
  });

  it.each([plain, cached])("is rejected next to the user's cache, which stays without the key", async (start) => {
    const world = start();
    const theirs = { annotations: {}, desired: 2, ready: 2, isRolledOut: true, podNodes: [], agent: DNS_CACHE_AGENT };
    world.cluster!.workloads = { ...world.cluster!.workloads, 'kube-system/DaemonSet/nodelocaldns': theirs };
    await expect(planOn(world, on)).rejects.toMatchObject({
      details: [expect.stringMatching(/spec.dns.cache.*kube-system\/DaemonSet\/nodelocaldns/)],
    });
    expect((await apply(world, off)).length > 0).toBe(start === cached);
    expect(world.cluster!.workloads).toHaveProperty(['kube-system/DaemonSet/nodelocaldns']);
  });
});

describe('switched off', () => {
  it('is removed in the same run if no pod uses it, also after an interruption', () =>
    interrupt(cached, off, (world) =>
      expect([hasCache(world), serversOf(world)]).toEqual([false, [SERVICE, SERVICE]]),
    ));

  it('stays until the last pod with its address has ended', async () => {
    const world = cached();
    useCache(world, 'shop/web-1');
    await apply(world, off);
    expect([hasCache(world), serversOf(world)]).toEqual([true, [SERVICE, SERVICE]]);
    expect(said(world)).toContain('stays for the pods that have its address: shop/web-1.');
    useCache(world);
    expect(await apply(world, off)).toEqual(['cp-1/dns-cache', 'w-1/dns-cache', 'cluster/dns-cache']);
    expect(hasCache(world)).toBe(false);
  });

  it('stays for a pod that starts after the plan', async () => {
    const world = cached();
    const { outcome } = await applyOn(world, off, { onRecord: () => useCache(world, 'shop/late') });
    expect(JSON.stringify(outcome?.failed)).toContain('w-1/dns-cache');
    expect(hasCache(world)).toBe(true);
  });

  it('stays for a worker on hold, for one that is down, and for clusterDNS', async () => {
    const world = cached();
    await apply(world, file('clusterDNS: [169.254.20.10]'));
    expect(said(world)).toContain('stays while spec.dns.clusterDNS has its address');
    await apply(world, holding(off, 'w-1'));
    expect(said(world)).toContain('stays until a run includes w-1');
    world.machine('w-1').isUp = false;
    await applyOn(world, off);
    expect(hasCache(world)).toBe(true);
  });
});
