import { command, quote } from '../../shell/quote.ts';
import { UPDATE_TRUST_SHELL } from '../../shell/trust-store.ts';
import type { MeansKind } from '../kind.ts';

/** Builds the machine's trust store from its files, and checks that it has these certificates. */
export interface TrustStoreAction {
  readonly kind: 'trust-store';
  readonly anchors: readonly string[];
  readonly bundle: string;
}

export const trustStoreKind: MeansKind<TrustStoreAction> = {
  words: () => 'update the trust store',
  effects: 'none',
  details: () => ({}),
  lasts: () => ({ usualSeconds: 2 }),
  script: ({ anchors, bundle }) => ({
    shell: [
      UPDATE_TRUST_SHELL,
      // The package builds the store when it is installed.
      'command -v update-ca-trust > /dev/null || command -v update-ca-certificates > /dev/null || exit 0',
      'kw_update_trust',
      `bundle=${quote(bundle)}`,
      String.raw`is_trusted() {
  tr -d '\n' < "$bundle" | grep -qF -e "$(tr -d '\n' < "$1")" && return 0
  echo "$bundle did not take $1. It may be no CA, or the machine blocks it"; exit 1
}`,
      ...anchors.map((path) => command('is_trusted', path)),
    ].join('\n'),
  }),
};
