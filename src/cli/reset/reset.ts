import type { PlannedReset, ResetContext } from '../../app/reset/plan-cluster-reset.ts';
import type { Consent } from '../../app/deploy/preflight.ts';
import type { PlanJson } from '../../contract/plan.ts';
import { AppError } from '../../errors/app-error.ts';
import { exitCodes } from '../../errors/codes.ts';
import { renderClosing } from '../../render/closing.ts';
import { renderPlan } from '../../render/plan.ts';
import { quote } from '../../shell/quote.ts';
import type { FileEdit } from '../../app/files/file-edit.ts';
import { carryOut, isAgreed, isTakeOverAgreed, leaveAll } from '../run/carry-out.ts';
import type { CliContext } from '../context.ts';
import { exitWith } from '../context.ts';
import type { CommonFlags, FileFlag, TakeOverFlag } from '../flags/flags.ts';
import { consentWords } from '../flags/parse-consent.ts';
import type { SudoFlags } from '../flags/sudo-flags.ts';
import { sudoWords } from '../flags/sudo-flags.ts';
import type { NamedMachine } from '../flags/parse-placed.ts';
import type { Words } from '../terminal.ts';
import { answer, say, show } from '../terminal.ts';
import { withFleet } from '../run/with-fleet.ts';
import { ownValuesOf, sayRefused } from '../deploy/with-plan.ts';

export interface ResetFlags extends CommonFlags, FileFlag, SudoFlags, TakeOverFlag {
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  readonly node?: readonly NamedMachine[];
  readonly allow?: readonly Consent[];
}

const GOAL = 'no machine has anything left of the cluster';

/** The cluster or the machines to reset, with the flags that name them. */
function targetOf({ node }: ResetFlags, cluster: string): Pick<ResetContext, 'only' | 'added'> & { readonly names: readonly string[]; readonly words: string } {
  if (node === undefined) return { names: [cluster], words: '' };
  const added = node.flatMap(({ name, address }) => (address === undefined ? [] : [name]));
  const names = node.map(({ name }) => name);
  return { names, only: names, added, words: node.map(({ name, address }) => ` --node ${name}${address === undefined ? '' : `=${address}`}`).join('') };
}

/** Machines that are not in the file. kubewright reads the file as if they were, also if another machine has the name by now. */
function absentNodes({ node = [] }: ResetFlags): readonly FileEdit[] {
  return node.flatMap(({ name, address }) => (address === undefined ? [] : [{ edit: 'add', node: { name, address, role: 'worker' }, mayReplace: true }]));
}

export async function reset(this: CliContext, flags: ResetFlags): Promise<void> {
  const startedMs = Date.now();
  const { allow = [], dryRun, yes, file, takeOver } = flags;
  const { terminal, interruption, verbs } = this;
  if (!(await isTakeOverAgreed(this, { ...flags, onlyLooks: dryRun === true ? '--dry-run' : undefined }))) return leaveAll(this);
  await withFleet(this, { file, sudo: flags, onlyLooks: false, edits: absentNodes(flags) }, async ({ loaded, fleet }) => {
    const { names, words, ...which } = targetOf(flags, loaded.cluster.wide.name);
    const again = `kubewright reset${file === undefined ? '' : ` -f ${quote(file)}`}${words}${sudoWords(flags)}${consentWords(allow)}`;
    const consent = names.map((name) => ` --allow reset=${name}`).join('');
    const isNamed = names.every((name) => allow.some(({ code, node }) => code === 'reset' && node === name));
    if (yes === true && dryRun !== true && !isNamed) throw notNamed(which.only === undefined ? `cluster ${names.join(', ')}` : names.join(', '), `${again} --yes${consent}`);
    const { planClusterReset } = await verbs.reset();
    const onProgress = (line: string): void => say(terminal, line);
    const planned = await planClusterReset(loaded, { fleet, signal: interruption.signal, onProgress, collect: dryRun !== true, takeOver, allowed: allow, ...which });
    const inWords: Words<PlanJson> = (plan, paint) => renderPlan(plan, { paint, nothing: GOAL, ownValues: ownValuesOf(loaded) });
    if (dryRun === true) {
      answer(terminal, planned.json, inWords);
      sayRefused(terminal, planned.refused);
      if (planned.json.steps.length > 0) say(terminal, `to run this plan: ${again} --yes${consent}`);
      return exitWith(this, planned.refused.length > 0 ? exitCodes.unreachable : exitCodes.ok);
    }
    if (terminal.format === 'text' && planned.json.steps.length > 0) show(terminal, planned.json, inWords);
    sayRefused(terminal, planned.refused);
    const question = { command: 'reset', hint: `look at ${again} --dry-run, then run it with --yes${consent}` };
    if (planned.json.steps.length > 0 && yes !== true && !(await isAgreed(this, question))) return leaveAll(this, takeOver);
    const outcome = await carryOut(this, { planned, fleet, command: 'reset', again });
    if (terminal.format === 'text') show(terminal, { ...outcome, again, goal: GOAL, next: staysLines(planned), elapsedMs: Date.now() - startedMs }, renderClosing);
    exitWith(this, outcome.exitCode);
  });
}

/** A reset cannot be undone, so it needs `--allow` with the name. `--yes` is not enough. */
function notNamed(what: string, command: string): AppError {
  return new AppError('usage', `--yes alone does not allow the reset of ${what}`, { hint: `name what to reset: ${command}` });
}

/** Lists machines with the same description together. */
function staysLines({ stays }: PlannedReset): readonly string[] {
  const nodes = new Map<string, string[]>();
  for (const [node, words] of Object.entries(stays)) nodes.set(words.join('\n'), [...(nodes.get(words.join('\n')) ?? []), node]);
  return [...nodes].flatMap(([words, names]) => [`stays on ${names.join(', ')}:`, ...words.split('\n').map((line) => `  ${line}`)]);
}
