import { defineAuditRule } from './audit-rule.ts';
import { complainOfLeak, leakedArgs } from './evidence/shared-args-of-one-node.ts';

const HAVE_RULES_OF_THEIR_OWN: ReadonlySet<string> = new Set(['advertise-address', 'bind-address']);

/** Judges flags that belong to single nodes by the flag table. */
export const sharedNodeFlag = defineAuditRule({
  code: 'shared-node-flag',
  severity: 'warning',
  title: "every control plane gets a flag with one machine's value",
  why:
    'each control plane that joins or is upgraded uses this value as its own. ' +
    'It pretends to be another machine, or does not start',
  fix:
    'remove the flag from extraArgs in the ConfigMap kube-system/kubeadm-config. ' +
    'If one node needs it, set it only there, with a kubeadm patch',
  isRepaired: true,
  grades: 'an error if no machine has the address',
  judge: (view) =>
    leakedArgs(view, ({ component, flag }) => component !== 'etcd' && !HAVE_RULES_OF_THEIR_OWN.has(flag)).map((leak) =>
      complainOfLeak(view, leak),
    ),
});
