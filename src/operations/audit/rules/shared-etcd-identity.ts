import { defineAuditRule } from './audit-rule.ts';
import { complainOfLeak, leakedArgs } from './evidence/shared-args-of-one-node.ts';

/** kubeadm uses the first `advertise-client-urls` in the shared arguments as `--etcd-servers` of every API server. */
export const sharedEtcdIdentity = defineAuditRule({
  code: 'shared-etcd-identity',
  severity: 'warning',
  title: "kubeadm-config gives one etcd member's name or address to every member",
  why:
    'every member that joins uses that name or address as its own, and every API server uses only that one member. ' +
    'If it fails, all API servers fail',
  fix:
    'remove the flag from etcd.local.extraArgs in the ConfigMap kube-system/kubeadm-config. ' +
    'kubeadm sets it itself on each control plane',
  isRepaired: true,
  grades: 'an error if no machine has the address',
  judge: (view) => leakedArgs(view, ({ component }) => component === 'etcd').map((leak) => complainOfLeak(view, leak)),
});
