import { PKI_DIR, SHARED_PKI_FILES } from '../facts/kubernetes-paths.ts';
import { ENCRYPTING_DEFAULTS } from '../model/defaults-version.ts';
import type { DefaultsVersion } from '../model/defaults-version.ts';
import type { Slot } from '../plan/plan.ts';
import { slotId } from '../plan/plan.ts';
import { ENCRYPTION_CONFIG } from '../shell/remote-paths.ts';
import { pkiSlot } from './scene.ts';

const ENCRYPTION_SLOT: Slot<'text'> = { slot: slotId('encryption'), type: 'text', secret: true, shown: 'encryption keys of the cluster' };

/** Whether API servers of this version of the defaults encrypt Secrets. */
export const encryptsSecrets = (defaults: DefaultsVersion): boolean => defaults >= ENCRYPTING_DEFAULTS;

/** Files that a control plane gets from another one before it joins, and the slots that hold them meanwhile. */
export function sharedSecrets(defaults: DefaultsVersion): readonly { readonly path: string; readonly slot: Slot<'text'> }[] {
  const pki = SHARED_PKI_FILES.map((file) => ({ path: `${PKI_DIR}/${file}`, slot: pkiSlot(file) }));
  return encryptsSecrets(defaults) ? [...pki, { path: ENCRYPTION_CONFIG, slot: ENCRYPTION_SLOT }] : pki;
}
