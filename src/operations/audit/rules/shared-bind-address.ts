import { defineAuditRule } from './audit-rule.ts';
import { complainOfLeak, leakedArgs } from './evidence/shared-args-of-one-node.ts';

/** Other control planes cannot listen on that address. */
export const sharedBindAddress = defineAuditRule({
  code: 'shared-bind-address',
  severity: 'warning',
  title: "kubeadm-config gives one machine's bind-address to every control plane",
  why:
    'other machines cannot bind that address. ' +
    'On the next control plane that joins or is upgraded, the component with this flag does not start',
  fix:
    'remove the flag from extraArgs in the ConfigMap kube-system/kubeadm-config. ' +
    'If one node needs it, set it only there, with a kubeadm patch',
  isRepaired: true,
  grades: 'an error if no machine has the address',
  judge: (view) => leakedArgs(view, ({ flag }) => flag === 'bind-address').map((leak) => complainOfLeak(view, leak)),
});
