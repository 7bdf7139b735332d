import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { compileActions } from '../compile.ts';
import { DEFAULT_DRAIN } from '../../model/rollout.ts';
import { evictShell } from './evict-shell.ts';

interface NodeState {
  readonly mark: string;
  readonly isCordoned: boolean;
}

/** Keeps the node in files of the working directory. Like the real one, its drain cordons first. */
const KUBECTL = `#!/bin/sh
for last; do :; done
case "$*" in
  *' rollout '* | *' get pods '* | *' volumeattachments '*) ;;
  *annotations*) cat mark ;;
  *unschedulable*) [ ! -e cordoned ] || printf true ;;
  *' annotate '*=*) printf %s "\${last#*=}" > mark ;;
  *' annotate '*) : > mark ;;
  *' uncordon '*) rm -f cordoned ;;
  *' drain '*) cp mark mark-at-drain; : > cordoned; \
[ ! -e blocked ] || { echo 'cannot delete Pods that declare no controller' >&2; exit 1; } ;;
  *) echo "unexpected: $*" >&2; exit 2 ;;
esac
`;

function drain({ mark, isCordoned }: NodeState, isBlocked: boolean) {
  const directory = mkdtempSync(join(tmpdir(), 'kw-drain-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const at = (name: string): string => join(directory, name);
  writeFileSync(at('kubectl'), KUBECTL, { mode: 0o755 });
  writeFileSync(at('mark'), mark);
  if (isCordoned) writeFileSync(at('cordoned'), '');
  if (isBlocked) writeFileSync(at('blocked'), '');
  const { script } = compileActions([{ role: 'means', action: { kind: 'node-drained', node: 'w-1' } }]);
  const shell = script
    .replace(/^export PATH=.*$/m, `export PATH=${directory}:/usr/bin:/bin`)
    .replaceAll('/run/kubewright', directory);
  const { status } = spawnSync('sh', ['-c', `cd ${directory}\n${shell}`], {
    env: { KW_IN: directory, KW_NONCE: 'n', HOME: directory },
  });
  return {
    status,
    markAtDrain: readFileSync(at('mark-at-drain'), 'utf8'),
    mark: readFileSync(at('mark'), 'utf8'),
    isCordoned: existsSync(at('cordoned')),
  };
}

const OURS = [
  ['accepts pods', { mark: '', isCordoned: false }],
  ['an interrupted run has cordoned', { mark: 'begun', isCordoned: true }],
  ['a person has uncordoned after a drain', { mark: 'true', isCordoned: false }],
  ['a person had cordoned, and has uncordoned after a drain', { mark: 'cordoned-before', isCordoned: false }],
] as const;

it.each(OURS)('marks a node that %s, before and after the drain', (_what, node) => {
  expect(drain(node, false)).toEqual({ status: 0, markAtDrain: 'begun', mark: 'true', isCordoned: true });
});

it.each(OURS)('uncordons a node that %s if the drain fails', (_what, node) => {
  expect(drain(node, true)).toMatchObject({ status: 1, mark: '', isCordoned: false });
});

it('keeps the cordon of a person, also if the drain fails', () => {
  const node = { mark: '', isCordoned: true };
  expect(drain(node, false)).toMatchObject({ status: 0, mark: 'cordoned-before', isCordoned: true });
  expect(drain(node, true)).toMatchObject({ status: 1, mark: '', isCordoned: true });
});

it.each([
  ['no pod has left', ':', 600],
  ['a pod left before this drain', 'touch -d @900 progress', 600],
  ['a pod has left', 'touch -d @1400 progress', 1000],
  ['pods keep leaving', 'touch -d @2100 progress', 1200],
])('the time for a node in a batch of two, if %s', (_what, event, seconds) => {
  const cwd = mkdtempSync(join(tmpdir(), 'kw-drain-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const shell = `${evictShell({ node: 'w-1' }, DEFAULT_DRAIN)}
date() { if [ "$1" = -r ]; then command date "$@"; else echo 1000; fi; }
KW_FACTOR=1 batch=. BATCH_SIZE=2 batch_began=1000 began=1000; ${event}; seconds_left`;
  expect(spawnSync('sh', ['-c', shell], { cwd, encoding: 'utf8' }).stdout).toBe(`${seconds}\n`);
});
