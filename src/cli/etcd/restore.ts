import type { OpenedBackup } from '../../app/restore/open-backup.ts';
import type { PlanJson } from '../../contract/plan.ts';
import { AppError } from '../../errors/app-error.ts';
import { exitCodes } from '../../errors/codes.ts';
import { renderPlan } from '../../render/plan.ts';
import { quote } from '../../shell/quote.ts';
import type { ApplyFlags } from '../deploy/apply.ts';
import { carryOutFile } from '../deploy/apply.ts';
import { isTakeOverAgreed, leaveAll } from '../run/carry-out.ts';
import type { CliContext } from '../context.ts';
import { exitWith } from '../context.ts';
import { consentWords } from '../flags/parse-consent.ts';
import { sourceWords } from '../flags/parse-source.ts';
import { sudoWords } from '../flags/sudo-flags.ts';
import type { Words } from '../terminal.ts';
import { answer, say } from '../terminal.ts';
import { withFleet } from '../run/with-fleet.ts';
import type { PlanWith } from '../deploy/with-plan.ts';
import { ownValuesOf, sayRefused, withPlan } from '../deploy/with-plan.ts';

export interface RestoreFlags extends Omit<ApplyFlags, 'check' | 'plan' | 'until'> {
  readonly identity?: string | undefined;
  readonly dryRun?: boolean;
}

const GOAL = 'the cluster has the contents of the backup';

export async function restore(this: CliContext, { allow = [], identity, dryRun, ...flags }: RestoreFlags, path: string): Promise<void> {
  const { verbs } = this;
  if (!(await isTakeOverAgreed(this, { ...flags, onlyLooks: dryRun === true ? '--dry-run' : undefined }))) return leaveAll(this);
  const { planRestore } = await verbs.restore();
  await using backup = await open(this, path, { ...flags, identity });
  const { cluster } = backup.manifest;
  const others = allow.filter(({ code }) => code !== 'restore' && code !== 'replace');
  const mayReplace = allow.some(({ code, node }) => code === 'replace' && node === cluster);
  const again = `kubewright restore ${quote(path)}${identity === undefined ? '' : ` --identity ${quote(identity)}`}${optionsOf(flags)}${consentWords(allow.filter(({ code }) => code !== 'restore'))}`;
  const isNamed = allow.some(({ code, node }) => code === 'restore' && node === cluster);
  if (flags.yes === true && dryRun !== true && !isNamed)
    throw new AppError('usage', `--yes alone does not allow the restore of cluster ${cluster}`, { hint: `name the cluster: ${again} --yes --allow restore=${cluster}` });
  const planWith: PlanWith = (loaded, context) => planRestore(loaded, backup, { ...context, mayReplace });
  // Both need the snapshot until they have ended.
  if (dryRun === true) await show(this, flags, planWith);
  else
    await carryOutFile(
      this,
      { ...flags, allow: others },
      { planWith, words: { command: 'restore', hint: `look at ${again} --dry-run, then run it with --yes --allow restore=${cluster}`, again, goal: GOAL } },
    );
}

/** Reads and checks the whole backup before kubewright plans anything. Connects to machines only if it is a snapshot on one of them. */
async function open(context: CliContext, path: string, { file, identity, ...sudo }: Omit<RestoreFlags, 'allow'>): Promise<OpenedBackup> {
  const { terminal, verbs, interruption } = context;
  const { openBackup, openSnapshot, isSnapshotName } = await verbs.restore();
  const how = { signal: interruption.signal, onProgress: (line: string) => say(terminal, line) };
  if (identity !== undefined) return openBackup({ path, identity, ...how });
  if (!isSnapshotName(path))
    throw new AppError('usage', 'a backup needs the key that decrypts it', { hint: 'add --identity KEYFILE. Only snapshots that kubewright backup list prints need none' });
  let opened: OpenedBackup | undefined;
  await withFleet(context, { file, sudo, onlyLooks: true }, async ({ loaded, fleet }) => {
    opened = await openSnapshot({ name: path, loaded, fleet, ...how });
  });
  if (opened === undefined) throw new Error(`${path} was not opened`);
  return opened;
}

/** Only shows the plan. */
async function show(context: CliContext, { file, source, dead, ...sudo }: Omit<RestoreFlags, 'identity' | 'allow'>, planWith: PlanWith): Promise<void> {
  await withPlan(context, { file, source, sudo, dead, collect: false, planWith }, async ({ planned: { json, refused, loaded } }) => {
    const inWords: Words<PlanJson> = (plan, paint) => renderPlan(plan, { paint, nothing: GOAL, ownValues: ownValuesOf(loaded), isPartial: refused.length > 0 });
    answer(context.terminal, json, inWords);
    sayRefused(context.terminal, refused);
    if (refused.length > 0) exitWith(context, exitCodes.unreachable);
  });
}

function optionsOf({ file, source, dead = [], ...sudo }: Omit<RestoreFlags, 'identity' | 'allow'>): string {
  return `${dead.map((node) => ` --dead ${node}`).join('')}${file === undefined ? '' : ` -f ${quote(file)}`}${source === undefined ? '' : ` --source ${quote(sourceWords(source))}`}${sudoWords(sudo)}`;
}
