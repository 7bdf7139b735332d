import { programFile } from '../../util/program-file.ts';
import type { CliContext } from '../context.ts';
import type { Shell } from './shells.ts';

/*
 * Each script asks kubewright itself, with all words up to the cursor. kubewright prints one proposal per line: the
 * whole word, a tab, and its meaning. If there are no proposals, the shell completes file names.
 */

/**
 * bash splits words at `=`. The script joins them for the question, and removes the part before `=` from the answers.
 * Works with bash 3.2 and newer.
 */
const BASH = programFile('cli/completion/completion.bash');

/** Works when it is sourced, and as a file in the function path. */
const ZSH = programFile('cli/completion/completion.zsh');

const FISH = programFile('cli/completion/completion.fish');

/** Scripts that a shell loads to complete command lines. */
export const completionScripts: Readonly<Record<Shell, string>> = { bash: BASH, zsh: ZSH, fish: FISH };

export function completion(this: CliContext, _flags: object, shell: Shell): void {
  this.terminal.stdout.write(completionScripts[shell]);
}
