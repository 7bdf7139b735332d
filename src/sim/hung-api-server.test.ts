import { expect, it, vi } from 'vitest';
import { PREVIEW } from '../app/consents/consents.ts';
import { guardPlan } from '../app/flow/guard-plan.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { CLUSTER_CA } from '../facts/kubernetes-paths.ts';
import { nodeJson, podJson } from '../facts/workloads/testing/api-objects.ts';
import { clusterHost } from '../app/fleet/api-servers.ts';
import { readLists } from '../app/look/read-lists.ts';
import { observeFleet } from '../app/look/observe-fleet.ts';
import { WORKLOAD_LISTS } from '../facts/workloads/parse-workloads.ts';
import { planNodeReboots } from '../operations/reboot/run/plan-maintenance.ts';
import { toHostId } from '../plan/plan.ts';
import { controlPlane } from '../spec/testing/cluster-texts.ts';
import { applyOn, never, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { pkiText } from './pki-texts.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';
import { fileWith, workerLine } from './testing/small-file.ts';

vi.setConfig({ testTimeout: 120_000 });

const fileOf = (spec: string) => fileWith(spec, [controlPlane(1), controlPlane(2), controlPlane(3), workerLine(1)]);
const file = fileOf('podSecurity: privileged');
const deployed = new SimWorld(file.cluster, new VirtualClock());
await applyOn(deployed, file);

/** These API servers answer a look, and then hang. `asked` has each other pair of a node and a topic. */
function hanging(...names: readonly string[]): { world: SimWorld; asked: Set<string> } {
  const [world, asked] = [copyWorld(deployed, file.cluster), new Set<string>()];
  const nodes = world.machines
    .keys()
    .toArray()
    .map((name) => nodeJson(name));
  world.workloads = { nodes, pods: [podJson('web-1', 'w-1')] };
  world.disguise = (host) => ({
    ...host,
    api: async (call, options) => {
      const [{ name }, topic] = [host.target, options.topic?.id];
      if (topic === 'cluster') return await host.api!(call, options);
      if (call.path !== '/readyz') asked.add(`${name} ${topic}`);
      return names.includes(name) ? { status: 0, failure: 'late', text: 'late' } : await host.api!(call, options);
    },
  });
  return { world, asked };
}

const contextIn = (world: SimWorld) => ({
  ...{ fleet: new SimOperator(world).fleet, signal: never(), purpose: PREVIEW },
  onProgress: () => undefined,
});

it('a reboot gets its lists and its dry runs from another control plane, and waits only once', async () => {
  const { world, asked } = hanging('cp-1', 'cp-2');
  world.admission = () => 'admission webhook "guard.example.com" denied the request: frozen';
  const choice = { names: ['w-1'], pools: [], isAll: false };
  const context = { ...contextIn(world), choice, reboots: 'always', updates: false, deadlineMs: 1 } as const;
  const guarded = planNodeReboots(file, context).then((planned) => guardPlan(planned, context));
  await expect(world.clock.drive(guarded)).rejects.toThrow('the cluster rejects changes');
  expect([...asked]).toEqual(['cp-1 lists', 'cp-3 lists', 'cp-3 write-trials']);
});

it('a plan tries a Pod Security level on another control plane', async () => {
  const { world, asked } = hanging('cp-1', 'cp-3');
  await planOn(world, fileOf('podSecurity: baseline'));
  expect([asked.has('cp-2 pod-security'), world.said.filter((line) => line.includes('not checked'))]).toEqual([
    true,
    [],
  ]);
});

it('a control plane with another CA is never a spare', async () => {
  const { world, asked } = hanging('cp-1');
  world.machine('cp-2').write(CLUSTER_CA, pkiText('ca.crt', world.nextId()));
  const { fleet, signal } = contextIn(world);
  const controlPlanes = ['cp-1', 'cp-2', 'cp-3'].map(toHostId);
  const snapshot = await world.clock.drive(observeFleet(fleet, [], { controlPlanes, signal }));
  await world.clock.drive(readLists(clusterHost(fleet, snapshot)!, WORKLOAD_LISTS, signal));
  expect([snapshot.spares, [...asked]]).toEqual([['cp-3'], ['cp-1 lists', 'cp-3 lists']]);
});
