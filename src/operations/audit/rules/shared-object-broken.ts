import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { isManaged } from './evidence/apply-first.ts';
import { isOfKubeadm } from './evidence/maker.ts';
import { KUBEADM } from '../../../facts/shared-names.ts';

export const sharedObjectBroken = defineAuditRule({
  code: 'shared-object-broken',
  severity: 'error',
  title: 'an object that kubeadm needs is missing or cannot be read',
  why: 'kubeadm reads this object first. Without it, no machine can join and no control plane can be upgraded',
  fix:
    'restore the object: kubeadm config print init-defaults shows its form, ' +
    'and kubeadm init phase upload-config and bootstrap-token write it again',
  grades: 'a warning if it is missing, unless it is kubeadm-config',
  judge: (view) => {
    // The rule maker-unproven reports clusters that kubeadm did not make.
    if (!isOfKubeadm(view)) return [];
    return view.shared.flatMap(({ configMap, key, state, why }) => {
      if (state === 'read') return [];
      const isConfigLost = state === 'absent' && configMap === KUBEADM.configMap;
      return complainOf([`ConfigMap ${configMap}, ${key}: ${why}`], {
        severity: state === 'absent' && !isConfigLost ? 'warning' : 'error',
        ...(isConfigLost && isManaged(view) && { fix: 'run kubewright apply' }),
      });
    });
  },
});
