import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { sha256 } from '../../util/sha256.ts';
import type { Action } from '../action.ts';
import { FakeRoot, type CompiledRun } from '../testing/run-compiled.ts';

vi.setConfig({ testTimeout: 60_000 });

let root: FakeRoot;
beforeEach(() => void (root = new FakeRoot()));
afterEach(() => root.remove());

const run = (action: Action): CompiledRun => root.run([{ role: 'means', action }], { [sha256('new')]: 'new' });

it.each([
  ['a new file', undefined, 'plain', undefined],
  ['a file that a package has brought', 'old', 'plain', 'old'],
  ['a new secret', undefined, 'secret', undefined],
  ['a secret of kubewright 0.3.0, which kept no copy', 'old', 'secret', 'new'],
  ['a file that somebody has edited', 'old', 'edited', 'edited'],
] as const)('takes back %s', (_what, before, form, after) => {
  const path = root.at('own.conf');
  if (before !== undefined) writeFileSync(path, before);
  const was = form === 'secret' ? ({ hidden: true, isAsWanted: false } as const) : ({ absent: true } as const);
  const file = { path, mode: '600', owner: String(process.getuid?.()), content: [{ text: sha256('new') }] };
  expect(run({ kind: 'file', ...file, was, followsPackages: true }).exitCode).toBe(0);
  if (form === 'edited') writeFileSync(path, 'edited');
  const notice: unknown = expect.stringContaining('stays as it is');
  const output = after === before ? [] : [notice];
  expect(run({ kind: 'file-restored', path })).toMatchObject({ exitCode: 0, output });
  // A secret that stays keeps its record, so that `reset` names it.
  expect(root.ledger().some((line) => line.path === path)).toBe(after === 'new');
  expect(run({ kind: 'file-restored', path }).exitCode).toBe(0);
  expect(existsSync(path) ? root.read('own.conf') : undefined).toBe(after);
});

it('sets and restores each kernel setting that a pattern matches', () => {
  const folders = ['eth0', 'eth0.7', 'lo'].map((link) => `proc/sys/net/ipv4/conf/${link}`);
  for (const [index, folder] of folders.entries()) {
    mkdirSync(root.at(folder), { recursive: true });
    writeFileSync(root.at(folder, 'tag'), `${index}\n`);
  }
  const values = (): string => folders.map((folder) => root.read(folder, 'tag').trim()).join(' ');
  const name = 'net.ipv4.conf.*.tag';
  expect(run({ kind: 'sysctl', name: 'net.ipv4.conf.lxc*.tag', value: '8' }).exitCode).toBe(0);
  run({ kind: 'sysctl', name, value: '9', except: ['net.ipv4.conf.l*.tag'] });
  expect(values()).toBe('9 9 2');
  run({ kind: 'sysctl-restored', name });
  expect(values()).toBe('0 1 2');
});

it.each([
  [`echo "it's $KUBEWRIGHT_NODE"`, 30, 0, "it's w-1"],
  ['(exit 75)\necho on', 30, 1, 'the command ended with exit code 75'],
  ['tail -f /dev/null', 1, 1, 'the command did not end in time'],
])("runs the user's command %j", (text, timeoutSeconds, exitCode, line) => {
  expect(run({ kind: 'user-command', node: 'w-1', where: 'node', run: text, timeoutSeconds })).toMatchObject({
    exitCode,
    output: [line],
  });
});

it('prints the line for addresses that the cluster file lacks, without other text of the node', () => {
  root.standIn('kubectl', "printf '%s\\n' 10.0.0.21 w-1 203.0.113.7 w-1.example.com 'a], role: x'");
  const cloud = { own: ['10.0.0.21'], extra: ['203.0.113.7'], given: [] };
  expect(
    run({ kind: 'kubelet-certificate', node: 'w-1', address: '10.0.0.21', deadlineSeconds: 0, cloud }),
  ).toMatchObject({ exitCode: 1, output: [expect.stringContaining('extraAddresses: [203.0.113.7, w-1.example.com]')] });
});
