import { describe, expect, it } from 'vitest';
import type { Snapshot } from '../facts/snapshot.ts';
import { unknown } from '../plan/fact.ts';
import { laneId } from '../plan/plan.ts';
import { COREDNS_WORKLOAD } from './addons/coredns.ts';
import { planDeploy } from './plan-deploy.ts';
import { SAVED_STEP } from './remove-node.ts';
import { clusterOf, plainEntry } from './testing/any-cluster.ts';
import { departing } from './testing/departing.ts';
import { inputFor } from './testing/deploy-input.ts';
import { livingSnapshot, neverJoined, withCluster } from './testing/living.ts';

const left = clusterOf({ ...plainEntry, nodes: plainEntry.nodes.filter(({ name }) => name !== 'cp-3') });
const living = departing(livingSnapshot(clusterOf(plainEntry)), 'cp-3');

it.each([
  ['waits for pods of add-ons that it moved', 'cp-3', [COREDNS_WORKLOAD]],
  ['waits for no others', 'cp-1', []],
])('a removal %s', (_what, podNode, awaited) => {
  const snapshot = withCluster(living, ({ workloads }) => ({ workloads: { ...workloads, [COREDNS_WORKLOAD]: { ...workloads[COREDNS_WORKLOAD]!, podNodes: [podNode] } } }));
  const { plan } = planDeploy(inputFor(left, snapshot));
  const waits = plan.steps.find(({ id }) => id === 'cluster/ready')?.actions ?? [];
  expect(plan.steps.map(({ id }) => id)).toContain('cp-3/drain');
  expect(waits.flatMap(({ action }) => (action.kind === 'rolled-out' ? [action.workload] : []))).toEqual(awaited);
});

it('etcd is saved on a control plane that stays, before a member leaves', () => {
  const { plan } = planDeploy(inputFor(left, living));
  const saved = plan.steps.find(({ id }) => id === SAVED_STEP);
  expect(saved).toMatchObject({ on: { lane: 'cp-2' }, actions: [{ action: { kind: 'etcd-saved', node: 'cp-2' } }] });
  expect(plan.steps.find(({ id }) => id === 'cp-3/leave-etcd')?.needs.map(({ step }) => step)).toContain(SAVED_STEP);
});

it('etcd is not saved before a worker leaves', () => {
  const withoutWorker = clusterOf({ ...plainEntry, nodes: plainEntry.nodes.filter(({ name }) => name !== 'w-1') });
  const { plan } = planDeploy(inputFor(withoutWorker, departing(livingSnapshot(clusterOf(plainEntry)), 'w-1')));
  expect(plan.steps.map(({ id }) => id)).toContain('w-1/drain');
  expect(plan.steps.map(({ id }) => id)).not.toContain(SAVED_STEP);
});

it('a removal does without the snapshot, and says so, if kubewright reaches no other control plane', () => {
  const unreached = { ...living, hosts: { ...living.hosts, [laneId('cp-1')]: unknown('no route'), [laneId('cp-2')]: unknown('no route') } };
  const { plan, risks } = planDeploy(inputFor(left, unreached));
  expect(plan.steps.map(({ id }) => id)).not.toContain(SAVED_STEP);
  expect(risks).toContain('no other control plane can save etcd before cp-3 leaves it. Run kubewright backup first');
});

it('etcd is saved elsewhere if the last control plane is unreachable', () => {
  const unreached = { ...living, hosts: { ...living.hosts, [laneId('cp-2')]: unknown('no route') } };
  const { plan } = planDeploy(inputFor(left, unreached));
  expect(plan.steps.find(({ id }) => id === SAVED_STEP)).toMatchObject({ on: { lane: 'cp-1' } });
});

describe('the drain of a node that another one replaces', () => {
  const workers = (...names: readonly string[]) => names.map((name) => ({ name, address: `10.0.0.2${name.slice(2)}`, role: 'worker' as const, labels: {}, taints: [] }));
  const withWorkers = (...names: readonly string[]) => clusterOf({ ...plainEntry, nodes: [...plainEntry.nodes.filter(({ role }) => role !== 'worker'), ...workers(...names)] });
  const both = withWorkers('w-1', 'w-2');
  const before = departing(neverJoined(livingSnapshot(both), both, 'w-2'), 'w-1');
  const drainOn = (snapshot: Snapshot) => planDeploy(inputFor(withWorkers('w-2'), snapshot)).plan.steps.find(({ id }) => id === 'w-1/drain');

  it('waits until the new node can take pods', () => {
    expect(drainOn(before)?.actions.map(({ action }) => action)).toMatchObject([
      { kind: 'daemon-pods-ready', node: 'w-2' },
      { kind: 'node-drained', node: 'w-1' },
    ]);
    expect(drainOn(before)?.gates).toMatchObject([{ gate: 'node-ready', node: 'w-2' }]);
    expect(drainOn(before)?.needs.map(({ step }) => step)).toContain('w-2/join');
  });

  it.each([
    ['waits for a node that an earlier run has joined, if that was never Ready', { wasNeverReady: true }, ['daemon-pods-ready', 'node-drained']],
    ['does not wait for a node that broke later', {}, ['node-drained']],
  ] as const)('%s', (_, more, kinds) => {
    const joined = withCluster(departing(livingSnapshot(both), 'w-1'), ({ nodes }) => ({ nodes: { ...nodes, 'w-2': { ...nodes['w-2']!, isReady: false, ...more } } }));
    expect(drainOn(joined)?.actions.map(({ action }) => action.kind)).toEqual(kinds);
  });

  it('waits for the labels of the new node', () => {
    const labelled = clusterOf({ ...plainEntry, nodes: [...plainEntry.nodes.filter(({ role }) => role !== 'worker'), { ...workers('w-2')[0]!, labels: { disk: 'fast' } }] });
    const drain = planDeploy(inputFor(labelled, before)).plan.steps.find(({ id }) => id === 'w-1/drain');
    expect(drain?.needs.map(({ step }) => step)).toContain('w-2/settings');
  });

  it('does not wait if the old node is not Ready either', () => {
    const unready = withCluster(before, ({ nodes }) => ({ nodes: { ...nodes, 'w-1': { ...nodes['w-1']!, isReady: false } } }));
    expect(drainOn(unready)).toMatchObject({ gates: [], actions: [{ action: { kind: 'node-drained' } }] });
  });
});
