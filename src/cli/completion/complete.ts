import {
  proposeCompletions,
  type Application,
  type InputCompletion,
  type StricliDynamicCommandContext,
} from '@stricli/core';
import { harmless } from '../../render/harmless.ts';
import type { CliContext } from '../context.ts';

const FLAG_WITH_VALUE = /^(?<flag>--?[A-Za-z][\w-]*)=(?<value>.*)$/;

/**
 * Proposals for the last of `words`, one line each for the shell: the whole word, a tab, and its meaning.
 * There are none after `--`, because the words of another program start there.
 */
export async function completionLines(
  application: Application<CliContext>,
  words: readonly string[],
  context: StricliDynamicCommandContext<CliContext>,
): Promise<readonly string[]> {
  const before = words.slice(0, -1);
  const current = words.at(-1) ?? '';
  if (before.includes('--')) return [];
  const { flag, value = '' } = FLAG_WITH_VALUE.exec(current)?.groups ?? {};
  if (flag === undefined)
    return (await proposeCompletions(application, [...before, current], context)).map((proposal) => line(proposal));
  const proposals = await proposeCompletions(application, [...before, flag, value], context);
  return proposals.filter(({ kind }) => kind === 'argument:value').map((proposal) => line(proposal, `${flag}=`));
}

function line({ completion, brief }: InputCompletion, prefix = ''): string {
  return `${prefix}${harmless(completion)}\t${harmless(brief)}`;
}
