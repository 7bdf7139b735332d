import * as fc from 'fast-check';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { anyHistory, WORKERS, type History } from './testing/any-history.ts';
import type { DamagedCluster } from './testing/damaged-cluster.ts';
import { PROPERTIES, type Property } from './testing/history-judge.ts';
import { liveHistory, type Lived, type Mutant } from './testing/live-history.ts';
import { shortened } from './testing/shortened.ts';

vi.setConfig({ testTimeout: 600_000, hookTimeout: 3_600_000 });

const { KUBEWRIGHT_SWEEP: sweep, KUBEWRIGHT_TEST_SEED: chosen } = process.env;
const seed = chosen === undefined ? (fc.readConfigureGlobal().seed ?? Date.now()) : Number(chosen);
const histories = await fc.sample(anyHistory, { seed, numRuns: sweep === 'all' || chosen !== undefined ? 200 : 24 });

const breaks = ({ faults }: Lived, property: Property): boolean => faults.some((each) => each.property === property);

async function counterexample(history: History, property: Property): Promise<readonly string[]> {
  const shortest = await shortened(history, async (each) => breaks(await liveHistory(each), property));
  return [`seed ${seed}: ${JSON.stringify(shortest)}`, ...(await liveHistory(shortest)).log];
}

describe('in any history', () => {
  const lived = new Map<History, Lived>();
  beforeAll(async () => {
    for (const history of histories) lived.set(history, await liveHistory(history));
  });

  it.each(Object.entries(PROPERTIES) as [Property, string][])('%s: %s', async (property) => {
    const [history] = [...lived].find(([, each]) => breaks(each, property)) ?? [];
    expect(history && (await counterexample(history, property)).join('\n')).toBeUndefined();
  });

  it('each property had occasions to fail', () => {
    const reached = [...lived.values()].flatMap(({ situations }) => situations);
    const counts = SITUATIONS.map((name) => ({ name, times: reached.filter((each) => each === name).length }));
    expect(counts.filter(({ times }) => times === 0)).toEqual([]);
  });
});

const SITUATIONS = [
  ...['kubelet setting', 'drained setting', 'sysctl', 'runtime', 'version'].map((key) => `a retry of a bad ${key}`),
  ...['is on hold', 'is unreachable', 'crash-loops', 'has undone the change', 'had passed its checks'].map(
    (state) => `a retry while the canary ${state}`,
  ),
  ...['a revert with a broken canary', 'a rollback with a broken canary', 'a change past a dead worker'],
  ...['a drain under a limit', 'a drain is due at the limit'],
  ...['exit code 0 while a node on hold waits', 'exit code 0 while a node without hold waits'],
  ...['a kill', 'an older file', '--allow failed-change'],
];

it('a rollback passes a canary that has undone the upgrade, and is down since', async () => {
  const { faults } = await liveHistory({
    controlPlanes: 1,
    events: [
      { is: 'upgrade', by: 'minor', harm: { atOnce: 'crash loop' } },
      { is: 'break', node: 'canary', how: 'crash loop' },
      { is: 'revert' },
    ],
  });
  expect(faults).toEqual([]);
});

type Apply = DamagedCluster['apply'];
const applying =
  (defective: (apply: Apply, allow: readonly string[], ill: DamagedCluster) => ReturnType<Apply>): Mutant =>
  (ill) => {
    const apply = ill.apply.bind(ill);
    ill.apply = (allow) => defective(apply, allow ?? [], ill);
  };
const ignoring = (code: string): Mutant =>
  applying((apply, allow) => apply([...allow, ...WORKERS.map((node) => `${code}=${node}`)]));

const leavesOutBrokenWorkers = applying((apply, allow, ill) => {
  ill.edit((entry) => ({
    ...entry,
    nodes: entry.nodes.map((node) => (ill.faults.has(node.name) ? { ...node, hold: true } : node)),
  }));
  return apply(allow);
});
const needsEveryWorker = applying(async (apply, allow, { world }) =>
  WORKERS.every((node) => world.machine(node).isUp)
    ? apply(allow)
    : { exitCode: 4, done: [], plans: [], next: undefined, skipped: [] },
);
const listsNothing = applying(async (apply, allow) => ({ ...(await apply(allow)), plans: [] }));

const TRIED = { is: 'change', key: 'kubelet setting', harm: { later: 'crash loop' }, until: 'w-1' } as const;
const DEAD = { is: 'break', node: 'w-2', how: 'unreachable' } as const;

it.each<[Property, string, Mutant, History['events']]>([
  [
    'spread',
    'forgets its canary',
    ignoring('failed-change'),
    [TRIED, { is: 'time passes' }, { is: 'hold', node: 'w-1' }, { is: 'retry' }],
  ],
  ['limit', 'counts no dead worker', ignoring('unavailable'), [DEAD, { is: 'change', key: 'drained setting' }]],
  ['revert', 'leaves out broken workers', leavesOutBrokenWorkers, [TRIED, { is: 'time passes' }, { is: 'revert' }]],
  ['progress', 'needs every worker', needsEveryWorker, [DEAD, { is: 'change', key: 'sysctl' }]],
  ['exit', 'lists nothing that waits', listsNothing, [TRIED]],
])('%s: notices a mutant that %s', async (property, _defect, mutant, events) => {
  const history = { controlPlanes: 1, limit: 1, events } as const;
  expect((await liveHistory(history)).faults).toEqual([]);
  expect(breaks(await liveHistory(history, mutant), property)).toBe(true);
});
