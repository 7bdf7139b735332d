import { nameRanges } from '../util/name-ranges.ts';
import type { AppErrorOptions } from './app-error.ts';

/** What to do next: a complete command, or a step for a person. Errors, findings and damages all give it. */
export interface Advice {
  /** Imperative. */
  readonly text: string;
  /** Absent if a person must act or decide. Without the options that name the cluster file and the login. */
  readonly command?: string | undefined;
}

type Allowing = Pick<AppErrorOptions, 'allow' | 'hasSaferWay'>;

/** The options of an error whose advice is the user's own command with these values of `--allow`. */
export const allowing = (allow: readonly string[]): Allowing => ({ allow });

/** The same if the hint has a safer way, which then stays the advice. Without values, no flag passes. */
export const orAllowing = (allow: readonly string[]): Allowing =>
  allow.length === 0 ? {} : { allow, hasSaferWay: true };

/** The advice of a list of findings is that of the one to fix first. */
export const fixFirst = ({ node, fix }: { readonly node?: string | undefined; readonly fix: string }): string =>
  node === undefined ? fix : `for ${node}: ${fix}`;

/** For a refusal whose cause is a node that is down. */
export const verifyAdvice = (nodes: readonly string[]): Advice =>
  runAdvice('kubewright verify', `which shows how to repair or remove ${nameRanges(nodes)}`);

export const runAdvice = (command: string, effect: string): Advice => ({ text: `run ${command}, ${effect}`, command });

/** Follows the advice to start a machine. Only a person knows whether that is possible. */
export const ifLost = (node: string): string =>
  `If ${node} will not come back, run kubewright node remove --dead ${node}`;

/** For unreachable machines that `node remove` cannot take out: they have no Node, or no API server answers. */
export const startOrDrop = (nodes: readonly string[]): string =>
  `start ${nameRanges(nodes)}, or repair the network or the login, and run the command again. If a machine will not come back, remove it from the cluster file`;

/** The options of an error with this advice. `options`: the words that complete its command, such as ` -f FILE`. */
export function advising({ text, command }: Advice, options: string): { hint: string; command?: string } {
  if (command === undefined) return { hint: text };
  return { hint: text.replace(command, () => `${command}${options}`), command: `${command}${options}` };
}
