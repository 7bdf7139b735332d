import { describe, expect, it } from 'vitest';
import type { Snapshot } from '../../facts/snapshot.ts';
import { unknown } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import { COREDNS_WORKLOAD } from '../../parts/addons/coredns/coredns-objects.ts';
import { FLANNEL_WORKLOAD } from '../../parts/network/flannel/flannel-objects.ts';
import { planDeploy } from '../deploy/plan-deploy.ts';
import { clusterOf, plainEntry } from '../testing/any-cluster.ts';
import { departing } from '../testing/departing.ts';
import { inputFor } from '../testing/deploy-input.ts';
import { runningSnapshot, neverJoined, unreachable, withCluster } from '../testing/running.ts';

const left = clusterOf({ ...plainEntry, nodes: plainEntry.nodes.filter(({ name }) => name !== 'cp-3') });
const running = departing(runningSnapshot(clusterOf(plainEntry)), 'cp-3');

it.each([
  ['waits for pods of add-ons that it moved', 'cp-3', [COREDNS_WORKLOAD]],
  ['waits for no others', 'cp-1', []],
])('a removal %s', (_what, podNode, awaited) => {
  const snapshot = withCluster(running, ({ workloads }) => ({
    workloads: { ...workloads, [COREDNS_WORKLOAD]: { ...workloads[COREDNS_WORKLOAD]!, podNodes: [podNode] } },
  }));
  const { plan } = planDeploy(inputFor(left, snapshot));
  const waits = plan.steps.find(({ id }) => id === 'cluster/ready')?.actions ?? [];
  expect(plan.steps.map(({ id }) => id)).toContain('cp-3/drain');
  expect(waits.flatMap(({ action }) => (action.kind === 'rolled-out' ? [action.workload] : []))).toEqual(awaited);
});

it('etcd is saved on a control plane that stays, before a member leaves', () => {
  const { plan } = planDeploy(inputFor(left, running));
  const saved = plan.steps.find(({ id }) => id === 'cluster/save-etcd-before-removal');
  expect(saved).toMatchObject({ on: { hostId: 'cp-2' }, actions: [{ action: { kind: 'etcd-saved', node: 'cp-2' } }] });
  expect(plan.steps.find(({ id }) => id === 'cp-3/leave-etcd')?.needs.map(({ step }) => step)).toContain(
    'cluster/save-etcd-before-removal',
  );
});

it('etcd is not saved before a worker leaves', () => {
  const withoutWorker = clusterOf({ ...plainEntry, nodes: plainEntry.nodes.filter(({ name }) => name !== 'w-1') });
  const { plan } = planDeploy(inputFor(withoutWorker, departing(runningSnapshot(clusterOf(plainEntry)), 'w-1')));
  expect(plan.steps.map(({ id }) => id)).toContain('w-1/drain');
  expect(plan.steps.map(({ id }) => id)).not.toContain('cluster/save-etcd-before-removal');
});

it('a removal does without the snapshot, and says so, if kubewright reaches no other control plane', () => {
  const unreached = {
    ...running,
    hosts: { ...running.hosts, [toHostId('cp-1')]: unknown('no route'), [toHostId('cp-2')]: unknown('no route') },
  };
  const { plan, risks } = planDeploy(inputFor(left, unreached));
  expect(plan.steps.map(({ id }) => id)).not.toContain('cluster/save-etcd-before-removal');
  expect(risks).toContain('no other control plane can save etcd before cp-3 leaves it. Run kubewright backup first');
});

it('etcd is saved elsewhere if the last control plane is unreachable', () => {
  const unreached = { ...running, hosts: { ...running.hosts, [toHostId('cp-2')]: unknown('no route') } };
  const { plan } = planDeploy(inputFor(left, unreached));
  expect(plan.steps.find(({ id }) => id === 'cluster/save-etcd-before-removal')).toMatchObject({
    on: { hostId: 'cp-1' },
  });
});

describe('the drain of a node that another one replaces', () => {
  const workers = (...names: readonly string[]) =>
    names.map((name) => ({
      name,
      address: `10.0.0.2${name.slice(2)}`,
      role: 'worker' as const,
      labels: {},
      taints: [],
    }));
  const withWorkers = (...names: readonly string[]) =>
    clusterOf({
      ...plainEntry,
      nodes: [...plainEntry.nodes.filter(({ role }) => role !== 'worker'), ...workers(...names)],
    });
  const both = withWorkers('w-1', 'w-2');
  const before = departing(neverJoined(runningSnapshot(both), both, 'w-2'), 'w-1');
  const joined = departing(runningSnapshot(both), 'w-1');
  const withSecond = (more: object) =>
    withCluster(joined, ({ nodes }) => ({ nodes: { ...nodes, 'w-2': { ...nodes['w-2']!, isReady: false, ...more } } }));

  /** The drain, and the steps of w-2 that it needs. */
  function drainOn(snapshot: Snapshot, cluster = withWorkers('w-2')) {
    const { steps } = planDeploy(inputFor(cluster, snapshot)).plan;
    const drain = steps.find(({ id }) => id === 'w-1/drain')!;
    return {
      drain,
      needed: steps.filter(({ id }) => id.startsWith('w-2/') && drain.needs.some(({ step }) => step === id)),
    };
  }
  const neededBy = (...given: Parameters<typeof drainOn>) => drainOn(...given).needed.map(({ id }) => id);

  it('waits until the new node can take pods, in a step that evicts nothing after an interruption', () => {
    const { drain, needed } = drainOn(before);
    const wait = needed.find(({ id }) => id === 'w-2/await-pods');
    expect(wait).toMatchObject({
      gates: [{ gate: 'node-ready', node: 'w-2' }],
      actions: [{ action: { kind: 'daemon-pods-ready', node: 'w-2' } }],
    });
    expect(wait?.needs.map(({ step }) => step)).toContain('w-2/join');
    expect(drain.actions.map(({ action }) => action.kind)).toEqual(['node-drained']);
  });

  it.each([
    [
      'waits for a node that an earlier run has joined, if that was never Ready',
      withSecond({ wasNeverReady: true }),
      ['w-2/await-pods'],
    ],
    [
      'waits for it also if its machine is unreachable',
      unreachable(withSecond({ wasNeverReady: true }), 'w-2'),
      ['w-2/await-pods'],
    ],
    ['does not wait for a node that broke later', withSecond({}), []],
  ])('%s', (_, snapshot, steps) => expect(neededBy(snapshot)).toEqual(steps));

  it.each([
    ['in this run', before],
    ['in an earlier run', joined],
  ])('waits for the labels of a node that joins %s', (_, snapshot) => {
    const labelled = clusterOf({
      ...plainEntry,
      nodes: [
        ...plainEntry.nodes.filter(({ role }) => role !== 'worker'),
        { ...workers('w-2')[0]!, labels: { disk: 'fast' } },
      ],
    });
    expect(neededBy(snapshot, labelled)).toContain('w-2/settings');
  });

  it('waits for several new nodes one after another, and after the pod network is repaired', () => {
    const all = withWorkers('w-1', 'w-2', 'w-3');
    const bare = departing(neverJoined(neverJoined(runningSnapshot(all), all, 'w-2'), all, 'w-3'), 'w-1');
    const snapshot = withCluster(bare, ({ workloads: { [FLANNEL_WORKLOAD]: _deleted, ...workloads } }) => ({
      workloads,
    }));
    const { steps } = planDeploy(inputFor(withWorkers('w-2', 'w-3'), snapshot)).plan;
    const needsOf = (wanted: string) => steps.find(({ id }) => id === wanted)?.needs.map(({ step }) => step);
    expect(needsOf('w-2/await-pods')).toEqual(expect.arrayContaining(['cluster/network', 'w-2/join', 'w-3/join']));
    expect(needsOf('w-3/await-pods')).toEqual(['w-2/await-pods']);
    expect(needsOf('w-1/drain')).toContain('w-3/await-pods');
  });

  it('does not wait if the old node is not Ready either', () => {
    const unready = withCluster(before, ({ nodes }) => ({
      nodes: { ...nodes, 'w-1': { ...nodes['w-1']!, isReady: false } },
    }));
    expect(neededBy(unready)).toContain('w-2/join');
    expect(neededBy(unready)).not.toContain('w-2/await-pods');
  });
});
