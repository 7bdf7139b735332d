import type { Slot } from '../../plan/plan.ts';
import { inputName, type MeansKind } from '../kind.ts';
import { printSecret } from './encryption-keys.ts';

/** A key for Secrets that other control planes get. It is new, or this host already has it. */
export interface EncryptionSecretAction {
  readonly kind: 'encryption-secret';
  readonly key: string;
  readonly slot: Slot<'text'>;
  /** The configuration that holds the key. Without it, the host makes a new key. */
  readonly from?: string;
}

export const encryptionSecretKind: MeansKind<EncryptionSecretAction> = {
  words: ({ key, from }) => (from === undefined ? `make ${key}` : `read ${key}`),
  details: () => ({}),
  probes: () => [],
  script: ({ key, slot, from }) => ({
    shell:
      `${from === undefined ? "head -c 32 /dev/urandom | base64 | tr -d '\\n'" : printSecret(from, key)} | ` +
      `kw_slot ${inputName(slot).slice('slot-'.length)}`,
    inputs: [],
  }),
  provides: ({ slot }) => [{ slot, value: 'encryption-secret' }],
};
