import { argumentsOf, blocksUnder } from '../docs/documents.ts';

/** The words of the README's commands for a first cluster, without the name of the program. */
export interface ReadmeCommands {
  readonly init: readonly string[];
  readonly plan: readonly string[];
  readonly apply: readonly string[];
  readonly kubeconfig: readonly string[];
  readonly kubectl: readonly string[];
}

/** Throws if the README has other commands than the tests run. */
export function readmeCommands(): ReadmeCommands {
  const lines = (blocksUnder('README.md#use-your-own-machines', 'sh')[0] ?? '').trim().split('\n');
  const wordsOf = (index: number, program: string, verb?: string): readonly string[] => {
    const words = lines.length === 5 ? argumentsOf(program, lines[index] ?? '') : undefined;
    if (words !== undefined && (verb === undefined || words[0] === verb)) return words;
    throw new Error(`the README's commands are not init, plan, apply, kubeconfig and kubectl:\n${lines.join('\n')}`);
  };
  return {
    init: wordsOf(0, 'kubewright', 'init'),
    plan: wordsOf(1, 'kubewright', 'plan'),
    apply: wordsOf(2, 'kubewright', 'apply'),
    kubeconfig: wordsOf(3, 'kubewright', 'kubeconfig'),
    kubectl: wordsOf(4, 'kubectl'),
  };
}

/** Replaces the values of flags, as a reader does for their own machines. */
export function withValues(words: readonly string[], values: Readonly<Record<string, string>>): readonly string[] {
  return words.map((word, index) => values[words[index - 1] ?? ''] ?? word);
}
