import type { UnknownJson } from '../../contract/report.ts';
import { AppError } from '../../errors/app-error.ts';
import { NO_COMMANDS } from '../../hosts/host.ts';
import { unknown, type Fact, type UnknownFact } from '../../plan/fact.ts';
import { moreTimeHint } from '../../hosts/timeout-factor.ts';

/** Errors of the workstation. They say nothing about the machine that was asked. */
const OF_THIS_MACHINE: ReadonlySet<string> = new Set(['program-missing', 'program-failed']);

/**
 * Turns the error of a look into a fact. For an unreachable machine, the fact contains the words of ssh and the next
 * thing to do. Throws errors that are not about the machine, such as defects and interruptions.
 */
export function unseenFact(error: unknown, signal: AbortSignal): Fact<never> {
  if (signal.aborted || !(error instanceof AppError) || OF_THIS_MACHINE.has(error.code)) throw error;
  const unreachable = { state: 'unreachable', why: error.message, advice: adviceOf(error).join('\n') } as const;
  if (error.code === 'sudo-refused') return { ...unreachable, code: error.code };
  if (error.found?.code === NO_COMMANDS) return { ...unreachable, code: NO_COMMANDS };
  if (error.code === 'host-unreachable')
    return error.retry === 'safe' ? { ...unreachable, mayPass: true } : unreachable;
  const isLate = error.code === 'remote-failed' && error.retry === 'safe';
  return isLate ? { ...unreachable, state: 'unknown' } : unknown(error.message);
}

/** Advice for one of several errors in a report: the machine's own words, then the hint. */
export function adviceOf({ details, hint }: AppError): readonly string[] {
  return [...details, `${NEXT}${hint}`];
}

const NEXT = 'next: ';

/** The hint in the advice about a machine. */
export const hintOf = ({ advice }: UnknownFact): string | undefined =>
  linesOf(advice)
    .findLast((line) => line.startsWith(NEXT))
    ?.slice(NEXT.length);

/** For each machine, why it was not seen, with its advice below. */
export function unseenLines(facts: readonly UnknownFact[]): readonly string[] {
  return facts.flatMap(({ why, advice }) => [why, ...linesOf(advice).map((line) => `  ${line}`)]);
}

/** How kubewright, curl, kubectl and etcdctl say that their own time ran out. */
const OUT_OF_TIME = /within [\d.]+ s\b|\bin time\b|curl: \(28\)|deadline exceeded|Client\.Timeout/;

export const isOutOfTime = ({ why }: { readonly why: string }): boolean => OUT_OF_TIME.test(why);

/**
 * Adds the advice about each machine to the first entry that the machine caused.
 * If time ran out elsewhere, one entry says how to wait longer.
 */
export function withAdvice(
  unknowns: readonly UnknownJson[],
  facts: Readonly<Record<string, Fact<unknown>>>,
): readonly UnknownJson[] {
  const told = new Set<string>();
  const advised = unknowns.map((entry) => {
    const fact = entry.node === undefined ? undefined : facts[entry.node];
    if (
      entry.node === undefined ||
      fact === undefined ||
      fact.state === 'known' ||
      fact.advice === undefined ||
      fact.why !== entry.why ||
      told.has(entry.node)
    )
      return entry;
    told.add(entry.node);
    return { ...entry, advice: linesOf(fact.advice) };
  });
  const late = advised.findLast((entry) => isOutOfTime(entry) && !told.has(entry.node ?? ''));
  return advised.map((entry) => (entry === late ? { advice: [`next: ${moreTimeHint()}`], ...entry } : entry));
}

function linesOf(advice: string | undefined): readonly string[] {
  return advice === undefined ? [] : advice.split('\n');
}
