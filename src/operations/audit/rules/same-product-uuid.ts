import { defineAuditRule } from './audit-rule.ts';
import { sameIdentity } from './evidence/same-identity.ts';

/** The UUID comes from the hypervisor or the board. A container shows that of its host, which counts as unknown. */
export const sameProductUuid = defineAuditRule({
  code: 'same-product-uuid',
  severity: 'error',
  title: 'two machines have the same product_uuid',
  why:
    'kubeadm requires a unique one, because network plugins and cloud controllers identify machines by it. ' +
    'The cluster may work until such software uses it',
  fix: 'give one of the virtual machines another UUID in its hypervisor, and restart it',
  judge: (view) => sameIdentity(view, 'product_uuid'),
});
