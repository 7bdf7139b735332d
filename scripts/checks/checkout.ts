import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '../../src/process/run-program.ts';

/** Lines that git prints for this checkout. Throws with its message. */
async function git(root: string, ...args: readonly string[]): Promise<readonly string[]> {
  const { stdout } = await runProgram('git', ['-c', 'core.quotePath=false', ...args], { cwd: root });
  return stdout.split('\n').filter((line) => line !== '');
}

/** The id of a commit that is given by any name. Undefined if the checkout does not know it. */
export async function commitOf(root: string, name: string): Promise<string | undefined> {
  const { exitCode, stdout } = await runProgram(
    'git',
    ['rev-parse', '--verify', '--quiet', '--end-of-options', `${name}^{commit}`],
    { cwd: root, expect: 'any' },
  );
  return exitCode === 0 ? stdout.trim() : undefined;
}

/** Whether `commit` is `since` or comes after it. False for a commit that the checkout does not know. */
export async function isSince(root: string, commit: string, since: string): Promise<boolean> {
  const { exitCode } = await runProgram('git', ['merge-base', '--is-ancestor', '--end-of-options', since, commit], {
    cwd: root,
    expect: 'any',
  });
  return exitCode === 0;
}

/** All files that exist and that git does not ignore, also new ones. */
export async function filesOf(root: string): Promise<readonly string[]> {
  const listed = await git(root, 'ls-files', '--cached', '--others', '--exclude-standard');
  return [...new Set(listed)].filter((path) => existsSync(join(root, path))).sort();
}

/** Files that were added, changed or deleted since the checkout left `commit`, committed or not. */
export async function changedSince(root: string, commit: string): Promise<readonly string[]> {
  const changed = await git(root, 'diff', '--name-only', '--no-renames', '--merge-base', commit, '--');
  return [...changed, ...(await git(root, 'ls-files', '--others', '--exclude-standard'))].sort();
}

/** Changes if the name or the content of a file that counts changes. */
export async function digestOf(root: string, counts: (path: string) => boolean): Promise<string> {
  const hash = createHash('sha256');
  for (const path of (await filesOf(root)).filter(counts)) {
    const content = readFileSync(join(root, path));
    hash.update(`${path} ${content.length}\n`).update(content);
  }
  return hash.digest('hex');
}
