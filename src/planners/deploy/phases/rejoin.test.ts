import { expect, it } from 'vitest';
import { planDeploy } from '../plan-deploy.ts';
import { clusterOf, plainEntry } from '../../testing/any-cluster.ts';
import { departing } from '../../testing/departing.ts';
import { inputFor } from '../../testing/deploy-input.ts';
import { runningSnapshot, withCluster, withHost } from '../../testing/running.ts';

const WORKERS = ['w-1', 'w-2', 'w-3'];
const workers = WORKERS.map((name, index) => ({
  name,
  address: `10.0.0.2${index + 1}`,
  role: 'worker' as const,
  labels: { pool: 'a' },
  taints: [],
}));
const cluster = clusterOf({
  ...plainEntry,
  nodes: [...plainEntry.nodes.filter(({ role }) => role !== 'worker'), ...workers],
});

/** All workers have other addresses than in the file. The ledgers of their machines list these paths. */
function moved(paths: readonly string[]) {
  const withLedgers = WORKERS.reduce(
    (snapshot, name) =>
      withHost(departing(snapshot, name), name, ({ ledger }) => ({
        ledger: { ...ledger!, items: paths.map((path) => ({ ...ledger!.items[0]!, path })) },
      })),
    runningSnapshot(cluster),
  );
  const snapshot = withCluster(withLedgers, ({ nodes }) => ({
    nodes: {
      ...nodes,
      ...Object.fromEntries(
        WORKERS.map((name, index) => [name, { ...nodes[name]!, internalIPs: [`10.0.9.${index + 1}`] }]),
      ),
    },
  }));
  return planDeploy(inputFor(cluster, snapshot));
}

it('each drain waits for the node that came back last, and for its labels', () => {
  const { plan, unsupported } = moved(['/etc/kubernetes', '/var/lib/kubelet', '/var/lib/etcd']);
  const drains = plan.steps.filter(({ id }) => id.endsWith('/drain'));
  expect(unsupported).toEqual([]);
  expect(
    drains.map(({ needs }) => needs.map(({ step }) => step).filter((step) => step.endsWith('/await-pods'))),
  ).toEqual([[], ['w-1/await-pods'], ['w-2/await-pods']]);
  expect(drains.map(({ needs }) => needs.map(({ step }) => step).filter((step) => step.endsWith('/settings')))).toEqual(
    [[], ['w-1/settings'], ['w-2/settings']],
  );
});

it('rejects the plan if a node would leave and could not join again, and drafts no later drain', () => {
  const { plan, unsupported } = moved(['/etc/kubernetes']);
  expect(unsupported).toMatchObject([
    {
      about: { node: 'w-1' },
      why: expect.stringContaining('it would leave, and could not join again. w-1/') as string,
    },
  ]);
  expect(plan.steps.map(({ id }) => id).filter((id) => id.endsWith('/drain'))).toEqual(['w-1/drain']);
});
