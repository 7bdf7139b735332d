import { expect, it, vi } from 'vitest';
import { PREVIEW } from '../app/consents/consents.ts';
import { deployOperation, type DeployVerbs } from '../app/deploy/deploy-operation.ts';
import { knownDown, type BeforeRun } from '../app/deploy/known-down.ts';
import { verifyApplied } from '../app/deploy/verify-applied.ts';
import type { LoadedCluster } from '../app/files/cluster-file.ts';
import type { VerifyRequest } from '../app/inspect/verify-request.ts';
import { verifyCluster } from '../app/inspect/verify.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { NODE_SERVICES } from '../facts/node-services.ts';
import type { Host } from '../hosts/host.ts';
import { toHostId } from '../plan/plan.ts';
import { controlPlane } from '../spec/testing/cluster-texts.ts';
import { applyOn, never, planOn } from './deployment.ts';
import { copyWorld } from './grow-world.ts';
import { settleWorld } from './sim-controllers.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';
import { DamagedCluster } from './testing/damaged-cluster.ts';
import { fileWith, holding, workerLine } from './testing/small-file.ts';

vi.setConfig({ testTimeout: 120_000 });

const NODES = [controlPlane(1), controlPlane(2), controlPlane(3), workerLine(1), workerLine(2)];
const same = fileWith('ssh: {}', NODES);
const changed = fileWith('kubelet: { config: { maxPods: 200 } }', NODES);
const held = holding(changed, 'w-1');
const deployed = new SimWorld(same.cluster, new VirtualClock());
await applyOn(deployed, same);

type Mishap = (world: SimWorld) => unknown;
const nothing: Mishap = () => undefined;
const off: Mishap = (world) => world.machine('w-1').cut();
const stopped: Mishap = (world) => world.machine('w-1').stop(NODE_SERVICES.kubelet);
const deleted: Mishap = ({ cluster }) => {
  const { 'w-1': _gone, ...nodes } = cluster!.nodes;
  cluster!.nodes = nodes;
};

function worldAfter(mishap: Mishap): SimWorld {
  const world = copyWorld(deployed, same.cluster);
  mishap(world);
  settleWorld(world);
  return world;
}

it.each<[string, Mishap, LoadedCluster, string?]>([
  ['a healthy worker on hold', nothing, held],
  ['a worker on hold that is off', off, held, 'its machine was unreachable'],
  ['a worker on hold with a stopped kubelet', stopped, held, 'kubelet did not run'],
  ['a worker on hold without a Node', deleted, held, 'it was not in the cluster'],
  ['a worker that is off', off, changed, 'its machine was unreachable'],
  ['a worker whose kubelet the plan starts', stopped, changed],
  ['a control plane that is off', (world) => world.machine('cp-3').cut(), changed],
])('whether the checks leave out %s', async (_, mishap, loaded, why) => {
  const down = knownDown(loaded.cluster, await planOn(worldAfter(mishap), loaded));
  expect([...down].map(([node, words]) => [node, words.split(':')[0]])).toEqual(
    why === undefined ? [] : [['w-1', why]],
  );
});

it('a worker that a rotation goes on without is left out, also if its machine answers', async () => {
  const planned = await planOn(worldAfter(nothing), same);
  if (planned.snapshot.cluster.state === 'known')
    Object.assign(planned.snapshot.cluster.value.nodes['w-1']!, { isReady: false });
  const allowed = ['w-1', 'w-2'].map((node) => ({ code: 'unreachable', node }));
  expect([...knownDown(same.cluster, planned)]).toEqual([]);
  expect([...knownDown(same.cluster, { ...planned, allowed })]).toEqual([['w-1', 'it was not Ready']]);
});

it('a worker that the plan has not inspected is left out only if its kubelet is silent', async () => {
  const { snapshot, ...planned } = await planOn(worldAfter(nothing), same);
  const { [toHostId('w-1')]: _unseen, ...hosts } = snapshot.hosts;
  const downIf = (change: object): readonly string[] => {
    const cluster = structuredClone(snapshot.cluster);
    if (cluster.state === 'known') Object.assign(cluster.value.nodes['w-1']!, change);
    return [...knownDown(same.cluster, { ...planned, snapshot: { hosts, cluster } }).keys()];
  };
  expect([downIf({}), downIf({ isReady: false }), downIf({ isReady: false, isSilent: true })]).toEqual([
    [],
    [],
    ['w-1'],
  ]);
});

/** The checks after a run, without pods. Returns what they say about the workers, and whom they have asked. */
async function checksOf(world: SimWorld, { cluster }: LoadedCluster, planned: BeforeRun) {
  const asked = new Set<string>();
  const watched = (host: Host): Host => ({
    ...host,
    read: (...question) => {
      asked.add(host.target.name);
      return host.read(...question);
    },
  });
  const fleet = new Map([...new SimOperator(world).fleet].map(([name, host]) => [name, watched(host)]));
  const verify = (request: VerifyRequest) => world.clock.drive(verifyCluster({ ...request, withPods: false }));
  let nowMs = 0;
  const clock = { now: () => nowMs, delay: async () => void (nowMs += 60_000) };
  const { report, isPartial } = await verifyApplied({ cluster, fleet, planned, signal: never() }, { verify, clock });
  const about = (name: string) => ({
    isAsked: asked.has(name),
    findings: report.findings.filter(({ node }) => node === name),
    unknown: report.unknown.flatMap(({ node, why }) => (node === name ? why : [])),
  });
  return { isPartial, about };
}

it.each([
  ['node-held', held],
  ['node-left-out', changed],
])('the checks ask nothing of a worker that was off, and say so in %s', async (code, loaded) => {
  const world = worldAfter(off);
  const { about, isPartial } = await checksOf(world, loaded, (await applyOn(world, loaded)).planned);
  expect([isPartial, about('w-2').isAsked]).toEqual([true, true]);
  expect(about('w-1')).toMatchObject({ isAsked: false, findings: [{ code, severity: 'notice' }], unknown: [] });
  expect(about('w-1').findings[0]?.evidence.at(-1)).toContain('the run, its machine was unreachable');
});

it('a worker that goes down after the plan fails the checks, next to one that is left out', async () => {
  const world = worldAfter(off);
  const { planned } = await applyOn(world, held);
  world.machine('w-2').cut();
  settleWorld(world);
  const { findings, unknown } = (await checksOf(world, held, planned)).about('w-2');
  expect(findings).toContainEqual(expect.objectContaining({ code: 'node-not-ready', severity: 'error' }));
  expect(unknown).not.toEqual([]);
});

it('checks follow a run that leaves a worker broken, but none with a fault that they would wait for', async () => {
  const ill = new DamagedCluster((entry) => ({
    ...entry,
    nodes: entry.nodes.map((node) => (node.name === 'w-2' ? { ...node, labels: { a: 'b' } } : node)),
  }));
  ill.fail('w-1', { of: NODE_SERVICES.kubelet, state: 'ending', error: 'panic' });
  const request = { fleet: new Map(), signal: never(), onProgress: () => undefined, purpose: PREVIEW };
  const first = await ill.plan();
  // The plan after a repair that has failed.
  const steps = first.plan.steps.filter(({ id }) => id !== 'w-1/repair');
  const refused = [{ id: 'w-1/repair', hostId: toHostId('w-1'), why: 'its kubelet is crash-looping' }];
  const planned = { ...first, plan: { ...first.plan, steps }, refused };
  const checksWithFaultOn = (node: string): unknown => {
    const json = { ...planned.json, faults: [{ ...planned.json.faults![0]!, node }] };
    return deployOperation(planned.loaded, request, {} as DeployVerbs).verify?.({ ...planned, json });
  };
  expect([checksWithFaultOn('w-1'), checksWithFaultOn('cp-3')]).toEqual([expect.any(Function), undefined]);
});
