import { parsePort } from '../flags/flag-words.ts';
import { fileFlag } from '../flags/flags.ts';
import { sudoFlags } from '../flags/login-flags.ts';
import { buildCommand } from '../help/build-command.ts';
import { describeCommand } from '../help/describe.ts';
import type { KubeconfigFlags } from './kubeconfig.ts';

export const kubeconfigCommand = buildCommand<KubeconfigFlags, []>({
  loader: async () => (await import('./kubeconfig.ts')).kubeconfig,
  parameters: {
    flags: {
      ...fileFlag,
      ...sudoFlags,
      out: {
        kind: 'parsed',
        parse: String,
        optional: true,
        placeholder: 'FILE',
        brief: 'output file, readable only for you; by default standard output',
      },
      merge: {
        kind: 'parsed',
        parse: String,
        optional: true,
        inferEmpty: true,
        placeholder: 'FILE',
        brief: 'add it to this kubeconfig; by default the first in $KUBECONFIG, or ~/.kube/config',
      },
      context: {
        kind: 'parsed',
        parse: String,
        optional: true,
        placeholder: 'NAME',
        brief: 'with --merge: name of the entry; by default the name of the cluster',
      },
      direct: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'use the address of one control plane instead of spec.endpoint.external or virtualAddress',
      },
      tunnel: { kind: 'boolean', optional: true, withNegated: false, brief: 'use the address of kubewright tunnel' },
      port: {
        kind: 'parsed',
        parse: parsePort,
        optional: true,
        placeholder: 'PORT',
        brief: 'with --tunnel: the port that you give to kubewright tunnel',
      },
      user: {
        kind: 'parsed',
        parse: String,
        optional: true,
        placeholder: 'NAME',
        brief: "issue a short-lived certificate for this user, instead of the administrator's",
      },
      group: {
        kind: 'parsed',
        parse: String,
        optional: true,
        variadic: true,
        placeholder: 'NAME',
        brief: 'with --user: a group of the user',
      },
      ttl: {
        kind: 'parsed',
        parse: String,
        optional: true,
        placeholder: 'TIME',
        brief: 'with --user: how long the certificate is valid, from 10m to 365d; by default 8h',
      },
    },
    aliases: { f: 'file' },
  },
  docs: describeCommand({
    brief: 'print a kubeconfig for administrators or for one user',
    text: [
      'Prints a kubeconfig with spec.endpoint.external, else with spec.endpoint.virtualAddress, else with the address of a healthy control plane. It gives full access to the cluster.',
      'It tries the address from your workstation. If a control plane answers only at its ssh.host, it writes that.',
      'Each kubeconfig gets a new key, and a control plane signs its certificate. Kubernetes cannot revoke it before it expires. With --user, it has only the rights that RBAC gives that user and the groups.',
      'In a Git work tree, or next to the cluster file, kubewright adds the file to .gitignore.',
      '--merge adds it to an existing kubeconfig, or updates the entry of an earlier merge. Other entries and the current context stay. The first merge leaves a copy of the old file next to it.',
    ].join('\n'),
    usage: [
      '[--file FILE] [--direct | --tunnel] [--out FILE]',
      '[--file FILE] --merge [FILE] [--context NAME]',
      '[--file FILE] --user NAME [--group NAME]... [--ttl TIME] [--out FILE]',
    ],
    examples: [
      'kubewright kubeconfig --out kubeconfig',
      'kubectl --kubeconfig kubeconfig get nodes',
      'kubewright kubeconfig --merge',
      'kubewright kubeconfig --merge --context prod',
      'kubewright kubeconfig --user alice --ttl 8h --out alice.conf',
    ],
  }),
});
