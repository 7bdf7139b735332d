import { parse } from 'yaml';
import { beforeAll, describe, expect, it } from 'vitest';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { manifestPath } from '../facts/kubernetes-paths.ts';
import { CONTROL_PLANE_TAINT } from '../facts/schedulable.ts';
import type { ClusterEntry } from '../planners/testing/any-cluster.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { judgeWorld } from './judge-world.ts';
import { SimWorld } from './sim-world.ts';

const DAEMON_SET = 'kube-system/DaemonSet/kube-proxy';
const small: ClusterEntry = { ...plainEntry, nodes: plainEntry.nodes.filter(({ name }) => ['cp-1', 'w-1'].includes(name)) };
const fileWith = (change: Partial<ClusterEntry>) => clusterOf({ ...small, ...change });

/** Applies the file, and expects that a second run has nothing to do. Returns the steps of the first. */
async function settle(world: SimWorld, change: Partial<ClusterEntry>): Promise<readonly string[]> {
  const cluster = fileWith(change);
  const { planned, outcome } = await applyOn(world, loadedOf(cluster));
  expect(outcome?.failed ?? []).toEqual([]);
  expect((await planOn(world, loadedOf(cluster))).plan.steps.map(({ id }) => id)).toEqual([]);
  expect(await judgeWorld(world, cluster)).toEqual([]);
  return planned.plan.steps.map(({ id }) => id);
}

async function created(change: Partial<ClusterEntry>): Promise<SimWorld> {
  const world = new SimWorld(fileWith(change), new VirtualClock());
  await settle(world, change);
  return world;
}

let plain: SimWorld;
beforeAll(async () => void (plain = await created({})), 60_000);

function running(): SimWorld {
  const world = copyWorld(plain, fileWith({}));
  world.deeds.push(...plain.deeds);
  return world;
}

const configOf = ({ cluster }: SimWorld): unknown => parse(cluster?.configMaps['kube-system/kube-proxy']?.['config.conf'] ?? '');

describe('a new cluster', () => {
  it('gets its mode without a drain', async () => {
    const change = { kubeProxyMode: 'ipvs', kubeProxy: { ipvs: { strictARP: true } } };
    const world = new SimWorld(fileWith(change), new VirtualClock());
    expect((await settle(world, change)).filter((id) => /drain|kube-proxy/.test(id))).toEqual([]);
    expect(configOf(world)).toMatchObject({ mode: 'ipvs', ipvs: { strictARP: true } });
  });

  it('gets no kube-proxy with the mode none', async () => {
    const world = await created({ plugin: 'none', kubeProxyMode: 'none' });
    expect(world.cluster?.workloads).not.toHaveProperty([DAEMON_SET]);
    expect(parse(world.cluster?.configMaps['kube-system/kubeadm-config']?.['ClusterConfiguration'] ?? '')).toMatchObject({ proxy: { disabled: true } });
  });
});

describe('applications on control planes', () => {
  const isTainted = (world: SimWorld): boolean => world.cluster!.nodes['cp-1']!.taints.some(({ key }) => key === CONTROL_PLANE_TAINT);

  it('are allowed from the start, and no longer after the key has gone', async () => {
    const world = await created({ schedulable: true });
    expect(isTainted(world)).toBe(false);
    expect(await settle(world, {})).toEqual(['cp-1/schedulable']);
    expect(isTainted(world)).toBe(true);
  });

  it('stay allowed if the user has removed the taint', async () => {
    const world = running();
    world.cluster!.put({ ...world.cluster!.nodes['cp-1']!, taints: [] });
    expect(await settle(world, {})).toEqual([]);
  });
});

it('exposes metrics, and closes them again', async () => {
  const world = running();
  const manifests = (): string => (['kube-scheduler', 'kube-controller-manager', 'etcd'] as const).map((name) => world.machine('cp-1').text(manifestPath(name))).join('');
  await settle(world, { exposeMetrics: true });
  expect(manifests().match(/--[a-z-]+=\S*0\.0\.0\.0(:\d+)?/g)).toEqual(['--bind-address=0.0.0.0', '--bind-address=0.0.0.0', '--listen-metrics-urls=http://0.0.0.0:2381']);
  expect(configOf(world)).toMatchObject({ metricsBindAddress: '0.0.0.0:10249' });
  await settle(world, {});
  expect(manifests()).not.toContain('0.0.0.0');
  expect(configOf(world)).not.toHaveProperty('metricsBindAddress');
});

it('keeps a control plane among the certificate names out of shared state', () => {
  expect(fileWith({ certSANs: ['cp-1', '10.0.0.11', 'k8s.example.com'] }).wide.certSANs).toEqual(['k8s.example.com']);
});

it('accepts wildcards in shared settings', () => {
  const { wide } = fileWith({ scheduler: { extraArgs: { 'bind-address': '::' } }, kubeProxy: { metricsBindAddress: '0.0.0.0:10249', nodePortAddresses: ['10.0.0.0/24'] } });
  expect(wide.args.scheduler).toEqual([{ name: 'bind-address', value: '::' }]);
  expect(wide.kubeProxyConfig.entries.map(([field]) => field)).toEqual(['metricsBindAddress', 'nodePortAddresses']);
});
