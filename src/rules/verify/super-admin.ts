import { SUPER_ADMIN_CONF } from '../../facts/kubernetes-paths.ts';
import { complainOf } from '../rule.ts';
import { defineIdentityRule, onHost } from './identity-rule.ts';

/** `kubeadm init` leaves it only on the node where it ran. */
export const superAdmin = defineIdentityRule({
  code: 'super-admin-left',
  severity: 'error',
  title: 'super-admin.conf is on the node',
  why:
    'its key bypasses all authorisation, and nobody can revoke it without replacing the CA. ' +
    'It also makes one control plane differ from the others',
  fix:
    'run kubewright apply, which deletes it. ' +
    'If you ever need it, kubeadm init phase kubeconfig super-admin creates it again',
  command: 'kubewright apply',
  probes: () => [{ probe: 'file', path: SUPER_ADMIN_CONF, text: false }],
  judgeNode: (node, input) =>
    onHost(node, input, SUPER_ADMIN_CONF, ({ files }) => {
      const file = files[SUPER_ADMIN_CONF];
      if (file === undefined) return [{ node: node.name, what: SUPER_ADMIN_CONF, why: 'it was not looked for' }];
      return file.type === 'absent' ? [] : complainOf([`${SUPER_ADMIN_CONF} exists`], { node: node.name });
    }),
});
