import {
  buildApplication,
  buildRouteMap,
  help,
  version as versionFlag,
  type Application,
  type ApplicationText,
} from '@stricli/core';
import { applyCommand } from './deploy/apply-command.ts';
import { auditCommand } from '../operations/audit/cli/audit-command.ts';
import { adoptCommand } from '../operations/adopt/cli/adopt-command.ts';
import { artifactsCommands } from './artifacts/artifacts-command.ts';
import { backupCommands } from '../operations/backup/cli/backup-command.ts';
import { buildCommand } from './help/build-command.ts';
import { certsCommands } from '../operations/keys/cli/certs-command.ts';
import { completionCommand } from './completion/completion-command.ts';
import type { CliContext } from './context.ts';
import { describeCommand } from './help/describe.ts';
import { etcdCommands } from '../operations/backup/cli/etcd-command.ts';
import { explainCommand } from './deploy/explain-command.ts';
import { importCommand } from '../operations/import/cli/import-command.ts';
import { initCommand } from './deploy/init-command.ts';
import { kubeconfigCommand } from './inspect/kubeconfig-command.ts';
import { labCommands } from './lab/lab-command.ts';
import { nodeCommands } from './deploy/node-command.ts';
import { planCommand } from './deploy/plan-command.ts';
import { recoverCommand } from '../operations/backup/cli/recover-command.ts';
import { resetCommand } from './reset/reset-command.ts';
import { restoreCommand } from '../operations/backup/cli/restore-command.ts';
import { rotateCommands } from '../operations/keys/cli/rotate-command.ts';
import { schemaCommand } from './deploy/schema-command.ts';
import { statusCommand } from './inspect/status-command.ts';
import { diagnoseCommand } from './inspect/diagnose-command.ts';
import { uiCommand } from './page/ui-command.ts';
import { verifyCommand } from './inspect/verify-command.ts';
import { versionsCommand } from './inspect/versions-command.ts';
import { osCommands } from '../operations/reboot/cli/maintenance-commands.ts';

export interface CliIdentity {
  readonly name: string;
  readonly version: string;
  readonly text: ApplicationText;
}

/**
 * Prefers missing and swapped letters over others, because a wrong suggestion is worse than none.
 * `--control-plane` is at distance 6 from `controlPlanes`.
 */
const CLOSE_ENOUGH = { threshold: 6, weights: { insertion: 1, deletion: 2, substitution: 3, transposition: 1 } };

/**
 * All commands. Their descriptions and flags are loaded at once, for help.
 * The code of a command is loaded when the command runs.
 */
export function buildCli({ name, version, text }: CliIdentity): Application<CliContext> {
  const root = buildRouteMap<string, CliContext>({
    routes: {
      init: initCommand,
      import: importCommand,
      explain: explainCommand,
      adopt: adoptCommand,
      plan: planCommand,
      apply: applyCommand,
      node: nodeCommands,
      os: osCommands,
      status: statusCommand,
      verify: verifyCommand,
      ui: uiCommand,
      diagnose: diagnoseCommand,
      versions: versionsCommand,
      certs: certsCommands,
      backup: backupCommands,
      etcd: etcdCommands,
      restore: restoreCommand,
      audit: auditCommand,
      rotate: rotateCommands,
      recover: recoverCommand,
      reset: resetCommand,
      kubeconfig: kubeconfigCommand,
      artifacts: artifactsCommands,
      lab: labCommands,
      schema: schemaCommand,
      completion: completionCommand,
      version: versionCommand(name, version),
    },
    docs: describeCommand({
      brief: 'builds and keeps highly available Kubernetes clusters on your own machines',
      text:
        'Builds and keeps highly available Kubernetes clusters on your own machines, ' +
        'over SSH, with upstream kubeadm, from one file.',
      examples: [
        'kubewright init                 write a first cluster file',
        'kubewright plan                 show what apply would do',
        'kubewright apply                do it',
        'kubewright lab up               create machines on this host to try it',
      ],
    }),
  });
  const scanner = {
    caseStyle: 'allow-kebab-for-camel',
    allowArgumentEscapeSequence: true,
    distanceOptions: CLOSE_ENOUGH,
  } as const;
  return buildApplication(
    root,
    { name, localization: { text }, scanner },
    {
      help: help({
        brief: text.briefs.help,
        defaultForRouteMap: true,
        formatting: { caseStyle: 'convert-camel-to-kebab', useAliasInUsageLine: false, onlyRequiredInUsageLine: true },
      }),
      version: versionFlag({ brief: text.briefs.version, info: { currentVersion: version } }),
    },
  );
}

function versionCommand(name: string, version: string): ReturnType<typeof buildCommand<object, []>> {
  return buildCommand<object, []>({
    func: function printVersion(this: CliContext): void {
      this.terminal.stdout.write(`${name} ${version}\n`);
    },
    parameters: {},
    docs: describeCommand({ brief: 'print the version', examples: ['kubewright version'] }),
  });
}
