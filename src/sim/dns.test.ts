import { describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { minors } from '../catalogue/catalogue.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { KUBELET_CONFIG } from '../facts/kubernetes-paths.ts';
import type { Cluster } from '../model/cluster.ts';
import { foreignObjects } from '../model/foreign.ts';
import { loadCluster } from '../spec/load-cluster.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { SimWorld } from './sim-world.ts';

const COREDNS = 'kube-system/Deployment/coredns';

function clusterWith(dns: object, version = '1.36.3'): Cluster {
  const spec = { kubernetes: { version }, dns, nodes: [{ name: 'cp-1', address: '10.0.0.11', role: 'control-plane' }] };
  const loaded = loadCluster(
    stringify({ apiVersion: 'kubewright.dev/v1alpha1', kind: 'Cluster', metadata: { name: 'demo' }, spec }),
    'cluster.yaml',
    {
      minors,
      home: '/home/ops',
    },
  );
  if (!loaded.ok) throw new Error(loaded.problems.map(({ message }) => message).join('\n'));
  return loaded.cluster;
}

const stepsFor = async (world: SimWorld, cluster: Cluster) => (await planOn(world, loadedOf(cluster))).plan.steps;

/** Applies the file, and expects that nothing is left to do. */
async function apply(world: SimWorld, cluster: Cluster): Promise<readonly string[]> {
  const { planned, outcome } = await applyOn(world, loadedOf(cluster));
  expect(outcome?.failed).toEqual([]);
  expect(await stepsFor(world, cluster)).toEqual([]);
  return planned.plan.steps.map(({ why }) => why);
}

async function created(dns: object): Promise<SimWorld> {
  const world = new SimWorld(clusterWith(dns), new VirtualClock());
  await apply(world, clusterWith(dns));
  return world;
}

const corefileOf = (world: SimWorld): string => world.cluster!.configMaps['kube-system/coredns']!['Corefile']!;
const kubeletOf = (world: SimWorld): unknown => parse([...world.machines.values()][0]!.text(KUBELET_CONFIG));

describe('spec.dns', () => {
  it('gives a new cluster its domain, address and Corefile, and rejects another domain or address later', async () => {
    const dns = {
      domain: 'corp.local',
      address: '10.96.0.3',
      upstreams: ['192.0.2.1'],
      extraPlugins: 'template ANY ANY x.example {\n answer "{{ .Name }}"\n}',
    };
    const world = await created(dns);
    expect(world.cluster?.dnsAddress).toBe('10.96.0.3');
    expect(kubeletOf(world)).toMatchObject({ clusterDNS: ['10.96.0.3'], clusterDomain: 'corp.local' });
    expect(corefileOf(world)).toMatch(/kubernetes corp.local [^]*forward . 192.0.2.1 \{[^]*\{\{ .Name \}\}/);
    await expect(
      stepsFor(world, clusterWith({ ...dns, domain: 'other.local', address: '10.96.0.4' })),
    ).rejects.toMatchObject({
      details: [expect.stringContaining('spec.dns.domain'), expect.stringContaining('spec.dns.address')],
    });
  });

  it('changes and removes settings on a running cluster, and keeps what a person wrote into the Corefile', async () => {
    const world = await created({});
    const edited = corefileOf(world).replace('    loop\n', '    loop\n    log\n');
    world.cluster!.configMaps = {
      ...world.cluster!.configMaps,
      ...foreignObjects({ 'kube-system/coredns': { Corefile: edited } }),
    };
    expect(
      await apply(world, clusterWith({ replicas: 3, stubDomains: { 'corp.example': ['192.0.2.53'] } })),
    ).toContainEqual(expect.stringMatching(/replicas from 1 to 3, the Corefile/));
    expect(corefileOf(world)).toMatch(/ {4}log\n[^]*corp.example:53/);
    expect(await apply(world, clusterWith({}))).toContainEqual(
      expect.stringMatching(/replicas from 3 to 2, the Corefile/),
    );
    expect(corefileOf(world)).toBe(edited);
  });

  it('neither creates nor upgrades a DNS that the user runs', async () => {
    const dns = { provider: 'none', clusterDNS: ['169.254.25.10'] };
    const world = await created(dns);
    expect(world.cluster?.workloads[COREDNS]).toBeUndefined();
    expect(kubeletOf(world)).toMatchObject({ clusterDNS: ['169.254.25.10'] });
    world.cluster!.workloads = {
      ...world.cluster!.workloads,
      [COREDNS]: { annotations: {}, desired: 1, ready: 1, isRolledOut: true, podNodes: [], images: ['coredns:mine'] },
    };
    await apply(world, clusterWith(dns, '1.36.77'));
    expect(world.cluster?.workloads[COREDNS]).toMatchObject({ annotations: {}, images: ['coredns:mine'] });
  });
});
