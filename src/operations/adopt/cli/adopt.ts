import { fixFirst } from '../../../errors/advice.ts';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { artifactNarrator } from '../../../app/artifacts/artifact-narrator.ts';
import { allowFlags } from '../../../app/consents/consent-words.ts';
import { PREVIEW, type Consent } from '../../../app/consents/consents.ts';
import { deployOperation } from '../../../app/deploy/deploy-operation.ts';
import { writeNewClusterFile } from '../../../app/files/write-new-cluster-file.ts';
import { checkAccessFiles } from '../../../app/fleet/check-access.ts';
import type { NamedHost } from '../../../app/fleet/open-named-hosts.ts';
import type { Operation } from '../../../app/flow/operation.ts';
import { exitWith, type CliContext } from '../../../cli/context.ts';
import { summaryViewOf } from '../../../cli/deploy/with-deployment.ts';
import type { CarryOutFlags } from '../../../cli/flags/carry-out-flags.ts';
import { consentWords } from '../../../cli/flags/consent-flags.ts';
import { fileWords, sourceFlagWords, type SourceFlag } from '../../../cli/flags/flags.ts';
import { sudoWords } from '../../../cli/flags/login-flags.ts';
import { carryOutCommand } from '../../../cli/run/carry-out-command.ts';
import { carryOut, type Wording } from '../../../cli/run/carry-out.ts';
import { invocationOf, refuseEndRun } from '../../../cli/run/invocation.ts';
import { settleContextOf, withFleet, type FleetRequest } from '../../../cli/run/with-fleet.ts';
import { answer, say } from '../../../cli/terminal.ts';
import { AppError } from '../../../errors/app-error.ts';
import { exitCodes } from '../../../errors/codes.ts';
import { renderReport } from '../../../render/findings.ts';
import type { Paint } from '../../../render/paint.ts';
import { renderPlan } from '../../../render/plan.ts';
import { renderSummary } from '../../../render/summary.ts';
import type { PlannedAdoption } from '../run/plan-cluster-adoption.ts';
import { handOver } from './hand-over.ts';
import { verdictOf } from '../../../contract/report.ts';

export interface AdoptFlags extends CarryOutFlags, SourceFlag {
  readonly host?: NamedHost;
  readonly identityFile?: string;
  readonly knownHosts?: string;
  readonly check?: boolean;
  readonly undo?: boolean;
  readonly finish?: boolean;
  readonly handOver?: boolean;
  readonly writeOnly?: boolean;
  readonly allow?: readonly Consent[];
}

const DEFAULT_PATH = 'cluster.yaml';
const GOAL = "the cluster has kubewright's layout";

export async function adopt(this: CliContext, flags: AdoptFlags): Promise<void> {
  const given = { ...flags, 'hand-over': flags.handOver };
  const modes = (['check', 'undo', 'finish', 'hand-over'] as const).filter((mode) => given[mode] === true);
  const [mode] = modes;
  if (modes.length > 1)
    throw new AppError('usage', `--${modes.join(' and --')} cannot be used together`, {
      hint: 'to see the plan of --undo, --finish or --hand-over, add --dry-run',
    });
  if (flags.host === undefined && (flags.identityFile ?? flags.knownHosts) !== undefined)
    throw new AppError('usage', '--identity-file and --known-hosts are only for --host', {
      hint: 'write them into the cluster file, below spec.ssh',
    });
  if (flags.writeOnly === true && mode !== 'hand-over')
    throw new AppError('usage', '--write-only is only for --hand-over', { hint: 'add that flag, or remove this one' });
  if (mode !== undefined && mode !== 'check') return end(this, flags, mode);
  return (mode === 'check' ? check(this, flags) : convert(this, flags)).catch((cause: unknown) => {
    if (!(cause instanceof AppError) || cause.code !== 'cluster-file-missing') throw cause;
    // The usual hint names init, which is for new clusters.
    throw new AppError(cause.code, cause.message, {
      hint: 'name one with -f FILE, write one with kubewright import INVENTORY, or name a control plane with --host USER@ADDRESS',
      cause,
    });
  });
}

/** With `--host`, the file does not exist yet. */
async function fileOf(
  context: CliContext,
  { host, file = DEFAULT_PATH, identityFile, knownHosts, ...sudo }: AdoptFlags,
): Promise<Pick<FleetRequest, 'text'>> {
  if (host === undefined) return {};
  if (existsSync(file))
    throw new AppError('usage', `--host writes a new cluster file, and ${file} exists`, {
      hint: 'remove --host to use that file, or name another one with -f FILE',
    });
  const access = {
    ...(identityFile !== undefined && { identityFile: resolve(identityFile) }),
    ...(knownHosts !== undefined && { knownHostsFile: resolve(knownHosts) }),
  };
  checkAccessFiles(access);
  // A node can report any address as its own, and that machine would get the password.
  if (sudoWords(sudo) !== '')
    throw new AppError('usage', '--host cannot be used with a password for sudo', {
      hint: 'write the nodes into a cluster file with kubewright init or kubewright import',
    });
  return { text: await (await context.verbs.adopt()).fileFromHost(host, access, context.interruption.signal) };
}

/** Like `withFleet`. It also takes a file that does not exist yet, and one with keys that the cluster must fill in. */
async function withAdoptedFleet(
  context: CliContext,
  flags: AdoptFlags,
  { onlyLooks, secrets }: Required<Pick<FleetRequest, 'onlyLooks' | 'secrets'>>,
  use: Parameters<typeof withFleet>[2],
): Promise<void> {
  const request = { file: flags.file, sudo: flags, onlyLooks, secrets, ...(await fileOf(context, flags)) };
  if (request.text !== undefined) return withFleet(context, request, use);
  const { readOpenFile, loginsOf, withOpenKeys } = await context.verbs.adopt();
  const { signal } = context.interruption;
  const file = await readOpenFile(flags.file ?? DEFAULT_PATH, signal);
  if (file.openKeys.length === 0) return withFleet(context, { ...request, text: file.text }, use);
  await withFleet(context, { ...request, text: loginsOf(file) }, async (reached) =>
    use({ ...reached, loaded: await withOpenKeys(file, reached, { signal, secrets }) }),
  );
}

async function check(context: CliContext, flags: AdoptFlags): Promise<void> {
  refuseEndRun(flags, '--check');
  await withAdoptedFleet(context, flags, { onlyLooks: true, secrets: false }, async ({ loaded, fleet }) => {
    const { report, isConverted, consents } = await (
      await context.verbs.adopt()
    ).checkAdoption(loaded, settleContextOf(context, fleet, PREVIEW), flags.allow ?? []);
    // Warnings only need `--allow`, which the last line shows.
    const verdict = verdictOf(report, { refusal: exitCodes.refused });
    answer(context.terminal, verdict.report, renderReport);
    const next = isConverted
      ? `kubewright adopt --finish${fileWords(flags.file)}${sudoWords(flags)}, or --undo`
      : `run the command without --check${consents.length === 0 ? '' : `, and with ${allowFlags(...consents)}`}`;
    const error = report.findings.find(({ severity }) => severity === 'error');
    const cure = error === undefined ? 'fix what prevents the checks' : fixFirst(error);
    say(context.terminal, `next: ${verdict.report.ok ? next : `${cure}. Then check again`}`);
    exitWith(context, verdict.exitCode);
  });
}

async function convert(context: CliContext, flags: AdoptFlags): Promise<void> {
  const { verbs, terminal } = context;
  if (flags.file === '-' && flags.dryRun !== true)
    throw new AppError('usage', 'adopt writes into the cluster file, so that cannot be standard input', {
      hint: 'name a file with -f FILE',
    });
  const invocation = await invocationOf(context, flags);
  if (invocation === undefined) return;
  const { purpose } = invocation;
  await withAdoptedFleet(
    context,
    flags,
    { onlyLooks: purpose.kind === 'preview', secrets: true },
    async ({ loaded, fleet }) => {
      const { planClusterAdoption } = await verbs.adopt();
      const request = { ...settleContextOf(context, fleet, purpose), source: flags.source };
      const deployment = deployOperation(loaded, { ...request, verify: flags.verify }, verbs);
      const operation: Operation<PlannedAdoption> = {
        command: 'adopt',
        runsDuringAdoption: true,
        plan: () => planClusterAdoption(loaded, { ...request, onArtifact: artifactNarrator(request.onProgress) }),
        beforeRun: async (planned) => {
          const { edited, ...written } = planned.loaded;
          if (flags.host !== undefined) await writeNewClusterFile(written.path, written.text);
          await deployment.beforeRun?.(flags.host === undefined ? planned : { ...planned, loaded: written });
          if (edited !== undefined) say(terminal, `wrote the settings of the running cluster into ${written.path}`);
        },
        verify: (planned) => deployment.verify?.(planned),
      };
      await carryOut(context, invocation, { operation, fleet, wording: wordingOf(flags) });
    },
  );
}

const findingsOf = ({ report }: PlannedAdoption, paint: Paint): string =>
  report.findings.length === 0 ? '' : `${renderReport(report, paint)}\n`;

function wordingOf(flags: AdoptFlags): Wording<PlannedAdoption> {
  const own = `${fileWords(flags.file)}${sudoWords(flags)}`;
  const again = `kubewright adopt${own}${sourceFlagWords(flags.source)}${consentWords(flags.allow ?? [])}`;
  return {
    again,
    preview: (planned) => (plan, paint) => `${findingsOf(planned, paint)}${renderPlan(plan, { paint, nothing: GOAL })}`,
    // The whole plan has thousands of lines. They would push the findings off the screen before the question.
    proposal: (planned) => (plan, paint) =>
      plan.steps.length === 0
        ? ''
        : `${findingsOf(planned, paint)}` +
          `${renderSummary(plan, { paint, members: summaryViewOf(planned).members })}--dry-run ` +
          'shows each step with its diffs\n',
    unasked: () => ({ command: 'adopt', hint: 'run the same command with --dry-run to see the plan, then with --yes' }),
    closing: ({ canUndo, unreachedMembers, laterKeys }, { verification }) => ({
      goal: GOAL,
      next: [
        `kubewright adopt --finish${own}, when your workloads are healthy${canUndo ? `. Until then, kubewright adopt --undo${own} rolls back` : ''}`,
        ...(laterKeys.length === 0 ? [] : [`kubewright apply${own} after that, for ${laterKeys.join(', ')}`]),
        ...unreachedMembers.map(
          (member) =>
            `stop etcd on the machine of ${member}, and delete its data and keys. Otherwise run kubewright rotate ca, because etcd accepts these keys`,
        ),
        'do not run Kubespray or kubeadm upgrade on this cluster any more',
      ],
      ...(verification !== undefined &&
        verification.exitCode !== 0 && { report: verification.report, checkAgain: `kubewright verify${own}` }),
    }),
  };
}

async function end(context: CliContext, flags: AdoptFlags, mode: 'undo' | 'finish' | 'hand-over'): Promise<void> {
  if (flags.host !== undefined)
    throw new AppError('usage', `--${mode} needs the cluster file of the adoption, not --host`, {
      hint: 'name it with -f FILE',
    });
  if (mode === 'hand-over') return handOver(context, flags);
  // The old layout does not pass `verify`, and `--finish` changes nothing that runs.
  const unverified = { ...flags, verify: false };
  await carryOutCommand(context, unverified, {
    command: `adopt --${mode}`,
    runsDuringAdoption: true,
    goal: mode === 'undo' ? 'the cluster has its old layout' : 'the adoption is finished',
    next:
      mode === 'undo'
        ? ['kubewright audit shows the faults of the old layout']
        : [
            `kubewright apply${fileWords(flags.file)}, which starts daily snapshots of etcd and other protections`,
            `kubewright adopt --hand-over${fileWords(flags.file)}, so that the network plugin and DNS get upgrades`,
            'kubewright backup, and keep the cluster file in version control',
          ],
    plan: async (loaded, settle) => {
      const { planAdoptionUndo, planAdoptionFinish } = await context.verbs.adopt();
      return (mode === 'undo' ? planAdoptionUndo : planAdoptionFinish)(loaded, settle);
    },
  });
}
