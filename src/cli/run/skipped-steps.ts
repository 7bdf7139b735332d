import type { VerifiedOutcome } from '../../app/flow/run-and-verify.ts';
import type { RunnablePlan } from '../../app/plans/runnable-plan.ts';
import type { NextJson } from '../../contract/report.ts';
import { ifLost } from '../../errors/advice.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import { say, type Terminal } from '../terminal.ts';

/** Reports steps that are not in the plan, because facts that they need were not seen. */
export function sayRefused(terminal: Terminal, refused: RunnablePlan['refused']): void {
  for (const line of refusedLines(refused)) say(terminal, line, 'skipped');
}

/** For a run that has skipped steps, which the same command would skip again. `again`: that command. */
export function adviceForSkipped(planned: RunnablePlan, again: string): NextJson | undefined {
  const flags = [...new Set(planned.refused.flatMap(({ allow }) => (allow === undefined ? [] : `--allow ${allow}`)))];
  if (flags.length === 0) return adviceForUnreached(planned, again) ?? adviceForStopped(planned, again);
  return { text: `check the skipped machines. If they are the right ones, run ${again} ${flags.join(' ')}` };
}

/** The reason for which a rollout stops has the ways to go on. */
function adviceForStopped({ refused }: RunnablePlan, again: string): NextJson | undefined {
  const stopped = refused.find(({ why }) => why.includes(' --allow '));
  return stopped && { text: `${stopped.why}. Then continue with ${again}` };
}

const RUN_AGAIN = /(, then|, and|\. Then| and) run the command again.*$/;

/** That of the first failure. After an edit of the file, `again` is another command than the user's. */
export function adviceForFailed({ failed, error }: VerifiedOutcome, again: string): NextJson | undefined {
  const hint = (error ?? failed[0]?.error)?.hint.replace(RUN_AGAIN, '');
  return hint === undefined ? undefined : { text: `${hint}. Then continue with ${again}` };
}

function adviceForUnreached({ refused, snapshot }: RunnablePlan, again: string): NextJson | undefined {
  const silent = refused.flatMap(({ hostId }) => {
    const host = hostId && snapshot.hosts[hostId];
    return hostId && host?.state === 'unreachable' && host.code === undefined ? hostId : [];
  });
  const [first] = silent;
  if (first === undefined) return undefined;
  return {
    text: `start ${nameRanges(silent)}, or repair the network. ${ifLost(first)}. Otherwise continue with ${again}`,
  };
}

/** Steps that several nodes lack for the same reason share a line. */
export function refusedLines(refused: RunnablePlan['refused']): readonly string[] {
  const groups = new Map<string, RunnablePlan['refused'][number][]>();
  for (const step of refused.filter(({ isImplied }) => isImplied !== true)) {
    const key = JSON.stringify([withoutNode(step, step.id), withoutNode(step, step.why)]);
    groups.set(key, [...(groups.get(key) ?? []), step]);
  }
  return [...groups.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return [];
    const nodes = [first, ...others].flatMap(({ hostId }) => hostId ?? []);
    return others.length === 0
      ? `${first.id}: ${first.why}`
      : `${withoutNode(first, first.id)} on ${nameRanges(nodes)}: ${withoutNode(first, first.why)}`;
  });
}

/** `prepare` for `w-1/prepare`. */
function withoutNode({ hostId }: RunnablePlan['refused'][number], text: string): string {
  return hostId === undefined ? text : text.replaceAll(`${hostId}/`, '');
}
