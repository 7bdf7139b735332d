import { plainVersion } from '../../util/plain-version.ts';
import { proposeKubernetesVersions, proposeNodeNames } from '../completion/proposals.ts';
import { commonFlags, fileAliases, fileFlag } from '../flags/flags.ts';
import { hostKeysFlag, sudoFlags } from '../flags/login-flags.ts';
import { buildCommand } from '../help/build-command.ts';
import { describeCommand } from '../help/describe.ts';
import type { ExplainFlags } from './explain.ts';
import type { InitFlags } from './init.ts';
import type { ValidateFlags } from './validate.ts';

const text = { kind: 'parsed', parse: String } as const;
const nodes = { ...text, optional: true, variadic: ',', placeholder: '[NAME=]ADDRESS' } as const;

export const initCommand = buildCommand<InitFlags, []>({
  loader: async () => (await import('./init.ts')).init,
  parameters: {
    flags: {
      name: { ...text, default: 'demo', placeholder: 'NAME', brief: 'name of the cluster, which cannot change later' },
      controlPlane: { ...nodes, brief: 'a control plane' },
      worker: { ...nodes, brief: 'a worker' },
      user: { ...text, default: 'root', placeholder: 'USER', brief: 'user that logs in on every node' },
      identityFile: { ...text, optional: true, placeholder: 'FILE', brief: 'private key; by default ssh chooses' },
      jump: { ...text, optional: true, placeholder: 'HOST', brief: 'bastion for every node, like -J of ssh' },
      nodeCidr: {
        ...text,
        optional: true,
        placeholder: 'CIDR',
        brief: 'CIDR of the nodes, if a host has several private addresses',
      },
      acceptHostKeys: {
        ...hostKeysFlag.acceptHostKeys,
        brief: 'accept unknown SSH host keys when init logs in, and write them into the file',
      },
      ...sudoFlags,
      kubernetes: {
        ...text,
        parse: plainVersion,
        proposeCompletions: proposeKubernetesVersions,
        optional: true,
        placeholder: 'VERSION',
        brief: 'Kubernetes release; by default the newest that kubewright has tested',
      },
      podCidr: {
        ...text,
        optional: true,
        placeholder: 'CIDR',
        brief: 'IPv4 pod CIDR, which cannot change later',
      },
      serviceCidr: {
        ...text,
        optional: true,
        placeholder: 'CIDR',
        brief: 'IPv4 service CIDR, which cannot change later',
      },
      out: { ...text, default: 'cluster.yaml', placeholder: 'FILE', brief: 'output file, or - for standard output' },
      force: { kind: 'boolean', optional: true, withNegated: false, brief: 'replace an existing file' },
    },
  },
  docs: describeCommand({
    brief: 'write a first cluster file with comments',
    text: [
      'Writes a valid cluster file with comments. Nodes without a name get cp-1, cp-2, w-1 and so on. If you name no node, the file contains examples to replace.',
      'If SSH needs another address, a DNS name or an alias, write ADDRESS@HOST. With only @HOST or a name, kubewright logs in and asks the machine for its private address.',
      'It asks upstream and the Go module proxy for the newest release of Kubernetes, unless you name one with --kubernetes. It replaces an existing file only with --force.',
    ].join('\n'),
    usage: [
      '[--control-plane [NAME=]ADDRESS]... [--worker [NAME=]ADDRESS]... ' +
        '[--name NAME] [--user USER] [--out FILE] [--force]',
    ],
    examples: [
      'kubewright init --name prod --control-plane 10.0.0.11,10.0.0.12,10.0.0.13 --worker 10.0.0.21',
      'kubewright init --control-plane a=10.0.0.11 --control-plane b=10.0.0.12 ' +
        '--control-plane c=10.0.0.13 --identity-file ~/.ssh/id_ed25519',
      'kubewright init --control-plane 10.0.0.11@203.0.113.7 --worker @203.0.113.8,w2.example.com',
      'kubewright init --out -',
    ],
  }),
});

export const validateCommand = buildCommand<ValidateFlags, []>({
  loader: async () => (await import('./validate.ts')).validate,
  parameters: {
    flags: {
      ...fileFlag,
      noSecrets: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'do not look for secrets and files for ssh',
      },
      ...commonFlags,
    },
    aliases: fileAliases,
  },
  docs: describeCommand({
    brief: 'check the cluster file and the local files that it refers to',
    text: [
      'Checks the cluster file, its lock, files of the control plane, manifests, local charts, values and secrets.',
      'It connects to no node and downloads nothing. It exits with 3 if it finds an error, and lists what it could not check.',
    ].join('\n'),
    examples: ['kubewright validate', 'kubewright validate -f prod.yaml --no-secrets'],
  }),
});

export const explainCommand = buildCommand<ExplainFlags, [key?: string]>({
  loader: async () => (await import('./explain.ts')).explain,
  parameters: {
    flags: {
      node: {
        kind: 'parsed',
        parse: String,
        proposeCompletions: proposeNodeNames,
        optional: true,
        placeholder: 'NAME',
        brief: 'show the value for this node',
      },
      ...fileFlag,
      ...commonFlags,
    },
    aliases: fileAliases,
    positional: {
      kind: 'tuple',
      parameters: [
        {
          parse: String,
          optional: true,
          placeholder: 'KEY',
          brief: 'key of the cluster file, with or without spec. at its start',
        },
      ],
    },
  },
  docs: describeCommand({
    brief: 'describe a key of the cluster file, and show its value',
    text: [
      'Describes a key of the cluster file. It shows the effective value, and whether that comes from the node, its pool, the cluster or a default.',
      'It reads only the file, and connects to no node. Without a file, it shows the default. Without a key, it lists the sections.',
    ].join('\n'),
    examples: [
      'kubewright explain',
      'kubewright explain kubeProxy.mode',
      'kubewright explain kubelet.config.maxPods --node w-1',
      'kubewright explain controlPlane.apiServer.extraArgs --node cp-1 -o json',
    ],
  }),
});

export const schemaCommand = buildCommand<object, []>({
  loader: async () => (await import('./schema.ts')).schema,
  parameters: {},
  docs: describeCommand({
    brief: 'print the JSON Schema of the cluster file, for editors',
    text: [
      'Prints the JSON Schema of the cluster file. Editors use it to complete keys, to explain them, and to mark errors.',
      'For editors with the YAML language server, put this into the first line of the cluster file: ' +
        '# yaml-language-server: $schema=cluster.schema.json',
      'plan and apply also check what a schema cannot, such as overlapping CIDRs, before they open a connection.',
    ].join('\n'),
    examples: [
      'kubewright schema > cluster.schema.json',
      "kubewright schema | jq '.properties.spec.properties | keys'",
    ],
  }),
});
