import { confirmingFlags, expectNamed } from '../../../app/consents/named-consents.ts';
import type { PlanWith } from '../../../app/deploy/deploy-operation.ts';
import type { CliContext } from '../../../cli/context.ts';
import { applyWording } from '../../../cli/deploy/apply-wording.ts';
import type { ApplyFlags } from '../../../cli/deploy/apply.ts';
import { withDeployment } from '../../../cli/deploy/with-deployment.ts';
import { consentWords } from '../../../cli/flags/consent-flags.ts';
import { deadWords, fileWords, sourceFlagWords } from '../../../cli/flags/flags.ts';
import { hostKeysWords, sudoWords } from '../../../cli/flags/login-flags.ts';
import { carryOut, previewFirst } from '../../../cli/run/carry-out.ts';
import { completeCommand } from '../../../cli/run/complete-commands.ts';
import { invocationOf, isUnattended } from '../../../cli/run/invocation.ts';
import { withFleet } from '../../../cli/run/with-fleet.ts';
import { progressOn } from '../../../cli/terminal.ts';
import { AppError } from '../../../errors/app-error.ts';
import { quote } from '../../../shell/quote.ts';
import type { OpenedBackup } from '../run/restore/open-backup.ts';

export interface RestoreFlags extends Omit<ApplyFlags, 'check' | 'plan' | 'until'> {
  readonly identity?: string | undefined;
}

const GOAL = 'the cluster has the contents of the backup';

export async function restore(
  this: CliContext,
  { allow = [], identity, ...flags }: RestoreFlags,
  path: string,
): Promise<void> {
  const invocation = await invocationOf(this, {
    ...flags,
    allow: allow.filter(({ code }) => code !== 'restore' && code !== 'replace'),
  });
  if (invocation === undefined) return;
  const { planRestore, uploadedFiles } = await this.verbs.restore();
  await using backup = await open(this, path, { ...flags, identity });
  const { cluster } = backup.manifest;
  const mayReplace = allow.some(({ code, node }) => code === 'replace' && node === cluster);
  const again = `kubewright restore ${quote(path)}${identity === undefined ? '' : ` --identity ${quote(identity)}`}${optionsOf(flags)}${consentWords(allow.filter(({ code }) => code !== 'restore'))}`;
  const named = { code: 'restore', names: [cluster], deed: `the restore of cluster ${cluster}` };
  if (isUnattended(invocation)) expectNamed(named, allow, again);
  const uploaded = uploadedFiles(backup);
  const planWith: PlanWith = async (loaded, context) => {
    const planned = await planRestore(loaded, backup, { ...context, mayReplace });
    await uploaded.unpack(context);
    return planned;
  };
  const ofApply = applyWording(flags, GOAL);
  const wording: typeof ofApply = {
    ...ofApply,
    // The whole plan has the files of every node, as that of a new cluster has.
    preview: (planned) =>
      (planned.json.steps.length > 0 ? ofApply.proposal?.(planned) : undefined) ?? ofApply.preview(planned),
    again,
    closing: (planned, outcome) => {
      const closing = ofApply.closing(planned, outcome);
      // A restore repairs nothing, so `apply` may help after it.
      const next = closing.checkAgain === undefined ? undefined : outcome.verification?.report.next;
      const options = `${fileWords(flags.file)}${sudoWords(flags)}`;
      return { ...closing, advice: closing.advice ?? (next && completeCommand(next, options)) };
    },
    unasked: () => ({ command: 'restore', hint: previewFirst(again, confirmingFlags(named)) }),
  };
  // Awaited here, because the run needs the snapshot until it has ended.
  await withDeployment(
    this,
    { ...flags, allow },
    { purpose: invocation.purpose, verify: flags.verify, planWith, readFile: uploaded.read },
    ({ operation, fleet }) =>
      carryOut(this, invocation, { operation: { ...operation, command: 'restore' }, fleet, wording }),
  );
}

/**
 * Reads and checks the whole backup before kubewright plans anything.
 * Connects to machines only if it is a snapshot on one of them.
 */
async function open(
  context: CliContext,
  path: string,
  { file, identity, ...sudo }: Omit<RestoreFlags, 'allow'>,
): Promise<OpenedBackup> {
  const { terminal, verbs, interruption } = context;
  const { openBackup, openSnapshot, isSnapshotName } = await verbs.restore();
  const how = { signal: interruption.signal, onProgress: progressOn(terminal) };
  if (identity !== undefined) return openBackup({ path, identity, ...how });
  if (!isSnapshotName(path))
    throw new AppError('usage', 'a backup needs the key that decrypts it', {
      hint: 'add --identity KEYFILE. Only snapshots that kubewright backup list prints need none',
    });
  let opened: OpenedBackup | undefined;
  await withFleet(context, { file, sudo, onlyLooks: true }, async ({ loaded, fleet }) => {
    opened = await openSnapshot({ name: path, loaded, fleet, ...how });
  });
  if (opened === undefined) throw new Error(`${path} was not opened`);
  return opened;
}

function optionsOf({ file, source, dead, ...login }: Omit<RestoreFlags, 'identity' | 'allow'>): string {
  return `${deadWords(dead)}${fileWords(file)}${sourceFlagWords(source)}${sudoWords(login)}${hostKeysWords(login)}`;
}
