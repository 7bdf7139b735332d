import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { CLUSTER_CA, manifestPath } from '../facts/kubernetes-paths.ts';
import type { SimWorld } from './sim-world.ts';
import { anyWorkloadHistory, type WorkloadEvent, type WorkloadHistory } from './testing/any-workload-history.ts';
import { workloadLives, type LivedWorkloads, type WorkloadMutant } from './testing/live-workload-history.ts';
import { shortened } from './testing/shortened.ts';
import { fileLoader } from './testing/workload-files.ts';
import { WORKLOAD_PROPERTIES, type WorkloadProperty } from './testing/workload-judge.ts';

vi.setConfig({ testTimeout: 600_000, hookTimeout: 3_600_000 });

const folder = mkdtempSync(join(tmpdir(), 'kw-histories-'));
afterAll(() => rmSync(folder, { recursive: true }));
const live = workloadLives(fileLoader(folder));

const { KUBEWRIGHT_SWEEP: sweep, KUBEWRIGHT_TEST_SEED: chosen } = process.env;
const seed = chosen === undefined ? (fc.readConfigureGlobal().seed ?? Date.now()) : Number(chosen);
const numRuns = sweep === 'all' || chosen !== undefined ? 200 : 24;
const histories = await fc.sample(anyWorkloadHistory, { seed, numRuns });

const breaks = ({ faults }: LivedWorkloads, property: WorkloadProperty): boolean =>
  faults.some((each) => each.property === property);

describe('in any history of a cluster with pods', () => {
  const lived = new Map<WorkloadHistory, LivedWorkloads>();
  beforeAll(async () => {
    for (const history of histories) lived.set(history, await live(history));
  });

  it.each(Object.entries(WORKLOAD_PROPERTIES) as [WorkloadProperty, string][])('%s: %s', async (property) => {
    const [history] = [...lived].find(([, each]) => breaks(each, property)) ?? [];
    const shortest = history && (await shortened(history, async (each) => breaks(await live(each), property)));
    const lines = shortest && [`seed ${seed}: ${JSON.stringify(shortest)}`, ...(await live(shortest)).log];
    expect(lines?.join('\n')).toBeUndefined();
  });

  it('operations have run, because refusals alone would keep every property', () => {
    const ends = new Set<string>([...lived.values()].flatMap((each) => each.ends));
    const operations = ['join', 'remove', 'restore', 'rotate', 'upgrade', 'reboot', 'request', 'issuer'];
    expect(operations.filter((name) => !ends.has(`${name}: done`))).toEqual([]);
  });
});

const MINOR = { is: 'upgrade', by: 'minor' } as const;
const PATCH = { is: 'upgrade', by: 'patch' } as const;
const OLDER = { is: 'older file', age: 1 } as const;
const LARGE_REQUEST = [{ is: 'request', size: 'large' }] as const;
const LOST_SYSCTLS = [{ is: 'hand edit', of: 'sysctls', worker: 0 }, PATCH] as const;
const OLD_WORKLOAD = [{ is: 'pod security' }, { is: 'reboot', worker: 0 }] as const;
const DEAD_CANARY = [{ is: 'kubelet setting', isTried: true }, { is: 'dies', worker: 0 }, { is: 'join' }] as const;
const OLD_ETCD = [{ is: 'etcd patch' }, OLDER] as const;

const GATHERED = [{ is: 'webhook', replicas: 2 }, MINOR] as const;
const ONE_BY_ONE = [{ is: 'webhook', replicas: 2, hasBudget: true }, MINOR] as const;
const HALF_RESTORED = [
  { is: 'webhook', replicas: 1, isExempt: true },
  { is: 'restore', dies: 1 },
] as const;
const OLD_CA = [{ is: 'rotate', what: 'ca' }, OLDER] as const;

/** The shortest histories for faults of earlier releases. The pattern shows that the run has met the danger. */
it.each<[string, WorkloadHistory['controlPlanes'], readonly WorkloadEvent[], RegExp]>([
  ['a request preempts the database', 3, LARGE_REQUEST, /refused.*--allow pod-loss=cp-1/s],
  ['a new issuer', 3, [{ is: 'issuer' }], /done.*cp-3\/kube-apiserver/s],
  [
    'an upgrade drops a manual setting',
    1,
    [{ is: 'hand edit', of: 'kubelet', worker: 0 }, PATCH],
    /refused.*flags-dropped=w-1/s,
  ],
  ['an upgrade drops a sysctl that a pod needs', 1, LOST_SYSCTLS, /refused.*SysctlForbidden/s],
  ['apply undoes that edit as drift', 1, [LOST_SYSCTLS[0], { is: 'retry' }], /refused.*SysctlForbidden/s],
  ['Pod Security rejects the next pod of an old workload', 1, OLD_WORKLOAD, /refused.*legacy: violates/s],
  ['a worker joins while the canary is down', 1, DEAD_CANARY, /failed.*is skipped/s],
  ['a worker dies in the restore of a webhook', 1, HALF_RESTORED, /webhooks-restored.*w-2\/join failed/s],
  ['an older file names the retired CA', 1, OLD_CA, /done.*refused.*has retired the key/s],
  ['an older file lowers etcd', 1, OLD_ETCD, /done.*refused.*--allow downgrade/s],
  ['two drains gather the pods of a webhook', 1, GATHERED, /refused.*--allow webhook-outage=w-2/s],
  ['a budget keeps one pod of that webhook', 1, ONE_BY_ONE, /done.*w-2\/drain/s],
])('example: %s', async (_title, controlPlanes, events, danger) => {
  const { faults, log } = await live({ controlPlanes, events });
  expect(faults, log.join('\n')).toEqual([]);
  expect(log.join('\n')).toMatch(danger);
});

function forgetsIssuer(world: SimWorld): void {
  const [machine, path] = [world.machine('cp-1'), manifestPath('kube-apiserver')];
  const text = machine.text(path);
  if (text.includes('id-0.example'))
    machine.write(path, text.replace('issuer=https://kubernetes.', 'issuer=https://x.'));
}

function bringsCaBack(): (world: SimWorld) => void {
  let first: string | undefined;
  return (world) => {
    const machine = world.machine('cp-1');
    first ??= machine.text(CLUSTER_CA);
    if (world.machine('w-3').hasKubelet) machine.write(CLUSTER_CA, first);
  };
}

const everywhere = (code: string): WorkloadMutant => ({ allows: [code] });

it.each<
  [readonly WorkloadProperty[], string, WorkloadMutant, WorkloadHistory['controlPlanes'], readonly WorkloadEvent[]]
>([
  [['budget', 'pods'], 'lets kubelets preempt', everywhere('pod-loss'), 3, LARGE_REQUEST],
  [['edits', 'pods'], 'drops manual values', { allows: ['flags-dropped', 'pod-loss'] }, 1, LOST_SYSCTLS],
  [['versions'], 'lowers etcd', everywhere('downgrade'), 1, OLD_ETCD],
  [['spread'], 'forgets its canary', { allows: ['failed-change=w-1'] }, 1, DEAD_CANARY],
  [['credentials'], 'forgets the old issuer', { meddles: forgetsIssuer }, 1, [{ is: 'issuer' }]],
  [['trust'], 'brings the old CA back', { meddles: bringsCaBack() }, 1, [{ is: 'rotate', what: 'ca' }, { is: 'join' }]],
])('%j: notices a mutant that %s', async (properties, _defect, mutant, controlPlanes, events) => {
  const lived = await live({ controlPlanes, events }, mutant);
  expect(
    properties.filter((each) => !breaks(lived, each)),
    lived.log.join('\n'),
  ).toEqual([]);
});
