import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { ownerOfThisProcess } from '../locks/lock-owner.ts';
import { journalDirectory } from '../journal/run-journal.ts';
import { listRuns, readRun } from './run-records.ts';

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
