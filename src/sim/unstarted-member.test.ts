import { setMaxListeners } from 'node:events';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { planWithArtifacts } from './plan-with-artifacts.ts';
import type { Consent } from '../app/consents/consents.ts';
import { clusterStatus } from '../app/inspect/status.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { NODE_LIST, ownEntry } from '../facts/kubelet-addresses.ts';
import type { Cluster } from '../model/cluster.ts';
import { foreignObjects } from '../model/foreign.ts';
import { clusterOf, plainEntry, type NodeEntry } from '../planners/testing/any-cluster.ts';
import { applyOn, loadedOf, madeFor, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { settleWorld } from './sim-controllers.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';
import { goOn } from './testing/go-on.ts';

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const three = clusterOf(plainEntry);
const cp4: NodeEntry = { name: 'cp-4', address: '10.0.0.14', role: 'control-plane', labels: {}, taints: [] };
const withNode = (node: Partial<NodeEntry>): Cluster =>
  clusterOf({ ...plainEntry, nodes: [...plainEntry.nodes, { ...cp4, ...node }] });
let deployed: SimWorld;

beforeAll(async () => {
  deployed = new SimWorld(three, new VirtualClock());
  await applyOn(deployed, loadedOf(three));
});

/** The machine of cp-4 died after `member add`. All new machines of `wanted` are bare. */
function afterDeath(wanted: Cluster, { hasNode = false } = {}): SimWorld {
  const world = copyWorld(deployed, wanted);
  world.deeds.push(...deployed.deeds);
  const cluster = world.cluster!;
  cluster.members = [
    ...cluster.members,
    { id: world.nextId(), name: '', peerURL: 'https://10.0.0.14:2380', clientURL: '', isLearner: true },
  ];
  if (hasNode) cluster.put({ ...cluster.nodes['w-1']!, name: 'cp-4', internalIPs: [cp4.address] });
  // The run had marked it before the join.
  const list = { ...cluster.configMaps[NODE_LIST], [ownEntry('cp-4')]: 'true' };
  cluster.configMaps = { ...cluster.configMaps, ...foreignObjects({ [NODE_LIST]: list }) };
  settleWorld(world);
  return world;
}

describe.each([false, true])('a member that never started (Node object: %s)', (hasNode) => {
  it.each([
    ['the same name and another address', { address: '10.0.0.15' }, ['unstarted-member=10.0.0.14']],
    ['another name and the same address', { name: 'cp-5' }, []],
    ['the same name and address', {}, []],
  ])('leaves etcd before a machine joins with %s', async (_what, node, flags) => {
    const loaded = loadedOf(withNode(node));
    const world = afterDeath(loaded.cluster, { hasNode });
    const { json } = await planOn(world, loaded);
    expect((json.allow ?? []).filter((flag) => flag.startsWith('unstarted'))).toEqual(flags);
    expect(await goOn(world, loaded)).toEqual([]);
    expect(world.cluster?.members.map(({ name }) => name)).toEqual([
      'cp-1',
      'cp-2',
      'cp-3',
      loaded.cluster.nodes.find(({ name }) => /cp-[45]/.test(name))?.name,
    ]);
  });
});

it('status shows a member that never started by its address', async () => {
  const world = afterDeath(three);
  const status = await world.clock.drive(
    clusterStatus({ cluster: three, fleet: new SimOperator(world).fleet, signal: new AbortController().signal }),
  );
  expect(status.etcd.map(({ name, address }) => address ?? name)).toEqual(['cp-1', 'cp-2', 'cp-3', '10.0.0.14']);
});

describe('a member that never started, at an address that is not in the file', () => {
  const wanted = withNode({ address: '10.0.0.15' });
  const planWith = (...allowed: readonly Consent[]) => {
    const world = afterDeath(wanted);
    const { signal } = new AbortController();
    setMaxListeners(0, signal);
    const context = {
      fleet: new SimOperator(world).fleet,
      signal,
      onProgress: () => undefined,
      purpose: { kind: 'run', consents: { allowed } } as const,
    };
    return world.clock.drive(planWithArtifacts(loadedOf(wanted), madeFor, context));
  };

  it('is removed only if the user names the address', async () => {
    const refusal = { code: 'refused', hint: expect.stringContaining('--allow unstarted-member=10.0.0.14') as string };
    await expect(planWith()).rejects.toMatchObject(refusal);
    await expect(
      planWith({ code: 'unstarted-member' }, { code: 'unstarted-member', node: '10.0.0.15' }),
    ).rejects.toMatchObject(refusal);
    const { plan } = await planWith({ code: 'unstarted-member', node: '10.0.0.14' });
    expect(plan.steps.find(({ id }) => id === 'cp-4/join')?.needs.map(({ step }) => step)).toContain(
      'cluster/remove-member-10.0.0.14',
    );
  });

  it('stays while no control plane joins', async () => {
    expect((await planOn(afterDeath(three), loadedOf(three))).plan.steps).toEqual([]);
  });
});
