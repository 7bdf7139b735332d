import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import type { Action } from '../action.ts';
import type { CompiledRun, FakeRoot } from './run-compiled.ts';

/** Runs an action for real, with these directories of the host below the fake root. */
export function runMoved(
  root: FakeRoot,
  action: Action,
  directories: readonly string[],
): Pick<CompiledRun, 'exitCode' | 'output'> {
  const inputs = root.at('inputs');
  mkdirSync(inputs, { recursive: true });
  const script = directories.reduce(
    (shell, directory) => shell.replaceAll(directory, root.at(directory)),
    root.scriptOf([{ role: 'means', action }]),
  );
  const { status, stdout } = spawnSync('sh', ['-c', `exec 2>&1\n${script}`], {
    encoding: 'utf8',
    env: { KW_IN: inputs, KW_NONCE: 'n', KW_RUN: 'r', HOME: root.path },
    cwd: '/',
  });
  return { exitCode: status, output: stdout.split('\n') };
}
