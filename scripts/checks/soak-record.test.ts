import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { runProgram } from '../../src/process/run-program.ts';
import { HISTORY, SoakRecord } from './soak-record.ts';

const NAMES = ['outages/cut', 'deploy/kill'];
let root = '';

const git = (...args: readonly string[]) =>
  runProgram('git', ['-c', 'user.name=t', '-c', 'user.email=t@example.com', '-c', 'commit.gpgsign=false', ...args], {
    cwd: root,
  });
const write = (path: string, text: string): void => writeFileSync(join(root, path), text);
const pending = async (since?: string) => (await SoakRecord.open(root)).pending(NAMES, since);
const ends = async (name: string, failed = 0, passed = 1) =>
  (await SoakRecord.open(root)).note({ name, passed, failed, seconds: 1 });

async function commit(code: string): Promise<void> {
  write('code.ts', code);
  await git('add', '--all');
  await git('commit', '--message', code);
}

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), 'kubewright-soak-'));
  await git('init');
  write('.gitignore', '.test-results/\n');
  await commit('first');
});

afterEach(() => rmSync(root, { recursive: true }));

it('continues with what has not passed, and starts again after a finished run', async () => {
  await ends('outages/cut');
  await ends('deploy/kill', 1);
  expect(await pending()).toEqual(['deploy/kill']);
  (await SoakRecord.open(root)).finish(NAMES);
  expect(await pending()).toEqual(NAMES);
});

it('keeps the progress of other topics when one is finished', async () => {
  for (const name of NAMES) await ends(name);
  (await SoakRecord.open(root)).finish(['deploy/kill']);
  expect(await pending()).toEqual(['deploy/kill']);
});

it('starts again after a change of the code, but not of a page', async () => {
  await ends('outages/cut');
  write('README.md', 'new');
  expect(await pending()).toEqual(['deploy/kill']);
  write('new.ts', 'new');
  expect(await pending()).toEqual(NAMES);
});

it('counts passes with the given commit and later ones', async () => {
  await ends('outages/cut');
  await commit('second');
  await ends('deploy/kill');
  await commit('third');
  expect([await pending('HEAD~2'), await pending('HEAD~1'), await pending('HEAD')]).toEqual([
    [],
    ['outages/cut'],
    NAMES,
  ]);
});

it('forgets a pass after a later failure', async () => {
  await ends('outages/cut');
  await commit('second');
  await ends('outages/cut', 1);
  expect(await pending('HEAD~1')).toEqual(NAMES);
});

it('continues with changes that are not committed, but credits no commit with them', async () => {
  write('code.ts', 'edited');
  await ends('outages/cut');
  expect(await pending()).toEqual(['deploy/kill']);
  write('code.ts', 'first');
  expect(await pending('HEAD')).toEqual(NAMES);
});

it('drops the result of a check during which the code was edited', async () => {
  const record = await SoakRecord.open(root);
  write('code.ts', 'edited');
  await record.note({ name: 'outages/cut', passed: 1, failed: 0, seconds: 1 });
  write('code.ts', 'first');
  expect(await pending('HEAD')).toEqual(NAMES);
});

it('records no pass for a check whose tests were all skipped', async () => {
  await ends('outages/cut', 0, 0);
  expect(await pending('HEAD')).toEqual(NAMES);
});

it('records how many tests a pass has skipped', async () => {
  await ends('deploy/kill');
  await (await SoakRecord.open(root)).note({ name: 'outages/cut', passed: 1, failed: 0, skipped: 2, seconds: 1 });
  const history = JSON.parse(readFileSync(join(root, HISTORY), 'utf8')) as Record<string, { skipped?: number }>;
  expect(NAMES.map((name) => history[name]!.skipped)).toEqual([2, undefined]);
});

it('names a damaged record', async () => {
  await ends('outages/cut');
  write('bench/results/soak.json', '<<<<<<< HEAD');
  await expect(pending()).rejects.toThrow('bench/results/soak.json is damaged');
});
