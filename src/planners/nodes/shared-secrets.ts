import { PKI_DIR, SHARED_PKI_FILES } from '../../facts/kubernetes-paths.ts';
import type { Features } from '../../model/features.ts';
import { slotId, type Slot } from '../../plan/plan.ts';
import { ENCRYPTION_CONFIG } from '../../shell/remote-paths.ts';
import { pkiSlot } from '../planning/planning.ts';

const ENCRYPTION_SLOT: Slot<'text'> = {
  slot: slotId('encryption'),
  type: 'text',
  secret: true,
  shown: 'encryption keys of the cluster',
};

/** Files that a control plane gets from another one before it joins, and the slots that hold them meanwhile. */
export function sharedSecrets(defaults: Features): readonly { readonly path: string; readonly slot: Slot<'text'> }[] {
  const pki = SHARED_PKI_FILES.map((file) => ({ path: `${PKI_DIR}/${file}`, slot: pkiSlot(file) }));
  return defaults.has('encrypted-secrets') ? [...pki, { path: ENCRYPTION_CONFIG, slot: ENCRYPTION_SLOT }] : pki;
}
