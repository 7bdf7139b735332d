import { parseNamedHost } from '../../../app/fleet/parse-named-host.ts';
import type { Propose } from '../../../cli/completion/proposals.ts';
import { commonAliases, commonFlags, statsFlag, endRunFlag } from '../../../cli/flags/flags.ts';
import { sudoFlags } from '../../../cli/flags/login-flags.ts';
import { buildCommand } from '../../../cli/help/build-command.ts';
import { describeCommand } from '../../../cli/help/describe.ts';
import type { AuditFlags } from './audit.ts';
import { allowFlag } from '../../../cli/flags/consent-flags.ts';
import { auditAllows } from '../allow.ts';

/** Codes of the audit's rules. */
const proposeRuleCodes: Propose = async function () {
  return (await this.verbs.audit()).ruleCodes();
};

function parseTarget(text: string): string {
  const version = /^v?(1\.[1-9]\d?(\.(0|[1-9]\d?|0-rc\.\d))?)$/.exec(text)?.[1];
  if (version === undefined) throw new Error('expected a version of Kubernetes, such as 1.37 or 1.37.2');
  return version;
}

const { allow } = allowFlag(auditAllows);

export const auditCommand = buildCommand<AuditFlags, []>({
  loader: async () => (await import('./audit.ts')).audit,
  parameters: {
    flags: {
      host: {
        kind: 'parsed',
        parse: parseNamedHost,
        optional: true,
        variadic: ',',
        placeholder: 'USER@ADDRESS',
        brief: 'a control plane; kubewright finds the other nodes through it',
      },
      file: {
        kind: 'parsed',
        parse: String,
        optional: true,
        placeholder: 'FILE',
        brief: 'cluster file [default without --host = cluster.yaml]',
      },
      identityFile: {
        kind: 'parsed',
        parse: String,
        optional: true,
        placeholder: 'FILE',
        brief: 'private key for --host; by default ssh chooses',
      },
      knownHosts: {
        kind: 'parsed',
        parse: String,
        optional: true,
        placeholder: 'FILE',
        brief: 'known host keys for --host; by default those of your ssh',
      },
      failOn: {
        kind: 'enum',
        values: ['error', 'warning', 'notice'],
        default: 'error',
        brief: 'exit with 7 for findings of this severity or higher',
      },
      upgrade: {
        kind: 'parsed',
        parse: parseTarget,
        optional: true,
        placeholder: 'VERSION',
        brief: 'only report what blocks an upgrade to this version of Kubernetes',
      },
      explain: {
        kind: 'parsed',
        parse: String,
        proposeCompletions: proposeRuleCodes,
        optional: true,
        placeholder: 'CODE',
        brief: 'only explain this code',
      },
      fix: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'repair what was found: show the plan, ask, apply it, and audit again',
      },
      only: {
        kind: 'parsed',
        parse: String,
        proposeCompletions: proposeRuleCodes,
        optional: true,
        variadic: ',',
        placeholder: 'CODE',
        brief: 'with --fix: repair only findings with this code',
      },
      dryRun: { kind: 'boolean', optional: true, withNegated: false, brief: 'with --fix: only show the plan' },
      yes: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'with --fix: do not ask before changing nodes',
      },
      allow: { ...allow, brief: `with --fix: ${allow.brief}` },
      ...endRunFlag,
      endRun: { ...endRunFlag.endRun, brief: `with --fix: ${endRunFlag.endRun.brief}` },
      stats: { ...statsFlag.stats, brief: `with --fix: ${statsFlag.stats.brief}` },
      ...sudoFlags,
      ...commonFlags,
      output: { ...commonFlags.output, values: [...commonFlags.output.values, 'markdown'] },
    },
    aliases: { ...commonAliases, f: 'file', y: 'yes' },
  },
  docs: describeCommand({
    brief: 'find faults that will break a cluster later, in any kubeadm cluster',
    text: [
      'Finds settings that let a cluster fail when one node is lost. It works on clusters of kubeadm, Kubespray and kubewright, and needs no cluster file.',
      'It changes nothing. It exits with 4 if something could not be checked.',
      '--upgrade reports what would stop an upgrade or be lost in it, and whether adopt would accept the cluster. It downloads nothing. -o markdown prints a report to pass on.',
      '--fix repairs what it can while the cluster serves, one control plane after another, and keeps what it replaces. For the rest, it prints the manual steps.',
    ].join('\n'),
    usage: [
      '--host USER@ADDRESS... [--identity-file FILE] [--known-hosts FILE] [--fail-on error|warning|notice]',
      '[--file FILE] [--fail-on error|warning|notice]',
      '--fix [--host USER@ADDRESS... | --file FILE] [--only CODE]... [--dry-run] [--yes]',
      '--upgrade VERSION [--host USER@ADDRESS... | --file FILE] [--output markdown]',
      '--explain CODE',
    ],
    examples: [
      'kubewright audit --host root@10.0.0.11',
      'kubewright audit --fail-on warning',
      'kubewright audit --host root@10.0.0.11 --upgrade 1.37 -o markdown > upgrade.md',
      'kubewright audit --explain shared-advertise-address',
      'kubewright audit --fix --dry-run --host root@10.0.0.11',
    ],
  }),
});
