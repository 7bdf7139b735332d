import { beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { SILENT } from '../app/consents/consents.ts';
import { planWithArtifacts } from './plan-with-artifacts.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { SWITCH_DUE_ANNOTATION } from '../facts/kube-proxy-state.ts';
import { manifestPath } from '../facts/kubernetes-paths.ts';
import { CONTROL_PLANE_TAINT } from '../facts/schedulable.ts';
import { DraftBoard } from '../planners/board/draft-board.ts';
import { sansOfNodes } from '../planners/changes/sans-of-nodes.ts';
import { calicoAgent } from './sim-agents.ts';
import { modeRisks } from '../planners/settings/kube-proxy-risks.ts';
import { clusterOf, plainEntry, type ClusterEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, madeFor, never, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { judgeWorld } from './judge-world.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';

const DAEMON_SET = 'kube-system/DaemonSet/kube-proxy';
const small: ClusterEntry = {
  ...plainEntry,
  nodes: plainEntry.nodes.filter(({ name }) => ['cp-1', 'w-1'].includes(name)),
};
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

const configOf = ({ cluster }: SimWorld): unknown =>
  parse(cluster?.configMaps['kube-system/kube-proxy']?.['config.conf'] ?? '');

describe('a new cluster', () => {
  it('gets its mode without a drain', async () => {
    const change = { kubeProxyMode: 'nftables', kubeProxy: { nftables: { masqueradeAll: true } } };
    const world = new SimWorld(fileWith(change), new VirtualClock());
    expect((await settle(world, change)).filter((id) => /drain|kube-proxy/.test(id))).toEqual([]);
    expect(configOf(world)).toMatchObject({ mode: 'nftables', nftables: { masqueradeAll: true } });
  });

  it('gets no kube-proxy with the mode none', async () => {
    const world = await created({ plugin: 'none', kubeProxyMode: 'none' });
    expect(world.cluster?.workloads).not.toHaveProperty([DAEMON_SET]);
    expect(
      parse(world.cluster?.configMaps['kube-system/kubeadm-config']?.['ClusterConfiguration'] ?? ''),
    ).toMatchObject({ proxy: { disabled: true } });
  });
});

describe('a running cluster', () => {
  const turnOf = (node: string): readonly string[] =>
    ['drain-for-kube-proxy', 'kube-proxy-pod', 'kube-proxy-rules', 'kube-proxy-done', 'return-after-kube-proxy'].map(
      (step) => `${node}/${step}`,
    );

  it('goes to nftables and back, one drained node after another', async () => {
    const world = running();
    for (const change of [{ kubeProxyMode: 'nftables' }, {}]) {
      expect(await settle(world, change)).toEqual([
        'cp-1/applied',
        'cluster/kube-proxy-mode',
        ...turnOf('cp-1'),
        ...turnOf('w-1'),
        'cluster/end-rollout',
        'cluster/authors',
      ]);
      expect(configOf(world)).toMatchObject({ mode: change.kubeProxyMode ?? 'iptables' });
    }
  });

  it('continues a change at the node where a run has stopped', async () => {
    const world = running();
    await settle(world, { kubeProxyMode: 'nftables' });
    world.cluster!.put({ ...world.cluster!.nodes['w-1']!, annotations: { [SWITCH_DUE_ANNOTATION]: 'nftables' } });
    expect(await settle(world, { kubeProxyMode: 'nftables' })).toEqual([...turnOf('w-1'), 'cluster/end-rollout']);
  });

  it('says what changes for NodePorts', () => {
    expect(modeRisks('iptables', fileWith({ kubeProxyMode: 'nftables' }).wide, [])).toEqual([
      expect.stringContaining('only on the address of each node'),
      expect.stringContaining('127.0.0.1'),
      expect.stringContaining('firewall'),
    ]);
  });

  it.each([
    ['nftables', 1],
    ['iptables', 0],
  ] as const)('warns of the data plane of an adopted Calico in a change to %s', (kubeProxyMode, warnings) => {
    const risks = modeRisks('ipvs', fileWith({ plugin: 'none', kubeProxyMode }).wide, [calicoAgent()]);
    expect(risks.filter((risk) => risk.includes('Calico'))).toHaveLength(warnings);
  });

  it('warns that the end of ipvs deletes the virtual servers of other software', () => {
    for (const change of [{ kubeProxyMode: 'nftables' }, { plugin: 'none', kubeProxyMode: 'none' }] as const)
      expect(modeRisks('ipvs', fileWith(change).wide, [])).toContainEqual(
        expect.stringContaining('all virtual servers'),
      );
  });

  it('gets ipvs, unless its image lacks ipset', async () => {
    const [world, loaded] = [running(), loadedOf(fileWith({ kubeProxyMode: 'ipvs' }))];
    const { release, artifacts } = madeFor(loaded.cluster.wide.kubernetesVersion);
    const old = () => ({ release: { ...release, imageSet: 'assembled-2' as const }, artifacts });
    const context = {
      fleet: new SimOperator(world).fleet,
      signal: never(),
      onProgress: () => undefined,
      purpose: SILENT,
    };
    await expect(world.clock.drive(planWithArtifacts(loaded, old, context))).rejects.toMatchObject({
      details: expect.arrayContaining([expect.stringContaining('ipset')]),
    });
    expect(await settle(world, { kubeProxyMode: 'ipvs' })).toEqual(expect.arrayContaining([...turnOf('w-1')]));
  });

  it('loses kube-proxy without a drain, and gets it back', async () => {
    const world = await created({ plugin: 'none' });
    const steps = await settle(world, { plugin: 'none', kubeProxyMode: 'none' });
    expect(steps.filter((id) => id.startsWith('w-1/'))).toEqual(['w-1/kube-proxy-rules', 'w-1/kube-proxy-done']);
    expect(world.cluster?.workloads).not.toHaveProperty([DAEMON_SET]);
    expect(await settle(world, { plugin: 'none' })).not.toContain('cluster/kube-proxy');
    expect(await settle(world, { plugin: 'none', kubeProxyMode: 'iptables' })).toContain('cluster/kube-proxy');
    expect(world.cluster?.workloads).toHaveProperty([DAEMON_SET]);
  });
});

describe('applications on control planes', () => {
  const isTainted = (world: SimWorld): boolean =>
    world.cluster!.nodes['cp-1']!.taints.some(({ key }) => key === CONTROL_PLANE_TAINT);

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
  const manifests = (): string =>
    (['kube-scheduler', 'kube-controller-manager', 'etcd'] as const)
      .map((name) => world.machine('cp-1').text(manifestPath(name)))
      .join('');
  await settle(world, { exposeMetrics: true });
  expect(manifests().match(/--[a-z-]+=\S*0\.0\.0\.0(:\d+)?/g)).toEqual([
    '--bind-address=0.0.0.0',
    '--bind-address=0.0.0.0',
    '--listen-metrics-urls=http://0.0.0.0:2381',
  ]);
  expect(configOf(world)).toMatchObject({ metricsBindAddress: '0.0.0.0:10249' });
  await settle(world, {});
  expect(manifests()).not.toContain('0.0.0.0');
  expect(configOf(world)).not.toHaveProperty('metricsBindAddress');
});

it('keeps a control plane among the certificate names out of shared state', () => {
  expect(fileWith({ certSANs: ['cp-1', '10.0.0.11', 'k8s.example.com'] }).wide.certSANs).toEqual(['k8s.example.com']);
});

it('rejects a certificate name that a control plane leaves behind', async () => {
  const nodes = small.nodes.map((node) => (node.name === 'cp-1' ? { ...node, name: 'cp-9' } : node));
  const cluster = fileWith({ nodes, certSANs: ['cp-1'] });
  const board = new DraftBoard((await planOn(running(), loadedOf(fileWith({})))).snapshot);
  expect(sansOfNodes(cluster.wide, board)).toMatchObject([
    { why: expect.stringContaining('cp-1 belongs to a control plane that leaves') },
  ]);
});

it('accepts wildcards in shared settings', () => {
  const { wide } = fileWith({
    scheduler: { extraArgs: { 'bind-address': '::' } },
    kubeProxy: { metricsBindAddress: '0.0.0.0:10249', nodePortAddresses: ['10.0.0.0/24'] },
  });
  expect(wide.args.scheduler).toEqual([{ name: 'bind-address', value: '::' }]);
  expect(wide.kubeProxyConfig.entries.map(([field]) => field)).toEqual(['metricsBindAddress', 'nodePortAddresses']);
});
