import type { X509Certificate } from 'node:crypto';
import { OWN_CONFIG_MAP } from './adoption/adoption-state.ts';
import type { Snapshot } from './snapshot.ts';
import { sha256 } from '../util/sha256.ts';

/** The entry of kubewright's ConfigMap that lists the keys of the intermediates that rotations have replaced. */
export const RETIRED_CAS_ENTRY = 'retired-cas';

/** A certificate can be issued again for the same key, so only the key identifies a CA. */
export const keyDigestOf = ({ publicKey }: X509Certificate): string =>
  sha256(publicKey.export({ format: 'pem', type: 'spki' }).toString());

export function retiredKeys({ cluster }: Snapshot): readonly string[] {
  const text = cluster.state === 'known' ? cluster.value.configMaps[OWN_CONFIG_MAP]?.[RETIRED_CAS_ENTRY] : undefined;
  return text?.match(/\b[0-9a-f]{64}\b/g) ?? [];
}
