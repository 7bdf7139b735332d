import type { Action } from '../../actions/action.ts';
import { PKI_DIR, SHARED_PKI_FILES } from '../../facts/kubernetes-paths.ts';
import type { Features } from '../../model/features.ts';
import { slotId, type Planned, type Slot } from '../../plan/plan.ts';
import { ENCRYPTION_CONFIG } from '../../shell/remote-paths.ts';
import { means } from '../board/step-types.ts';
import { pkiSlot } from '../planning/planning.ts';

const ENCRYPTION_SLOT: Slot<'text'> = {
  slot: slotId('encryption'),
  type: 'text',
  secret: true,
  shown: 'encryption keys of the cluster',
};

/** Files that a control plane gets before kubeadm runs, and the slots that hold them meanwhile. */
export function sharedSecrets(defaults: Features): readonly { readonly path: string; readonly slot: Slot<'text'> }[] {
  const pki = SHARED_PKI_FILES.map((file) => ({ path: `${PKI_DIR}/${file}`, slot: pkiSlot(file) }));
  return defaults.has('encrypted-secrets') ? [...pki, { path: ENCRYPTION_CONFIG, slot: ENCRYPTION_SLOT }] : pki;
}

export function secretActions(defaults: Features): readonly Planned<Action>[] {
  return sharedSecrets(defaults).map(({ path, slot }) => means({ kind: 'place-secret', path, slot }));
}
