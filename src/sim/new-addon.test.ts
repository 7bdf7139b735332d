import { expect, it, onTestFinished } from 'vitest';
import { observeFleet } from '../app/look/observe-fleet.ts';
import { partListsOf } from '../app/look/part-lists-of.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { controlPlaneIds } from '../facts/decisions/control-plane-authorities.ts';
import { clusterReads } from '../facts/observe/cluster-script.ts';
import type { Cluster } from '../model/cluster.ts';
import { portsBetween } from '../model/node-ports.ts';
import { sharedDocument } from '../model/scope.ts';
import { builtInAddons } from '../parts/addons/built-in-addons.ts';
import { watchedObjects } from '../parts/lists-of.ts';
import { objectRefs } from '../parts/object-refs.ts';
import type { BuiltInAddon } from '../parts/part.ts';
import { clusterOf, plainEntry } from '../planners/testing/any-cluster.ts';
import { healthyInput } from '../rules/testing/healthy-snapshot.ts';
import { addonDown } from '../rules/addons/addons.ts';
import { applyOn, loadedOf, planOn } from './deployment.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';

const WORKLOAD = 'greetings/DaemonSet/greeter';

/** All that the folder of a new add-on contains. */
const greeter: BuiltInAddon = {
  name: 'greeter',
  owner: 'kubewright',
  title: 'the greeter',
  key: 'greeter',
  steps: { install: 'install the greeter', remove: 'remove the greeter' },
  ports: [{ port: 7946, protocol: 'udp', owner: 'the greeter', on: 'all', from: 'all' }],
  objects: [
    { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', name: 'cards' },
    ...objectRefs('greetings', [['DaemonSet', 'greeter']]),
  ],
  workloads: [{ name: WORKLOAD, check: 'runs' }],
  documents: () => [
    sharedDocument({
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: { name: 'cards' },
      provisioner: 'example.com/cards',
    }),
    sharedDocument({ apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: { name: 'greeter', namespace: 'greetings' } }),
  ],
};

const plain = clusterOf(plainEntry);
/** The cluster of a file with the add-on's key in the schema. */
const withGreeter = (isEnabled: boolean): Cluster => ({
  ...plain,
  wide: { ...plain.wide, addons: { ...plain.wide.addons, greeter: isEnabled } },
});

async function actionsOf(world: SimWorld, cluster: Cluster): Promise<readonly string[]> {
  const { planned, outcome } = await applyOn(world, loadedOf(cluster));
  expect(outcome?.failed).toEqual([]);
  expect((await planOn(world, loadedOf(cluster))).plan.steps).toEqual([]);
  return planned.json.steps.flatMap(({ id, actions }) => actions.map(({ title }) => `${id}: ${title}`));
}

async function findingsOf(world: SimWorld, cluster: Cluster): Promise<readonly string[]> {
  const look = { signal: new AbortController().signal, controlPlanes: controlPlaneIds(cluster.nodes) };
  const snapshot = await world.clock.drive(observeFleet(new SimOperator(world).fleet, [], look));
  return addonDown
    .check({ ...healthyInput, snapshot, parts: partListsOf(cluster, snapshot) })
    .findings.flatMap(({ evidence }) => evidence);
}

it('an add-on with a line in the list is planned, observed, awaited, verified and removed', async () => {
  const list = builtInAddons as BuiltInAddon[];
  list.push(greeter);
  onTestFinished(() => void list.pop());
  const [on, off] = [withGreeter(true), withGreeter(false)];
  const world = new SimWorld(plain, new VirtualClock());
  await actionsOf(world, off);
  expect([await findingsOf(world, off), await findingsOf(world, on)]).toEqual([[], [`${WORKLOAD} is absent`]]);
  expect(portsBetween('worker', 'worker', partListsOf(on)).map(({ port }) => port)).toContain(7946);

  expect(await actionsOf(world, on)).toEqual([
    'cluster/greeter: apply the greeter',
    `cluster/ready: wait until ${WORKLOAD} is rolled out`,
  ]);
  expect(await findingsOf(world, on)).toEqual([]);

  const reads = JSON.stringify(clusterReads(watchedObjects()));
  for (const path of ['/apis/storage.k8s.io/v1/storageclasses/cards', '/apis/apps/v1/daemonsets'])
    expect(reads).toContain(path);
  world.cluster!.objects = { ...world.cluster!.objects, 'storageclass/cards': null };
  expect(await actionsOf(world, on)).toContain(
    'cluster/greeter: apply the greeter, because storageclass/cards was changed',
  );

  const { plan } = await planOn(world, loadedOf(off));
  expect(plan.steps.flatMap(({ actions }) => actions)).toMatchObject([
    { action: { kind: 'objects-absent', workload: WORKLOAD, others: [{ kind: 'StorageClass', name: 'cards' }] } },
  ]);
  await actionsOf(world, off);
  expect(world.cluster!.workloads).not.toHaveProperty([WORKLOAD]);
});
