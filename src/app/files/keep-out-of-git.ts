import { existsSync } from 'node:fs';
import { appendFile, readFile, realpath } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { AppError } from '../../errors/app-error.ts';
import { runProgram } from '../../process/run-program.ts';
import { command } from '../../shell/quote.ts';
import { allowMissing } from '../../util/allow-missing.ts';
import { systemWords } from '../../util/system-words.ts';
import { fileBehind } from './write-whole.ts';

const GIT_DEADLINE_MS = 30_000;

/**
 * Makes Git ignore a file that is about to get a secret, with a line in the `.gitignore` next to it. That happens in a
 * work tree, and in or below the folder of the cluster file, which may become one. Other folders get no such file,
 * because people give kubectl all the files of a folder.
 * Throws `refused` if Git tracks the file, which no line changes, and `local-file`.
 */
export async function keepOutOfGit(path: string, clusterFile: string | undefined): Promise<void> {
  const file = await fileBehind(path);
  const [folder, name] = [await realpath(dirname(file)), basename(file)];
  const folders = withParents(folder);
  const isWorkTree = folders.some((each) => existsSync(join(each, '.git')));
  const project = clusterFile && (await realpath(dirname(resolve(clusterFile))).catch(allowMissing));
  if (!isWorkTree && !folders.some((each) => each === project)) return;

  const ask = async (...words: readonly string[]): Promise<boolean | undefined> =>
    isWorkTree ? askGit(folder, [...words, '--', `./${name}`]) : undefined;
  if ((await ask('--literal-pathspecs', 'ls-files', '--error-unmatch')) === true)
    throw new AppError('refused', `Git tracks ${path}, so the next commit would contain its key; nothing was written`, {
      hint: `run ${command('git', '-C', folder, 'rm', '--cached', '--', name)}, or name another file`,
    });
  const isIgnored = await ask('check-ignore', '--quiet');
  if (isIgnored === true) return;

  const list = join(folder, '.gitignore');
  const line = `/${name.replaceAll(/[\\*?[ ]/g, String.raw`\$&`).replaceAll(/[\r\n]/g, '?')}`;
  try {
    const before = (await readFile(list, 'utf8').catch(allowMissing)) ?? '';
    if (isIgnored === undefined && before.split(/\r?\n/).includes(line)) return;
    await appendFile(list, `${before === '' || before.endsWith('\n') ? '' : '\n'}${line}\n`);
  } catch (cause) {
    throw new AppError('local-file', `${name} cannot be added to ${list}: ${systemWords(cause)}`, {
      hint: 'make that file writable, or name a file outside the repository',
      cause,
    });
  }
}

const withParents = (folder: string): readonly string[] =>
  dirname(folder) === folder ? [folder] : [folder, ...withParents(dirname(folder))];

/** Undefined if Git is not installed, or does not open the repository, such as one of another user. */
async function askGit(cwd: string, words: readonly string[]): Promise<boolean | undefined> {
  // In a hook of Git, these name the hook's repository by relative paths.
  const env = { GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: undefined };
  return runProgram('git', words, { cwd, env, expect: [0, 1], deadlineMs: GIT_DEADLINE_MS }).then(
    ({ exitCode }) => exitCode === 0,
    () => undefined,
  );
}
