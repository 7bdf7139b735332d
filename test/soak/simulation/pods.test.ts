// The simulation's model of pods against a real API server, controller manager and scheduler. kwok stands in for the
// kubelets, so their admission and preemption are not compared. No lab is needed.
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import type { ReplicaSet } from 'kubernetes-types/apps/v1.d.ts';
import type { Node, Pod as RealPod } from 'kubernetes-types/core/v1.d.ts';
import type { PodDisruptionBudget } from 'kubernetes-types/policy/v1.d.ts';
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  budgetJson,
  HOSTNAME,
  namespaceJson,
  replicaSetJson,
  serviceJson,
  templateOf,
  webhookJson,
} from '../../../src/sim/pods/api-objects.ts';
import { disruptionsAllowed, evicting, whyNotCreated, whyNotEvicted } from '../../../src/sim/pods/api-server.ts';
import {
  CONTROL_PLANE_TAINT,
  NO_PODS,
  podsOf,
  withApps,
  withLevel,
  type App,
  type PodNode,
  type PodState,
} from '../../../src/sim/pods/pod-state.ts';
import { settlePods, type Surroundings } from '../../../src/sim/pods/settle-pods.ts';
import { RealPods } from '../../lab-support/scale/real-pods.ts';

const APPS = {
  guard: { namespace: 'policy', replicas: 1, memoryMiB: 100, nodes: ['w-1'], webhook: { exempts: ['policy'] } },
  cart: { namespace: 'shop', replicas: 3, memoryMiB: 400, minAvailable: 2 },
  legacy: { namespace: 'shop', replicas: 2, memoryMiB: 100, isPrivileged: true },
  // Only one of its pods fits.
  db: { namespace: 'data', replicas: 2, memoryMiB: 600, minAvailable: 1, nodes: ['cp-1'] },
  batch: { namespace: 'data', replicas: 3, memoryMiB: 500, minAvailable: 1 },
} satisfies Record<string, Omit<App, 'name'>>;
type Name = keyof typeof APPS;
const NAMES = Object.keys(APPS) as Name[];
const NODES = ['cp-1', 'w-1', 'w-2', 'w-3'];

type Step =
  | { readonly is: 'install' | 'evict'; readonly app: Name; readonly pod?: number }
  | { readonly is: 'cordon' | 'uncordon'; readonly node: string }
  | { readonly is: 'baseline' | 'privileged' };

/** It reaches each outcome, wherever the scheduler puts the pods. */
const OPENING: readonly Step[] = [
  ...NAMES.map((app) => ({ is: 'install', app }) as const),
  { is: 'evict', app: 'db' },
  { is: 'baseline' },
  { is: 'evict', app: 'legacy' },
  { is: 'cordon', node: 'w-1' },
  { is: 'evict', app: 'guard' },
  { is: 'evict', app: 'cart' },
  { is: 'evict', app: 'cart' },
  { is: 'uncordon', node: 'w-1' },
  { is: 'privileged' },
];
const anyEviction = fc.record({ is: fc.constant('evict'), app: fc.constantFrom(...NAMES), pod: fc.nat({ max: 5 }) });
const anyStep = fc.oneof(
  { weight: 5, arbitrary: anyEviction },
  { weight: 3, arbitrary: fc.record({ is: fc.constantFrom('cordon', 'uncordon'), node: fc.constantFrom(...NODES) }) },
  { weight: 1, arbitrary: fc.record({ is: fc.constantFrom('baseline', 'privileged') }) },
) as fc.Arbitrary<Step>;
const seed = Number(process.env['KUBEWRIGHT_TEST_SEED'] ?? 1);
const steps = [...OPENING, ...(await fc.sample(anyStep, { seed, numRuns: 60 }))];

const real = new RealPods();
let caBundle: string;
let model = NO_PODS;
let nodes: readonly PodNode[] = NODES.map((name) => ({
  ...{ name, isReady: true, isCordoned: false, taints: name === 'cp-1' ? [CONTROL_PLANE_TAINT] : [] },
  ...{ allocatableMiB: 1000, staticMiB: 0, unsafeSysctls: [] },
}));
const reached = new Set<string | undefined>();

const within = (api: string, { namespace }: App, rest: string): string => `${api}/namespaces/${namespace}/${rest}`;

beforeAll(async () => {
  caBundle = await real.start('guard.policy.svc', new AbortController().signal);
  for (const name of new Set(Object.values(APPS).map(({ namespace }) => namespace)))
    await real.write('POST', '/api/v1/namespaces', namespaceJson(model, name));
  for (const { name, taints, allocatableMiB } of nodes) {
    const room = { cpu: '2', memory: `${allocatableMiB}Mi`, pods: '110' };
    await real.write('POST', '/api/v1/nodes', {
      metadata: { name, labels: { [HOSTNAME]: name } },
      spec: { taints: taints.map((key) => ({ key, effect: 'NoSchedule' })) },
      status: { capacity: room, allocatable: room },
    });
  }
});
afterAll(() => real.remove());

async function install(app: App): Promise<void> {
  model = withApps(model, app);
  const { status: _ofSet, ...set } = replicaSetJson(model, app);
  await real.write('POST', within('/apis/apps/v1', app, 'replicasets'), set);
  const { status: _ofBudget, ...budget } = budgetJson(model, app);
  if (app.minAvailable !== undefined)
    await real.write('POST', within('/apis/policy/v1', app, 'poddisruptionbudgets'), budget);
  if (app.webhook === undefined) return;
  await real.write('POST', within('/api/v1', app, 'services'), serviceJson(app));
  const path = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations';
  await real.write('POST', path, webhookJson(app, caBundle));
}

/** Pods have other names in the model. Those of one workload on one node are alike. */
async function evict(app: App, place: number): Promise<void> {
  const own = podsOf(model, app).toSorted((a, b) => (a.node ?? 'z').localeCompare(b.node ?? 'z'));
  const pod = own[place % own.length];
  if (pod === undefined) return;
  const listed = await real.list<RealPod>(within('/api/v1', app, `pods?labelSelector=app=${app.name}`));
  const { name } = listed.find(({ spec }) => spec?.nodeName === pod.node)!.metadata!;
  const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } };
  const why = whyNotEvicted(model, pod);
  expect(await real.attempt('POST', within('/api/v1', app, `pods/${name}/eviction`), eviction)).toBe(why);
  reached.add(why ?? 'evicted');
  model = evicting(model, [pod]);
}

async function take(step: Step): Promise<void> {
  if ('app' in step) {
    const app = { name: step.app, ...APPS[step.app] };
    return step.is === 'install' ? install(app) : evict(app, step.pod ?? 0);
  }
  if ('node' in step) {
    const isCordoned = step.is === 'cordon';
    nodes = nodes.map((node) => (node.name === step.node ? { ...node, isCordoned } : node));
    return real.write('PATCH', `/api/v1/nodes/${step.node}`, { spec: { unschedulable: isCordoned } });
  }
  model = withLevel(model, 'shop', step.is);
  return real.write('PATCH', '/api/v1/namespaces/shop', namespaceJson(model, 'shop'));
}

interface Outcome {
  /** The node of each ready pod, or `Pending`. */
  readonly pods: readonly string[];
  /** Its controller has tried to create a pod, and could not. */
  readonly isRejected: boolean;
  readonly disruptionsAllowed: number | undefined;
  /** Why a dry run of its next pod fails. */
  readonly nextPod: string | undefined;
}

const outcomeIn = (state: PodState, app: App): Outcome => ({
  pods: podsOf(state, app)
    .map(({ node = 'Pending' }) => node)
    .toSorted(),
  isRejected: podsOf(state, app).length < app.replicas,
  disruptionsAllowed: app.minAvailable === undefined ? undefined : disruptionsAllowed(state, app),
  nextPod: whyNotCreated(state, app),
});

/** A pod that is on its way has a state that the model never has. */
function placeOf({ metadata, spec, status }: RealPod): string {
  const has = (type: string, value: string): boolean =>
    status?.conditions?.some((each) => each.type === type && each.status === value) === true;
  if (metadata?.deletionTimestamp !== undefined) return 'ending';
  if (spec?.nodeName === undefined) return has('PodScheduled', 'False') ? 'Pending' : 'new';
  return has('Ready', 'True') ? spec.nodeName : 'starting';
}

/** The webhook must fail for lack of a pod, and for no other reason. */
const WORDS = /violates PodSecurity "[^"]*"|failed calling webhook "[^"]*"(?=.*no endpoints available)/;

async function realOutcomes(): Promise<readonly Outcome[]> {
  const [pods, sets, budgets] = await Promise.all([
    real.list<RealPod>('/api/v1/pods'),
    real.list<ReplicaSet>('/apis/apps/v1/replicasets'),
    real.list<PodDisruptionBudget>('/apis/policy/v1/poddisruptionbudgets'),
  ]);
  const outcomeOf = async (app: App): Promise<Outcome> => {
    const { status } = sets.find(({ metadata }) => metadata?.name === app.name)!;
    const isRejected = status?.conditions?.some(({ type }) => type === 'ReplicaFailure') === true;
    const pod = { ...templateOf(app), metadata: { generateName: 'next-' } };
    const message = await real.attempt('POST', within('/api/v1', app, 'pods?dryRun=All'), pod);
    // The controller waits ever longer after a rejected pod, but acts at once on a change.
    const woken = { metadata: { annotations: { woken: String(Date.now()) } } };
    if (isRejected && message === undefined)
      await real.write('PATCH', within('/apis/apps/v1', app, `replicasets/${app.name}`), woken);
    return {
      pods: pods
        .filter(({ metadata }) => metadata?.labels?.['app'] === app.name)
        .map(placeOf)
        .toSorted(),
      isRejected,
      disruptionsAllowed: budgets.find(({ metadata }) => metadata?.name === app.name)?.status?.disruptionsAllowed,
      nextPod: message && (WORDS.exec(message)?.[0] ?? message),
    };
  };
  return Promise.all(model.apps.map(outcomeOf));
}

/**
 * The real scheduler draws among equal nodes. So the model follows it, but only to nodes that take the pod in the
 * model. It then places every other pod that it can.
 */
function following(found: readonly Outcome[]): PodState {
  const around: Surroundings = { nodes, nowMs: 0, tokens: [], isHeld: false };
  const choose: Surroundings['choose'] = ({ app }, takers, state) => {
    const places = found[model.apps.findIndex(({ name }) => name === app.name)]?.pods ?? [];
    const isShort = ({ name }: PodNode): boolean =>
      podsOf(state, app).filter(({ node }) => node === name).length < places.filter((node) => node === name).length;
    return takers.find(isShort);
  };
  return settlePods(settlePods(model, { ...around, choose }), around);
}

/** The controllers have seen each cordon, and each new Node as Ready. */
async function areNodesSettled(): Promise<boolean> {
  const listed = await real.list<Node>('/api/v1/nodes');
  const wanted = nodes.map(({ taints, isCordoned }) => taints.length + Number(isCordoned));
  return isDeepStrictEqual(
    listed.map(({ spec }) => spec?.taints?.length ?? 0),
    wanted,
  );
}

async function expectSameOutcomes(what: string): Promise<void> {
  let [found, next] = [[] as readonly Outcome[], model];
  const expected = (): readonly Outcome[] => next.apps.map((app) => outcomeIn(next, app));
  const agree = async (): Promise<true | undefined> => {
    if (!(await areNodesSettled())) return undefined;
    found = await realOutcomes();
    next = following(found);
    return isDeepStrictEqual(found, expected()) || undefined;
  };
  const waiting = real.local.daemons.pollUntil(agree, { what, deadlineMs: 90_000, everyMs: 200 });
  // The difference says more than the timeout.
  await Promise.allSettled([waiting]);
  expect(found, what).toEqual(expected());
  await waiting;
  model = next;
  for (const { pods, isRejected, nextPod } of found) {
    if (isRejected) reached.add(nextPod);
    if (pods.includes('Pending') && nodes.every(({ isCordoned }) => !isCordoned)) reached.add('no room');
  }
}

it('cordons, evictions, requests, Pod Security and a webhook have the same outcomes as in the model', async () => {
  await expectSameOutcomes('the Nodes');
  for (const [index, step] of steps.entries()) {
    await take(step);
    await expectSameOutcomes(`step ${index} of seed ${seed}, ${JSON.stringify(step)}`);
  }
  expect(reached).toEqual(
    new Set([
      'evicted',
      'no room',
      "Cannot evict pod as it would violate the pod's disruption budget.",
      'violates PodSecurity "baseline:latest"',
      'failed calling webhook "guard.example.com"',
    ]),
  );
});
