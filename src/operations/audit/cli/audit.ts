import { resolve } from 'node:path';
import { wordsOfConsent } from '../../../app/consents/consent-words.ts';
import { checkAccessFiles } from '../../../app/fleet/check-access.ts';
import type { NamedHost, OpenAudit } from '../../../app/fleet/open-named-hosts.ts';
import { exitWith, type CliContext } from '../../../cli/context.ts';
import type { CommonFlags } from '../../../cli/flags/flags.ts';
import { sudoWords, type SudoFlags } from '../../../cli/flags/login-flags.ts';
import { sudoPasswordFor } from '../../../cli/run/sudo-password.ts';
import { usersOf } from '../../../cli/run/with-fleet.ts';
import { answer, progressOn } from '../../../cli/terminal.ts';
import { failingAt, verdictOf, withNext, type ReportJson, type RuleJson } from '../../../contract/report.ts';
import { AppError } from '../../../errors/app-error.ts';
import { codeBlock } from '../../../render/code-block.ts';
import { findingLines, groupsOf, headOf, renderReport, sumUp, unknownBlock } from '../../../render/findings.ts';
import { harmlessValue } from '../../../render/harmless.ts';
import { paintFor, type Paint } from '../../../render/paint.ts';
import { command } from '../../../shell/quote.ts';
import { auditFix, type FixFlags } from './audit-fix.ts';

export interface AuditFlags extends Omit<CommonFlags, 'output'>, FixFlags, SudoFlags {
  readonly output: CommonFlags['output'] | 'markdown';
  readonly upgrade?: string;
  readonly host?: readonly NamedHost[];
  readonly file?: string;
  readonly identityFile?: string;
  readonly knownHosts?: string;
  readonly explain?: string;
  readonly fix?: boolean;
}

export async function audit(this: CliContext, flags: AuditFlags): Promise<void> {
  refuseMixedModes(flags);
  if (flags.explain !== undefined) return explain(this, flags.explain);
  if (flags.fix !== true) refuseFixFlags(flags);
  await using open = await openFor(this, flags);
  // Awaited here, because the connections close when this function ends.
  if (flags.fix === true) return await auditFix(this, open, { ...flags, again: againOf(flags) });
  const onProgress = progressOn(this.terminal);
  const request = { reach: open.reach, signal: this.interruption.signal, onProgress };
  const audited =
    flags.upgrade === undefined
      ? await (await this.verbs.audit()).auditCluster(request)
      : await (await this.verbs.auditUpgrade()).auditUpgrade(flags.upgrade, request);
  const { report, exitCode } = verdictOf(audited, failingAt(flags.failOn));
  if (flags.output === 'markdown') this.terminal.stdout.write(renderReportMarkdown(report));
  else answer(this.terminal, withRepairAsNext(report, flags), renderReport);
  exitWith(this, exitCode);
}

/** If `--fix` repairs the finding that comes next, its command replaces the manual steps. */
function withRepairAsNext(given: ReportJson, flags: AuditFlags): ReportJson {
  const report = withNext(given);
  const finding = report.findings.find(({ fix }) => fix === report.next?.text);
  if (finding?.repair === undefined || finding.command !== undefined) return report;
  return { ...report, next: { text: 'let kubewright repair it', command: againOf(flags) } };
}

/** The command for the same repair of the same machines. */
function againOf({ host = [], file, identityFile, knownHosts, only = [], allow = [], ...sudo }: AuditFlags): string {
  const valued: readonly (readonly [flag: string, value: string])[] = [
    ...host.map(({ user, address }) => ['--host', `${user}@${address}`] as const),
    ...(file === undefined ? [] : [['-f', file] as const]),
    ...(identityFile === undefined ? [] : [['--identity-file', identityFile] as const]),
    ...(knownHosts === undefined ? [] : [['--known-hosts', knownHosts] as const]),
    ...only.map((code) => ['--only', code] as const),
    ...allow.map((consent) => ['--allow', wordsOfConsent(consent)] as const),
  ];
  return `${command('kubewright', 'audit', '--fix', ...valued.flat())}${sudoWords(sudo)}`;
}

function refuseMixedModes({ upgrade, output, fix, explain: code }: AuditFlags): void {
  if ((upgrade === undefined && output !== 'markdown') || (fix !== true && code === undefined)) return;
  const ofReport = upgrade === undefined ? '-o markdown' : '--upgrade';
  throw new AppError('usage', `${ofReport} and ${fix === true ? '--fix' : '--explain'} cannot be used together`, {
    hint: 'remove one of the two flags',
  });
}

/** Rejects flags that need `--fix`. */
function refuseFixFlags(flags: AuditFlags): void {
  const { only, dryRun, yes, stats, allow } = flags;
  if (allow !== undefined) throw new AppError('usage', '--allow needs --fix', { hint: 'add --fix, or remove --allow' });
  if (stats === true) throw new AppError('usage', '--stats needs --fix', { hint: 'add --fix, or remove --stats' });
  if (only !== undefined || dryRun === true || yes === true || flags.endRun !== undefined)
    throw new AppError('usage', '--only, --dry-run, --yes and --end-run need --fix', {
      hint: 'add --fix, or remove them',
    });
}

async function explain({ verbs, terminal }: CliContext, code: string): Promise<void> {
  const { explainRule, ruleCodes } = await verbs.audit();
  const rule = explainRule(code);
  if (rule === undefined)
    throw new AppError('usage', `the audit has no rule ${JSON.stringify(code)}`, {
      hint: 'use one of these',
      details: [...ruleCodes()],
    });
  answer(terminal, rule, renderRule);
}

async function openFor(
  context: CliContext,
  { host, file, identityFile, knownHosts, ...sudo }: AuditFlags,
): Promise<OpenAudit> {
  const { verbs, interruption } = context;
  const { openNamedHosts, openAuditCluster } = await verbs.audit();
  if (host !== undefined && host.length > 0) {
    if (file !== undefined)
      throw new AppError('usage', '--file and --host cannot be used together', { hint: 'remove one of the two flags' });
    const access = {
      ...(identityFile !== undefined && { identityFile: resolve(identityFile) }),
      ...(knownHosts !== undefined && { knownHostsFile: resolve(knownHosts) }),
    };
    checkAccessFiles(access);
    return openNamedHosts(
      host,
      { ...access, sudoPassword: await sudoPasswordFor(() => host.map(({ user }) => user), sudo, context) },
      interruption.hardSignal,
    );
  }
  const { readClusterFile } = await verbs.clusterFile();
  const { cluster } = await readClusterFile(file, interruption.signal, { isDialled: true }).catch((error: unknown) => {
    const isNoneNamed = error instanceof AppError && error.code === 'cluster-file-missing' && file === undefined;
    throw isNoneNamed
      ? new AppError(error.code, error.message, {
          hint: 'name a machine of the cluster with --host USER@ADDRESS, or a cluster file with -f FILE',
          cause: error,
        })
      : error;
  });
  return openAuditCluster(
    cluster,
    { sudoPassword: await sudoPasswordFor(() => usersOf(cluster), sudo, context) },
    interruption.hardSignal,
  );
}

/** The description of a rule for people. Ends with a newline. */
function renderRule({ code, severity, grades, title, why, fix, isRepaired }: RuleJson, paint: Paint): string {
  const grade = grades === undefined ? severity : `${severity}; ${grades}`;
  return (
    [
      paint.bold(code),
      `  ${title}`,
      `  severity: ${grade}`,
      `  why:      ${why}`,
      `  fix:      ${fix}`,
      `  --fix:    ${isRepaired ? 'repairs it' : 'only prints the manual steps'}`,
    ].join('\n') + '\n'
  );
}

/** A report to pass on. All text from the cluster is inside code blocks, where Markdown and HTML mean nothing. */
function renderReportMarkdown(given: ReportJson): string {
  const report = harmlessValue(given);
  const paint = paintFor(false);
  const { upgrade, findings, unknown } = report;
  const subject = upgrade === undefined ? '' : `: upgrade of Kubernetes from ${upgrade.from} to ${upgrade.to}`;
  const blocks = [
    `# kubewright audit${subject}`,
    `**${sumUp(report, paint)}**`,
    ...groupsOf(findings, headOf).flatMap((group) => [
      `## ${group[0].severity}: ${group[0].code}`,
      codeBlock(findingLines(group, paint).join('\n')),
    ]),
    ...unknownBlock(unknown, paint).flatMap(([, ...lines]) => ['## could not be checked', codeBlock(lines.join('\n'))]),
  ];
  return `${blocks.join('\n\n')}\n`;
}
