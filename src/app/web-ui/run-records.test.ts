import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { ownerOfThisProcess } from '../locks/lock-owner.ts';
import { CommandEnd } from '../journal/command-end.ts';
import { journalDirectory } from '../journal/run-journal.ts';
import { listRuns, readRun } from './run-records.ts';
import { runAndVerify } from '../flow/run-and-verify.ts';
import { applyCluster } from '../run/apply-cluster.ts';
import { reportJson } from '../../contract/report.ts';
import { VirtualClock } from '../../engine/virtual-clock.ts';
import { clusterOf, plainEntry } from '../../planners/testing/any-cluster.ts';
import { loadedOf, planOn } from '../../sim/deployment.ts';
import { SimOperator } from '../../sim/sim-operator.ts';
import { SimWorld } from '../../sim/sim-world.ts';
import { NO_PACKING } from '../../artifacts/packed-artifacts.ts';

let state = '';

beforeEach(() => {
  state = mkdtempSync(join(tmpdir(), 'runs-'));
  vi.stubEnv('XDG_STATE_HOME', state);
  mkdirSync(journalDirectory('demo'), { recursive: true });
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(state, { recursive: true });
});

const record = (fields: object): string => `${JSON.stringify({ seq: 1, time: new Date().toISOString(), ...fields })}\n`;
const write = (id: string, text: string): void => appendFileSync(join(journalDirectory('demo'), `${id}.jsonl`), text);
const started = (fields: object = {}): string => record({ type: 'run.started', steps: 1, ...fields });
const output = (line: string): string => record({ type: 'action.output', step: 'a', title: 'a', action: 0, line });

it('tells an active run from one whose process is gone', async () => {
  const owner = ownerOfThisProcess();
  write('1-of-an-earlier-version', started());
  write('2-killed', started({ owner: owner.replace(/\d+$/, '4194305') }));
  write('3-before-the-boot', started({ owner, time: '2020-01-01T00:00:00.000Z' }));
  write(
    '4-failed',
    `${started({ owner })}${output('x'.repeat(9000))}` +
      record({ type: 'run.finished', result: 'failed', durationMs: 5 }),
  );
  write('5-active', `${started({ owner })}${output('x'.repeat(9000))}`);
  write('6-torn', '{"seq":1');
  expect((await listRuns('demo')).runs.map((run) => run.state)).toEqual([
    'running',
    'failed',
    'unfinished',
    'unfinished',
    'unfinished',
  ]);
  expect(await listRuns('other')).toEqual({ cluster: 'other', runs: [] });
});

it('shows no success until the command has ended with one', async () => {
  const owner = ownerOfThisProcess();
  const ran = (id: string, by: string, end = new CommandEnd()): CommandEnd => {
    write(id, started({ owner: by }) + record({ type: 'run.finished', result: 'succeeded', durationMs: 5 }));
    end.follow(join(journalDirectory('demo'), `${id}.jsonl`));
    return end;
  };
  ran('1-killed-in-its-checks', owner.replace(/\d+$/, '4194305'));
  ran('2-skipped-a-node', owner).fail({});
  ran('3-passed', owner).succeed();
  ran('5-rest', owner, ran('4-repair', owner));
  expect((await listRuns('demo')).runs.map((run) => run.state).toReversed()).toEqual([
    'unfinished',
    'unfinished',
    'succeeded',
    'succeeded',
    'running',
  ]);
});

it('continues after the last whole record, also if one is longer than a part', async () => {
  const long = output('ü'.repeat(3_000_000));
  write('run', `${started()}${long.slice(0, 50)}`);
  const first = (await readRun('demo', 'run', 0))!;
  expect(first.events.map(({ type }) => type)).toEqual(['run.started']);
  expect(await readRun('demo', 'run', first.next)).toEqual({ events: [], next: first.next });
  write('run', long.slice(50));
  expect(await readRun('demo', 'run', first.next)).toMatchObject({
    events: [{ type: 'action.output' }],
    next: first.next + Buffer.byteLength(long),
  });
  expect(await readRun('demo', '../demo/run', 0)).toBeUndefined();
});

it('names what a run changed, and that the checks after it failed', async () => {
  const loaded = loadedOf(clusterOf({ ...plainEntry, nodes: plainEntry.nodes.slice(0, 1) }));
  const world = new SimWorld(loaded.cluster, new VirtualClock());
  const { fleet } = new SimOperator(world);
  const planned = { ...(await planOn(world, loaded)), fleet };
  world.steps = new Map(planned.plan.steps.map((step) => [step.id, step]));
  const finding = { code: 'pod-dns', severity: 'error', title: 'no names', evidence: [], why: '', fix: '' } as const;
  const running = runAndVerify(planned, {
    fleet,
    signal: new AbortController().signal,
    command: 'apply',
    applyCluster: (plan, context) => applyCluster(plan, { ...context, clock: world.clock, packing: NO_PACKING }),
    verify: async () => ({ report: reportJson([finding], []), exitCode: 7 }),
    watch: () => ({ onEvent: () => undefined, onLine: () => undefined, [Symbol.dispose]: () => undefined }),
  });
  expect((await world.clock.drive(running)).failed).toEqual([]);
  expect((await listRuns(planned.journalName)).runs).toMatchObject([
    { state: 'succeeded', changes: 'cp-1 joins', failedChecks: ['no names'] },
  ]);
}, 60_000);
