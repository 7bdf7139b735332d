import type { FindingJson, ReportJson } from '../../../src/contract/report.ts';
import { ask } from '../on-machine.ts';
import type { CaseCluster } from './case-cluster.ts';
import { followAdvice } from './follow-advice.ts';
import type { Damage } from './list-damages.ts';
import { inflict, servesSoon } from './try-damage.ts';

export interface TriedPair {
  readonly damages: readonly string[];
  readonly result: 'repaired' | 'person' | 'failed';
  /** Damages that nothing has named or repaired, and with which the cluster serves. Their pair does not count. */
  readonly harmless: readonly string[];
  /** Other damages that no `verify` has named. */
  readonly unnamed: readonly string[];
  readonly commands: readonly string[];
  readonly lastAdvice: string;
}

/** The advice at which a damage of a group may end. */
const MANUAL_STEPS: Readonly<Record<string, RegExp>> = { etcd: /^was the data moved/ };

function names({ severity, code, node, title, evidence }: FindingJson, { effect, subject }: Damage): boolean {
  if (severity !== 'error' || code === 'node-not-ready') return false;
  if (effect === 'boot') return node === subject;
  return ['object-damaged', 'addon-missing'].includes(code) && [title, ...evidence].join(' ').includes(subject);
}

/** Makes two damages at once, and follows kubewright's advice. */
export async function tryPair(pair: readonly Damage[], cluster: CaseCluster): Promise<TriedPair> {
  const inflicted = await inflict(...pair);
  const stateOf = async ({ machine, state }: Damage): Promise<string> => (await ask(machine, state)).stdout;
  const unnamed = new Set(pair);
  let early: readonly string[] | undefined;
  const note = (json: string): void => {
    const { findings = [] } = JSON.parse(json) as Partial<ReportJson>;
    for (const damage of pair) if (findings.some((each) => names(each, damage))) unnamed.delete(damage);
  };
  const run: CaseCluster['kubewright'] = async (words) => {
    const ended = await cluster.kubewright(words);
    if (early === undefined) {
      note(ended.stdout);
      early = await Promise.all(pair.map(stateOf));
    } else if (ended.exitCode !== 0 && unnamed.size > 0)
      // The first cause may have hidden the second. The driver does not get this report.
      note((await cluster.kubewright(['verify', '-o', 'json'])).stdout);
    return ended;
  };
  const { commands, isHealthy, lastAdvice, circle } = await followAdvice(cluster.file, { run });
  const isWell = isHealthy && (await servesSoon(cluster.machine('cp-1')));
  const late = await Promise.all(pair.map(stateOf));
  // A program may have made its file again before the first repair.
  const isUntouched = (damage: Damage, at: number): boolean =>
    commands.length === 0 || [inflicted.get(damage), early?.[at]].includes(late[at]);
  const harmless = pair.filter((damage, at) => isWell && unnamed.has(damage) && isUntouched(damage, at));
  for (const { machine, undo } of harmless) await ask(machine, undo);
  const isForPerson = circle === undefined && pair.some(({ group }) => MANUAL_STEPS[group]?.test(lastAdvice));
  return {
    damages: pair.map(({ name }) => name),
    result: isWell ? 'repaired' : isForPerson ? 'person' : 'failed',
    harmless: harmless.map(({ name }) => name),
    unnamed: [...unnamed].filter((each) => !harmless.includes(each)).map(({ name }) => name),
    commands,
    lastAdvice,
  };
}
