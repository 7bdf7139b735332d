import { describe, expect, it, vi } from 'vitest';
import { parseConsent } from '../app/consents/consent-words.ts';
import { PREVIEW, type Purpose } from '../app/consents/consents.ts';
import { judgeBackends } from '../app/workloads/judge-backends.ts';
import type { Action } from '../actions/action.ts';
import { VirtualClock } from '../engine/virtual-clock.ts';
import { whyNotTogether } from '../facts/workloads/judge-batch.ts';
import { Places } from '../facts/workloads/placement.ts';
import { avoiding, budgetJson, guardedBy, nodeJson, ownedBy, podJson } from '../facts/workloads/testing/api-objects.ts';
import { WorkloadIndex } from '../facts/workloads/workload-index.ts';
import { planNodeCordons, planNodeReboots } from '../operations/reboot/run/plan-maintenance.ts';
import { goal, type DeployPlan } from '../planners/board/step-types.ts';
import { clusterOf, plainEntry, type ClusterEntry } from '../planners/testing/any-cluster.ts';
import { asLines } from '../util/progress.ts';
import { applyOn, loadedOf, madeFor, planOn } from './deployment.ts';
import { type ListedWorkloads, workloadsIn } from './encode-workloads.ts';
import { copyWorld } from './grow-world.ts';
import { planWithArtifacts } from './plan-with-artifacts.ts';
import { SimOperator } from './sim-operator.ts';
import { SimWorld } from './sim-world.ts';

vi.setConfig({ testTimeout: 120_000 });

const worker = (number: number) =>
  ({ name: `w-${number}`, address: `10.0.0.2${number}`, role: 'worker', labels: {}, taints: [] }) as const;
const entry: ClusterEntry = { ...plainEntry, nodes: [plainEntry.nodes[0]!, worker(1), worker(2)] };
const whole = clusterOf(entry);
const deployed = new SimWorld(whole, new VirtualClock());
await applyOn(deployed, loadedOf(whole));

const TAINTED = { spec: { taints: [{ key: 'other', effect: 'NoSchedule' }] } };
const roomy = [nodeJson('cp-1', TAINTED), nodeJson('w-1'), nodeJson('w-2')];
/** Only w-1 takes the pod of the webhook. */
const small = [nodeJson('cp-1', TAINTED), nodeJson('w-1'), nodeJson('w-2', TAINTED)];
const guard = podJson('guard-1', 'w-1');
const forNodes = { nodes: small, pods: [guard, podJson('web-1', 'w-1')], ...guardedBy(['nodes']) };

function running(lists: ListedWorkloads): SimWorld {
  const world = copyWorld(deployed, whole);
  world.workloads = lists;
  return world;
}

const allowing = (...words: readonly string[]): Purpose => ({
  kind: 'run',
  consents: { allowed: words.map(parseConsent) },
});
const contextIn = (world: SimWorld, purpose: Purpose) => ({
  ...{ fleet: new SimOperator(world).fleet, signal: new AbortController().signal, purpose },
  onProgress: asLines((line) => world.said.push(line)),
});
const choice = (...names: readonly string[]) => ({ names, pools: [], isAll: false });

function reboot(lists: ListedWorkloads, purpose = allowing(), cluster = whole) {
  const world = running(lists);
  const request = { choice: choice('w-1'), reboots: 'always', updates: false, deadlineMs: 1 } as const;
  return world.clock.drive(planNodeReboots(loadedOf(cluster), { ...contextIn(world, purpose), ...request }));
}

const aboutGuard = async (lists: ListedWorkloads): Promise<readonly string[]> =>
  ((await reboot(lists, PREVIEW)).json.workloads ?? [])
    .flatMap(({ concerns }) => concerns)
    .filter(({ why }) => why.startsWith('it is the last pod'))
    .map(({ why, allow }) => `${allow ?? 'no flag'}: ${why}`);

describe('the reboot of the only node for a webhook of Nodes', () => {
  it('is refused with the name of the webhook', () =>
    expect(reboot(forNodes)).rejects.toMatchObject({
      code: 'refused',
      details: [
        expect.stringMatching(/pod shop\/guard-1: .* webhook guard.example.com, which must answer to update Node w-1/),
      ],
      hint: expect.stringMatching(/second replica.*--allow webhook-outage=w-1$/),
    }));

  it('leaves only that pod on the node, with the flag', async () => {
    const lists = { ...forNodes, budgets: [budgetJson('guard', [1, 1])] };
    const { plan, json } = await reboot(lists, allowing('webhook-outage=w-1'));
    expect(
      plan.steps.flatMap(({ actions }) => actions).find(({ action }) => action.kind === 'node-drained'),
    ).toMatchObject({
      action: { keeps: ['app=guard'] },
    });
    expect(json.workloads?.[0]?.concerns.map(({ effect, object }) => `${effect} ${object}`)).toEqual([
      'cannot-move pod shop/guard-1',
      'nowhere-to-go pod shop/web-1',
    ]);
    expect(json.steps).toEqual((await reboot(lists, PREVIEW)).json.steps);
  });

  it('is refused for good if the shutdown would terminate the pod', async () => {
    const nodes = entry.nodes.map((node) => ({ ...node, kubelet: { config: { shutdownGracePeriod: '30s' } } }));
    await expect(reboot(forNodes, allowing('webhook-outage'), clusterOf({ ...entry, nodes }))).rejects.toThrow(
      'would leave without a pod',
    );
  });

  it.each<readonly [string, ListedWorkloads]>([
    ['fails open', guardedBy(['nodes'], { failurePolicy: 'Ignore' })],
    ['has a replica on another node', { pods: [guard, podJson('guard-2', 'w-2')] }],
    ['has the pod of a DaemonSet', { pods: [podJson('guard-1', 'w-1', { metadata: ownedBy('DaemonSet', 'guard') })] }],
    ['runs outside the cluster', guardedBy(['nodes'], { clientConfig: { url: 'https://example.com' } })],
  ])('needs nothing if the webhook %s', async (_what, lists) =>
    expect(await aboutGuard({ ...forNodes, ...lists })).toEqual([]),
  );
});

const NOT_OWN = { objectSelector: { matchExpressions: [{ key: 'app', operator: 'NotIn', values: ['guard'] }] } };
const metrics = {
  metadata: { name: 'v1.custom.example.com' },
  spec: { service: { namespace: 'shop', name: 'guard' }, group: 'custom.example.com' },
};

it.each<readonly [string, ListedWorkloads, RegExp]>([
  ['can move', { nodes: roomy }, /^no flag.* writes of nodes fail until its replacement is ready$/],
  ['is for other nodes', guardedBy(['nodes'], { objectSelector: { matchLabels: { gpu: 'yes' } } }), /^no flag/],
  ['is for the status of nodes', guardedBy(['nodes/status']), /^no flag/],
  [
    "is for the user's pods",
    guardedBy(['pods'], NOT_OWN),
    /^no flag.* writes of pods fail until w-1 takes pods again$/,
  ],
  [
    'is an aggregated API',
    { validating: [], apis: [metrics] },
    /^no flag.* API v1.custom.example.com, so requests to that API fail/,
  ],
  ['is for its own pod', { ...guardedBy(['pods']), nodes: roomy }, /^webhook-outage=w-1.* create its own next pod/],
  ['is for evictions', guardedBy(['pods/eviction']), /^webhook-outage=w-1.* evict Pod shop\/web-1/],
  [
    'is for pods that a budget waits for',
    {
      ...guardedBy(['pods'], NOT_OWN),
      pods: [guard, podJson('web-1', 'w-1'), podJson('web-2', 'w-1')],
      budgets: [budgetJson('web', [1, 2])],
    },
    /^webhook-outage=w-1.* replace Pod shop\/web-1/,
  ],
  [
    'exempts its namespace',
    guardedBy(['pods'], {
      namespaceSelector: {
        matchExpressions: [{ key: 'kubernetes.io/metadata.name', operator: 'NotIn', values: ['shop'] }],
      },
    }),
    /^no flag/,
  ],
])('the plan tells of the last pod of a backend that %s', async (_what, lists, words) =>
  expect(await aboutGuard({ ...forNodes, ...lists })).toEqual([expect.stringMatching(words)]),
);

it('a drain of all workers counts the cordons of the others', async () => {
  const drain = (...names: readonly string[]) => {
    const world = running({ ...forNodes, nodes: roomy });
    const request = { ...contextIn(world, allowing()), choice: choice(...names), want: 'drained' } as const;
    return world.clock.drive(planNodeCordons(loadedOf(whole), request));
  };
  await expect(drain('w-1', 'w-2')).rejects.toMatchObject({ hint: expect.stringContaining('webhook-outage=w-1') });
  await expect(drain('w-1')).resolves.toBeDefined();
});

describe('an upgrade with a webhook for its own pods, which has a replica on each worker', () => {
  const pods = [guard, podJson('guard-2', 'w-2')];
  const flagsFor = async (lists: ListedWorkloads) => {
    const world = running({ nodes: roomy, pods, ...guardedBy(['pods']), ...lists });
    return (await planOn(world, loadedOf(clusterOf({ ...entry, version: '1.37.2' })))).json.allow;
  };

  it('needs the flag, because the first drain gathers them', async () =>
    expect(await flagsFor({})).toEqual(['webhook-outage=w-2']));

  it.each<readonly [string, ListedWorkloads]>([
    ['a third node takes a replica', { nodes: [...roomy, nodeJson('w-3')] }],
    ['a budget lets one go after another', { budgets: [budgetJson('guard', [1, 2])] }],
    [
      'they avoid each other',
      { pods: [1, 2].map((n) => podJson(`guard-${n}`, `w-${n}`, { spec: avoiding('guard') })) },
    ],
  ])('needs none if %s', async (_what, lists) => expect(await flagsFor(lists)).toEqual([]));
});

it('a batch gets smaller if the webhook could move within it', () => {
  const why = (lists: ListedWorkloads): string | undefined => {
    const facts = workloadsIn({ ...forNodes, ...lists });
    return whyNotTogether([{ node: 'w-1' }, { node: 'w-2' }], new Places(new WorkloadIndex(facts), facts.nodes));
  };
  expect(why({ nodes: roomy })).toBe('the webhook guard.example.com would have no other node');
  expect(why({ nodes: [...roomy, nodeJson('w-3')] })).toBeUndefined();
});

describe('the removal of the only node for a webhook of Nodes', () => {
  const less = loadedOf(clusterOf({ ...entry, nodes: entry.nodes.filter(({ name }) => name !== 'w-1') }));
  const remove = (lists: ListedWorkloads) => {
    const world = running(lists);
    return world.clock.drive(
      planWithArtifacts(less, madeFor, contextIn(world, allowing('remove=w-1', 'webhook-outage'))),
    );
  };

  it('is shown, and refused with any flag', async () => {
    expect((await planOn(running(forNodes), less)).json.workloads?.[0]?.concerns[0]?.why).toContain('rejects the run');
    await expect(remove(forNodes)).rejects.toMatchObject({ details: [expect.stringContaining('guard.example.com')] });
  });

  it('is not refused if another node takes the pod', () =>
    expect(remove({ ...forNodes, nodes: roomy })).resolves.toBeDefined());

  it.each<Action>([
    { kind: 'node-out-of-service', node: 'w-1' },
    { kind: 'node-drained', node: 'w-1', isCutOff: true },
  ])('is not refused if the node is down: $kind', (action) => {
    const plan = { steps: [{ actions: [goal(action)] }], texts: {} } as unknown as DeployPlan;
    const question = { plan, nodes: {}, arrivals: [], leaving: new Set(['w-1']), shutsPodsDown: () => false };
    expect(judgeBackends(question, workloadsIn(forNodes))).toEqual([]);
  });
});

it('apply changes nothing if the cluster rejects a new label', async () => {
  const nodes = entry.nodes.map((node) => (node.name === 'w-1' ? { ...node, labels: { disk: 'ssd' } } : node));
  const world = running({});
  world.admission = (request) =>
    request.includes('/nodes/w-1') ? 'admission webhook "a.example.com" denied the request' : undefined;
  await expect(applyOn(world, loadedOf(clusterOf({ ...entry, nodes })))).rejects.toMatchObject({
    details: ['update Node w-1: admission webhook "a.example.com" denied the request'],
  });
  expect(world.cluster?.nodes['w-1']?.labels).not.toHaveProperty('disk');
});
