import type { TroubleFacts } from '../../facts/diagnosis/trouble-facts.ts';
import type { CauseRule, Explanation, FailureEvidence } from './cause.ts';

/** Where to search for a text. `output` is the output of the failed script. */
export type Source = 'output' | 'kubelet' | 'runtime' | 'containers';

const linesOf: Readonly<Record<Exclude<Source, 'output'>, (facts: TroubleFacts) => readonly string[]>> = {
  kubelet: ({ kubeletLog }) => kubeletLog,
  runtime: ({ runtimeLog }) => runtimeLog,
  containers: ({ ended }) => ended.flatMap(({ log }) => log),
};

/** A line that shows the cause, with the match of the pattern. */
export interface Found {
  readonly line: string;
  readonly words: RegExpExecArray;
}

/**
 * Returns the newest matching line from the first source that has one. Escaped quotes are replaced by plain ones first.
 */
export function findWords(
  { output, facts }: FailureEvidence,
  sources: readonly Source[],
  pattern: RegExp,
): Found | undefined {
  for (const source of sources) {
    const lines = source === 'output' ? output : linesOf[source](facts);
    for (const line of lines.toReversed()) {
      const words = pattern.exec(line.replaceAll(/\\+"/g, '"'));
      if (words !== null) return { line, words };
    }
  }
  return undefined;
}

export interface TextCause extends Omit<CauseRule, 'explain'> {
  readonly in: readonly Source[];
  readonly pattern: RegExp;
  /** Gets the node and the groups of the pattern. */
  readonly say: (node: string, ...groups: readonly string[]) => string;
}

/** Defines a cause that programs report themselves, in a text that does not change. */
export function defineTextCause({ in: sources, pattern, say, ...rule }: TextCause): CauseRule {
  const explain = (evidence: FailureEvidence): Explanation | undefined => {
    const found = findWords(evidence, sources, pattern);
    if (found === undefined) return undefined;
    const [, ...groups] = found.words;
    return {
      what: say(evidence.node, ...groups.map((group) => group ?? '')),
      seen: evidence.output.includes(found.line) ? [] : [found.line],
    };
  };
  return { ...rule, explain };
}
