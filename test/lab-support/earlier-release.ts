import { mkdir, readdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { ROOT, start } from './kubewright.ts';

/** A shallow clone does not have these commits. */
const COMMITS = { '0.1.0': '5601b6c', '0.5.0': 'b5d599df', '0.6.0': '7b00bf59' } as const;

export interface EarlierRelease {
  /** Runs that kubewright and returns its output. Throws if it does not end with 0. */
  readonly run: (...words: readonly string[]) => Promise<string>;
  readonly remove: () => Promise<unknown>;
}

/** Makes a git worktree of an earlier kubewright in a new directory. It uses the npm packages of this checkout. */
export async function checkOutRelease(version: keyof typeof COMMITS, directory: string): Promise<EarlierRelease> {
  await outputOf('git', ['-C', ROOT, 'worktree', 'add', '--detach', directory, COMMITS[version]]);
  // With one link to all of node_modules, both versions would share `.cache`,
  // and the old one would find the current assets.
  const packages = (await readdir(join(ROOT, 'node_modules'))).filter((name) => !name.startsWith('.'));
  await mkdir(join(directory, 'node_modules'));
  await Promise.all(
    packages.map((name) => symlink(join(ROOT, 'node_modules', name), join(directory, 'node_modules', name))),
  );
  return {
    run: (...words) => outputOf(join(directory, 'bin', 'kubewright'), words),
    remove: () => outputOf('git', ['-C', ROOT, 'worktree', 'remove', '--force', directory]),
  };
}

async function outputOf(program: string, words: readonly string[]): Promise<string> {
  // Otherwise today's predictions would judge the steps of the earlier release.
  const { exitCode, stdout, stderr } = await start(program, words, { env: { NODE_OPTIONS: '' } }).ended;
  if (exitCode !== 0) throw new Error(`${program} ${words.join(' ')} ended with ${exitCode}\n${stderr}\n${stdout}`);
  return stdout;
}
