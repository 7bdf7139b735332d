import { parseNamedHost } from '../../../app/fleet/parse-named-host.ts';
import { fileAliases, sourceFlag } from '../../../cli/flags/flags.ts';
import { buildCommand } from '../../../cli/help/build-command.ts';
import { describeCommand } from '../../../cli/help/describe.ts';
import { carryOutFlags } from '../../../cli/flags/carry-out-flags.ts';
import type { AdoptFlags } from './adopt.ts';
import { allowFlag } from '../../../cli/flags/consent-flags.ts';
import { adoptAllows } from '../allow.ts';

export const adoptCommand = buildCommand<AdoptFlags, []>({
  loader: async () => (await import('./adopt.ts')).adopt,
  parameters: {
    flags: {
      ...carryOutFlags,
      host: {
        kind: 'parsed',
        parse: parseNamedHost,
        optional: true,
        placeholder: 'USER@ADDRESS',
        brief: 'a control plane; kubewright finds the other nodes and writes a new cluster file',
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
      check: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'only list what is converted, what stays, and what prevents the adoption',
      },
      undo: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'roll back to the old layout; no data is lost',
      },
      finish: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'delete the old layout; --undo is not possible afterwards',
      },
      handOver: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'after --finish, make the CNI plugin, DNS and metrics-server add-ons of the cluster file',
      },
      writeOnly: {
        kind: 'boolean',
        optional: true,
        withNegated: false,
        brief: 'with --hand-over, only write the files; a second run without this flag completes it',
      },
      ...allowFlag(adoptAllows),
      ...sourceFlag,
    },
    aliases: { ...fileAliases, y: 'yes' },
  },
  docs: describeCommand({
    brief: 'adopt a running cluster that Kubespray or kubeadm made',
    text: [
      "Adopts a running cluster that Kubespray or kubeadm made. It converts the control planes and the kubelets to kubewright's layout, one node at a time. It drains nothing, and containers keep running. The CNI plugin and other add-ons stay yours until --hand-over.",
      'Some parts, such as Cilium, kube-vip or dual stack, were adopted only in a simulation. They need --allow adopt-untried, and --check lists them.',
      'It first writes every running setting into the cluster file, and stops if one has no place there. After an interruption, run it again.',
      'Until --finish, --undo restores the old layout, and kubewright rejects other commands that change the cluster, except etcd defrag.',
      'etcd on other machines moves to the control planes if there are at least three. That needs --allow move-etcd, and --undo is not possible afterwards.',
    ].join('\n'),
    examples: [
      'kubewright adopt --check',
      'kubewright adopt',
      'kubewright adopt --host root@10.0.0.11',
      'kubewright adopt --undo',
      'kubewright adopt --finish',
    ],
  }),
});
