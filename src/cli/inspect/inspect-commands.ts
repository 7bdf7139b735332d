import { AppError } from '../../errors/app-error.ts';
import { parsePort } from '../flags/flag-words.ts';
import { commonFlags, fileAliases, fileFlag } from '../flags/flags.ts';
import { sudoFlags } from '../flags/login-flags.ts';
import { buildCommand } from '../help/build-command.ts';
import { describeCommand } from '../help/describe.ts';
import type { DiagnoseFlags } from './diagnose.ts';
import type { StatusFlags } from './status.ts';
import type { TunnelFlags } from './tunnel.ts';
import type { VerifyFlags } from './verify.ts';
import type { VersionsFlags } from './versions.ts';

export const statusCommand = buildCommand<StatusFlags, []>({
  loader: async () => (await import('./status.ts')).status,
  parameters: {
    flags: {
      ...fileFlag,
      ...sudoFlags,
      watch: { kind: 'boolean', optional: true, withNegated: false, brief: 'repeat until Ctrl-C' },
      interval: {
        kind: 'parsed',
        parse: parseSeconds,
        optional: true,
        placeholder: 'SECONDS',
        brief: 'with --watch: seconds between two updates [default = 5]',
      },
      ...commonFlags,
    },
    aliases: { ...fileAliases, w: 'watch' },
  },
  docs: describeCommand({
    brief: 'show the current state of the cluster',
    text: [
      'Shows nodes with their versions and stopped services, etcd members with their leader, days until certificates expire, the endpoint, the last run, and who holds a lock.',
      'It answers within ten seconds, also while nodes are down. If it could not see something, it reports that and exits with 4.',
      'A fault does not change its exit code, so use kubewright verify for alerts. With --watch and -o json, each line is one JSON value.',
    ].join('\n'),
    examples: [
      'kubewright status',
      'kubewright status --watch --interval 10',
      "kubewright status -o json | jq '.etcd[] | select(.leader).name'",
    ],
  }),
});

function parseSeconds(input: string): number {
  if (/^[1-9]\d{0,3}$/.test(input)) return Number(input);
  throw new AppError('usage', 'write a whole number of seconds, at least 1');
}

export const verifyCommand = buildCommand<VerifyFlags, []>({
  loader: async () => (await import('./verify.ts')).verify,
  parameters: {
    flags: {
      ...fileFlag,
      ...sudoFlags,
      failOn: {
        kind: 'enum',
        values: ['error', 'warning', 'notice'],
        default: 'error',
        brief: 'exit with 7 for findings of this severity or higher',
      },
      ...commonFlags,
    },
    aliases: fileAliases,
  },
  docs: describeCommand({
    brief: 'check the running cluster against the cluster file',
    text: [
      'Checks every node, the API, etcd and the certificates, and from pods on every node also DNS, services and the network.',
      'The pods are in the namespace kubewright-verify, which it deletes at the end. It exits with 4 if something could not be checked.',
    ].join('\n'),
    examples: [
      'kubewright verify',
      'kubewright verify --fail-on warning',
      "kubewright verify -o json | jq '.findings[].code'",
    ],
  }),
});

export const diagnoseCommand = buildCommand<DiagnoseFlags, []>({
  loader: async () => (await import('./diagnose.ts')).diagnose,
  parameters: {
    flags: {
      ...fileFlag,
      out: {
        kind: 'parsed',
        parse: String,
        optional: true,
        placeholder: 'FILE',
        brief: 'new file for the archive [default = diagnose-CLUSTER-TIME.tar.gz]',
      },
      node: {
        kind: 'parsed',
        parse: String,
        optional: true,
        variadic: ',',
        placeholder: 'NODE',
        brief: 'read the logs of these workers, instead of up to 20 that kubewright chooses',
      },
      ...sudoFlags,
      ...commonFlags,
    },
    aliases: fileAliases,
  },
  docs: describeCommand({
    brief: 'write one archive for a bug report',
    text: [
      'Collects the status, the findings, the cluster file, the last journal, and logs and manifests of the nodes. It changes nothing, and works while the API is down.',
      'It reads no keys and no kubeconfigs, and removes passwords and tokens from the rest. Names and addresses stay. Parts that it cannot collect are listed, and it still exits with 0.',
    ].join('\n'),
    examples: ['kubewright diagnose', 'kubewright diagnose --node w-7 --out report.tar.gz'],
  }),
});

export const tunnelCommand = buildCommand<TunnelFlags, string[]>({
  loader: async () => (await import('./tunnel.ts')).tunnel,
  parameters: {
    flags: {
      ...fileFlag,
      ...sudoFlags,
      port: {
        kind: 'parsed',
        parse: parsePort,
        optional: true,
        placeholder: 'PORT',
        brief: 'port on 127.0.0.1; by default it follows from the name of the cluster',
      },
    },
    positional: {
      kind: 'array',
      parameter: { parse: String, placeholder: 'COMMAND', brief: 'after --, a command to run' },
    },
    aliases: { f: 'file' },
  },
  docs: describeCommand({
    brief: 'reach the API through SSH',
    text: [
      'Forwards a port on 127.0.0.1 to the API, through any control plane that answers, until Ctrl-C. kubewright kubeconfig --tunnel writes a kubeconfig for it.',
      "A command gets its own tunnel, and the administrator's credentials in KUBECONFIG. The exit code is that of the command.",
    ].join('\n'),
    usage: ['[--file FILE] [--port PORT]', '[--file FILE] -- COMMAND...'],
    examples: ['kubewright tunnel', 'kubewright tunnel -- kubectl get nodes'],
  }),
});

export const versionsCommand = buildCommand<VersionsFlags, []>({
  loader: async () => (await import('./versions.ts')).versions,
  parameters: {
    flags: {
      ...fileFlag,
      source: {
        kind: 'enum',
        values: ['go', 'upstream'],
        optional: true,
        brief: 'ask only the Go module proxy, or only upstream; by default both',
      },
      ...sudoFlags,
      ...commonFlags,
    },
    aliases: fileAliases,
  },
  docs: describeCommand({
    brief: 'list the releases of Kubernetes, and what the cluster runs',
    text: [
      'Lists the releases of Kubernetes that you can write into a cluster file. It marks the newest ones, those in the cache, and those that are not supported.',
      'If there is a cluster file, it also shows which nodes run which release. If it could not see a node, it reports that and exits with 4.',
      'If no source answers, it lists what this workstation knows.',
    ].join('\n'),
    examples: [
      'kubewright versions',
      "kubewright versions -o json | jq -r '[.releases[] | select(.supported)][0].version'",
    ],
  }),
});
