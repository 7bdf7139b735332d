import { describe, expect, it } from 'vitest';
import { DEFAULT_DRAIN } from '../../model/rollout.ts';
import { type ListedWorkloads, workloadsIn } from '../../sim/encode-workloads.ts';
import { judgeMaintenance, type NodeMaintenance } from './judge-maintenance.ts';
import {
  HOSTNAME,
  avoiding,
  budgetJson,
  following,
  nodeJson,
  podJson,
  requesting,
  spreading,
} from './testing/api-objects.ts';

const drainOf = (node: string): NodeMaintenance => ({ node, drain: { how: 'evicts', together: '', canWait: false } });
const zoned = (...zones: readonly string[]): readonly object[] =>
  zones.map((zone, index) => nodeJson(`w-${index + 1}`, {}, zone === '' ? {} : { zone }));
const TAINTED = { spec: { taints: [{ key: 'gpu', effect: 'NoSchedule' }] } };
const STUCK = /^web-1: no other node takes it: /;

/** One line for each concern. Without one, all pods move. */
function judge(lists: ListedWorkloads, nodes: readonly NodeMaintenance[] = [drainOf('w-1')]): readonly string[] {
  const facts = workloadsIn({ nodes: zoned('a', 'b'), ...lists });
  return judgeMaintenance({ nodes, arrivals: [], policy: DEFAULT_DRAIN }, facts).flatMap(({ concerns }) =>
    concerns.map(({ object, why, needs }) => `${object.replace('pod shop/', '')}: ${needs ?? why}`),
  );
}

/** Pods of `web` on the workers with these numbers. */
const replicas = (spec: object, ...workers: readonly number[]): readonly object[] =>
  workers.map((worker, index) => podJson(`web-${index + 1}`, `w-${worker}`, { spec }));

describe('a spread constraint', () => {
  const spread = (more: object = {}): object => spreading('web', more);
  const honoring = spread({ nodeTaintsPolicy: 'Honor' });
  const other = (parts: Parameters<typeof podJson>[2]): ListedWorkloads => ({
    pods: [...replicas(spread(), 1), podJson('web-2', 'w-2', parts)],
  });
  const revision = (name: string, node: string, hash: string): object =>
    podJson(name, node, { metadata: { labels: { app: 'web', hash } }, spec: spread({ matchLabelKeys: ['hash'] }) });
  const ofPool = (more: object): ListedWorkloads => ({
    nodes: zoned('a', 'a', 'b'),
    pods: replicas({ ...spread({ nodeTaintsPolicy: 'Honor', ...more }), nodeSelector: { zone: 'a' } }, 1, 2),
  });

  it.each<readonly [string, ListedWorkloads]>([
    ['the drained node counts as an empty domain', { pods: replicas(spread(), 1, 2) }],
    [
      'fewer domains than minDomains are left',
      { pods: replicas(spread({ nodeTaintsPolicy: 'Honor', minDomains: 2 }), 1, 2) },
    ],
    [
      'a tainted node counts as an empty domain',
      {
        nodes: [...zoned('a', 'a'), nodeJson('w-3', TAINTED, { zone: 'b' })],
        pods: replicas(spread({ topologyKey: 'zone' }), 1, 2),
      },
    ],
    ['nodes that its selector rejects count', ofPool({ nodeAffinityPolicy: 'Ignore' })],
    ['the other node lacks the label', { nodes: zoned('a', ''), pods: replicas(spread({ topologyKey: 'zone' }), 1) }],
    [
      'the other pod has the same revision',
      { pods: [revision('web-1', 'w-1', 'new'), revision('web-2', 'w-2', 'new')] },
    ],
  ])('leaves a pod Pending if %s', (_what, lists) => expect(judge(lists)).toEqual([expect.stringMatching(STUCK)]));

  it.each<readonly [string, ListedWorkloads]>([
    ['it is only a wish', { pods: replicas(spread({ whenUnsatisfiable: 'ScheduleAnyway' }), 1, 2) }],
    ['it allows a larger skew', { pods: replicas(spread({ maxSkew: 2 }), 1, 2) }],
    ['it honours taints', { pods: replicas(honoring, 1, 2) }],
    [
      'it honours the cordon of a third node',
      {
        nodes: [...zoned('a', 'b'), nodeJson('w-3', { spec: { unschedulable: true } })],
        pods: replicas(honoring, 1, 2),
      },
    ],
    ['nodes that its selector rejects do not count', ofPool({})],
    [
      'its zone has another node',
      { nodes: zoned('a', 'b', 'a'), pods: replicas(spread({ topologyKey: 'zone' }), 1, 2) },
    ],
    ['its selector is empty', { pods: replicas(spread({ labelSelector: {} }), 1, 2, 2) }],
    [
      'it does not count the pod itself',
      { pods: [podJson('api-1', 'w-1', { spec: spread() }), podJson('web-2', 'w-2')] },
    ],
    ['the other pod is ending', other({ metadata: { deletionTimestamp: '2026-01-02T00:00:00Z' } })],
    ['the other pod is in another namespace', other({ metadata: { namespace: 'other' } })],
    [
      'the other pod has an older revision',
      { pods: [revision('web-1', 'w-1', 'new'), revision('web-2', 'w-2', 'old')] },
    ],
  ])('lets a pod move if %s', (_what, lists) => expect(judge(lists)).toEqual([]));

  it('counts the pods that have moved', () =>
    expect(judge({ nodes: zoned('a', 'b', 'c'), pods: replicas(spread(), 1, 1, 1) })).toEqual([
      `web-3: no other node takes it: spread constraint for ${HOSTNAME} (2). ` +
        'It stays Pending until w-1 takes pods again',
    ]));

  it('blocks a drain if the Pending pod uses the budget up', () =>
    expect(judge({ pods: replicas(spread(), 1, 1, 2), budgets: [budgetJson('web', [2, 3])] })).toContain(
      'web-2: blocked-drain',
    ));

  it('counts a node that leaves only until it is gone', () =>
    expect(
      judge({ pods: replicas(spread(), 1, 2) }, [{ ...drainOf('w-1'), leaves: { forGood: true, keepsDisks: false } }]),
    ).toEqual([expect.stringMatching(/Pending at least until w-1 has left$/)]));
});

describe('pod affinity', () => {
  const db = (node: string, parts: Parameters<typeof podJson>[2] = {}): object => podJson('db-1', node, parts);
  const elsewhere = (namespaceSelector: object): ListedWorkloads => ({
    namespaces: [{ metadata: { name: 'data', labels: { team: 'db' } } }],
    pods: [
      ...replicas(following('db', HOSTNAME, { namespaceSelector }), 1),
      db('w-2', { metadata: { namespace: 'data' } }),
    ],
  });
  const terms = ['db', 'cache'].map((app) => ({ labelSelector: { matchLabels: { app } }, topologyKey: HOSTNAME }));
  const both = { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } } };

  it.each<readonly [string, ListedWorkloads]>([
    [
      'its partner is not started again',
      { pods: [...replicas(following('db'), 1), db('w-1', { metadata: { ownerReferences: [] } })] },
    ],
    [
      'the node of its partner is full',
      {
        nodes: zoned('a', 'b', 'c'),
        pods: [
          ...replicas({ ...following('db'), ...requesting({ cpu: '1' }) }, 1),
          db('w-2', { spec: requesting({ cpu: '2' }) }),
        ],
      },
    ],
    ['its partner is in a namespace that it does not select', elsewhere({ matchLabels: { team: 'web' } })],
    ['no single pod matches all its terms', { pods: [...replicas(both, 1), db('w-2'), podJson('cache-1', 'w-2')] }],
    ['the other node lacks the label', { nodes: zoned('a', ''), pods: replicas(following('web', 'zone'), 1) }],
    [
      'its group stays on a tainted node',
      { nodes: [...zoned('a', 'b'), nodeJson('w-3', TAINTED)], pods: replicas(following('web'), 1, 3) },
    ],
  ])('leaves a pod Pending if %s', (_what, lists) =>
    expect(judge(lists)).toContainEqual(expect.stringMatching(/^web-1: .*pod affinity/)),
  );

  it.each<readonly [string, ListedWorkloads]>([
    ['its partner moves too', { nodes: zoned('a', 'b', 'c'), pods: [...replicas(following('db'), 1), db('w-1')] }],
    ['its group moves as a whole', { nodes: zoned('a', 'b', 'c'), pods: replicas(following('web'), 1, 1) }],
    ['its partner is in a namespace that it selects', elsewhere({ matchLabels: { team: 'db' } })],
    ['it selects all namespaces', elsewhere({})],
  ])('lets a pod move if %s', (_what, lists) => expect(judge(lists)).toEqual([]));

  it('lets a pod follow a partner on another node of the batch', () =>
    expect(
      judge(
        { nodes: zoned('a', 'a', 'b'), pods: [...replicas(following('db', 'zone'), 1), db('w-2')] },
        ['w-1', 'w-2'].map(drainOf),
      ),
    ).toEqual([]));

  it('leaves pods Pending that wait for each other', () =>
    expect(judge({ pods: [...replicas(following('db'), 1), db('w-1', { spec: following('web') })] })).toHaveLength(2));
});

describe('the anti-affinity of another pod', () => {
  it.each(['w-2', 'w-1'])('on %s keeps a pod off the only node', (node) =>
    expect(judge({ pods: [podJson('db-1', node, { spec: avoiding('web') }), ...replicas({}, 1)] })).toEqual([
      expect.stringMatching(/^web-1: .*anti-affinity of other pods/),
    ]),
  );
});
