import { isProxy } from 'node:util/types';
import { expect, it, vi } from 'vitest';
import { BoundKind } from '../../src/actions/kinds.ts';
import { defaultVersion } from '../../src/catalogue/catalogue.ts';
import type { Snapshot, View } from '../../src/facts/snapshot.ts';
import type { Cluster } from '../../src/model/cluster.ts';
import { DraftBoard } from '../../src/planners/board/draft-board.ts';
import { planDeploy } from '../../src/planners/deploy/plan-deploy.ts';
import { departing } from '../../src/planners/testing/departing.ts';
import { bareMachines, inputFor } from '../../src/planners/testing/deploy-input.ts';
import { neverJoined, runningSnapshot } from '../../src/planners/testing/running.ts';
import { withVersion } from '../../src/planners/testing/with-version.ts';
import { applyOn, loadedOf } from '../../src/sim/deployment.ts';
import { clusterOf, deployedWorld } from './large-cluster.ts';

const EARLIER_MINOR = `1.${Number(defaultVersion.split('.')[1]) - 1}.0`;

const withoutWorkers = (cluster: Cluster): Snapshot =>
  cluster.nodes
    .filter(({ role }) => role === 'worker')
    .reduce((snapshot, { name }) => neverJoined(snapshot, cluster, name), runningSnapshot(cluster));

const beforeUpgrade = (cluster: Cluster): Snapshot => withVersion(runningSnapshot(cluster), EARLIER_MINOR);

/** The cluster while it has twice as many nodes as its file. */
function beforeRemovals({ nodes }: Cluster): Snapshot {
  const running = runningSnapshot(clusterOf(2 * nodes.length));
  const leaving = nodes.map((_, index) => `n-${nodes.length + index + 1}`);
  return { ...running, hosts: leaving.reduce(departing, running).hosts };
}

const beforeReplacement = (cluster: Cluster): Snapshot =>
  cluster.nodes
    .filter(({ role }) => role === 'worker')
    .reduce((snapshot, { name }) => neverJoined(snapshot, cluster, name), beforeRemovals(cluster));

/** How often a plan copies or lists all steps or predicted Node objects. Counters of calls miss that work of V8. */
function passesOverNodes(cluster: Cluster, snapshot: Snapshot, lastStep: string): number {
  using predictions = vi.spyOn(BoundKind.prototype, 'predict');
  using listings = vi.spyOn(Reflect, 'ownKeys');
  using stepLists = vi.spyOn(DraftBoard.prototype, 'steps');
  const { plan } = planDeploy(inputFor(cluster, snapshot));
  const listed = listings.mock.calls.length + stepLists.mock.calls.length;
  expect(plan.steps.map(({ id }) => id)).toContain(lastStep);
  const records = predictions.mock.results
    .map(({ value }) => (value as View).cluster)
    .flatMap((fact) => (fact.state === 'known' ? [fact.value.nodes] : []));
  return listed + new Set(records.filter((nodes) => !isProxy(nodes))).size;
}

it.each([
  ['a new cluster', bareMachines, 'join'],
  ['new workers', withoutWorkers, 'join'],
  ['an upgrade', beforeUpgrade, 'drain'],
  ['removals', beforeRemovals, 'forget'],
  ['a replacement of all workers', beforeReplacement, 'forget'],
])('the plan for %s does not go through all nodes for each node', (_name, snapshotOf, step) => {
  const [small, large] = [8, 24].map((size) => {
    const cluster = clusterOf(size);
    return passesOverNodes(cluster, snapshotOf(cluster), `n-${step === 'forget' ? 2 * size : size}/${step}`);
  });
  expect(large).toBe(small);
});

it('each replaced worker adds the same number of needs to a plan', () => {
  const [small = 0, medium = 0, large = 0] = [8, 16, 24].map((size) => {
    const cluster = clusterOf(size);
    return planDeploy(inputFor(cluster, beforeReplacement(cluster))).plan.steps.flatMap(({ needs }) => needs).length;
  });
  expect(large - medium).toBe(medium - small);
});

const IN_HALVES = { rollout: { workers: { maxUnavailable: '50%' } } };
/** Half of its workers are more than `MOST_SHARED_NEEDS`. */
const WITH_LARGE_HALVES = 72;

it('each worker adds the same number of needs to an upgrade in batches by percentage', () => {
  const [small = 0, medium = 0, large = 0] = [0, 8, 16].map((more) => {
    const cluster = clusterOf(WITH_LARGE_HALVES + more, defaultVersion, IN_HALVES);
    return planDeploy(inputFor(cluster, beforeUpgrade(cluster))).plan.steps.flatMap(({ needs }) => needs).length;
  });
  expect(large - medium).toBe(medium - small);
});

it('a run starts a large batch only after all of the one before', { timeout: 120_000 }, async () => {
  const world = await deployedWorld(clusterOf(WITH_LARGE_HALVES));
  const { records, outcome } = await applyOn(world, loadedOf(clusterOf(WITH_LARGE_HALVES, '1.36.8', IN_HALVES)));
  expect(outcome).toMatchObject({ result: 'succeeded' });
  const turns = records.flatMap((event) => {
    if (event.type === 'step.started' && event.step.endsWith('/upgrade-kubelet')) return 'k';
    return event.type === 'step.finished' && event.step.startsWith('cluster/barrier') ? '|' : [];
  });
  const batches = turns.join('').split('|');
  // 69 workers, of which 34 may be unavailable. The control planes come before the first batch.
  expect(batches.slice(-3).map(({ length }) => length)).toEqual([3 + 34, 34, 1]);
});
