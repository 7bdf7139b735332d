import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { KUBEADM } from '../../../facts/shared-names.ts';

export const sharedObjectBroken = defineAuditRule({
  code: 'shared-object-broken',
  severity: 'error',
  title: 'an object that kubeadm needs is missing or cannot be read',
  why: 'kubeadm reads this object first. Without it, no machine can join and no control plane can be upgraded',
  fix:
    'restore the object: kubeadm config print init-defaults shows its form, ' +
    'and kubeadm init phase upload-config and bootstrap-token write it again',
  grades: 'a warning if it is missing',
  judge: ({ shared }) => {
    // Without kubeadm-config, kubeadm did not make the cluster. The rule maker-unproven reports that.
    const isKubeadm = shared.some(({ configMap, state }) => configMap === KUBEADM.configMap && state !== 'absent');
    return isKubeadm
      ? shared.flatMap(({ configMap, key, state, why }) =>
          state === 'read'
            ? []
            : complainOf([`ConfigMap ${configMap}, ${key}: ${why}`], {
                severity: state === 'absent' ? 'warning' : 'error',
              }),
        )
      : [];
  },
});
