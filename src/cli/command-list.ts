import { applyCommand } from './deploy/apply-command.ts';
import { auditCommand } from '../operations/audit/cli/audit-command.ts';
import { adoptCommand } from '../operations/adopt/cli/adopt-command.ts';
import { artifactsCommands } from './artifacts/artifacts-command.ts';
import { backupCommands } from '../operations/backup/cli/backup-command.ts';
import { certsCommands } from '../operations/keys/cli/certs-command.ts';
import { completionCommand } from './completion/completion-command.ts';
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
import { validateCommand } from './deploy/validate-command.ts';
import { tunnelCommand } from './inspect/tunnel-command.ts';

/**
 * All commands, in the groups of the help. Their descriptions and flags are loaded at once.
 * The code of a command is loaded when the command runs.
 */
export const commandGroups = {
  'Write the cluster file': {
    init: initCommand,
    explain: explainCommand,
    validate: validateCommand,
  },
  'Build and change': {
    plan: planCommand,
    apply: applyCommand,
    node: nodeCommands,
    kubeconfig: kubeconfigCommand,
    tunnel: tunnelCommand,
    reset: resetCommand,
  },
  Inspect: {
    status: statusCommand,
    verify: verifyCommand,
    audit: auditCommand,
    ui: uiCommand,
    versions: versionsCommand,
    diagnose: diagnoseCommand,
  },
  Maintain: {
    os: osCommands,
    certs: certsCommands,
    rotate: rotateCommands,
    etcd: etcdCommands,
  },
  'Back up and recover': {
    backup: backupCommands,
    restore: restoreCommand,
    recover: recoverCommand,
  },
  'Bring a cluster over': {
    import: importCommand,
    adopt: adoptCommand,
  },
  Tools: {
    artifacts: artifactsCommands,
    lab: labCommands,
    schema: schemaCommand,
    completion: completionCommand,
  },
};
