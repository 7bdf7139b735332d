import { CONFIG_DIR } from './remote-paths.ts';

/** The node's note of its `os.trustedCAs`, from which a later run learns what has left the cluster file. */
export const TRUSTED_CA_LIST = `${CONFIG_DIR}/trusted-cas.list`;

/** By package manager: the folder for further CAs, and the file that programs read. */
export const TRUST_STORES = {
  apt: { folder: '/usr/local/share/ca-certificates', bundle: '/etc/ssl/certs/ca-certificates.crt' },
  dnf: { folder: '/etc/pki/ca-trust/source/anchors', bundle: '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem' },
} as const;

type Store = (typeof TRUST_STORES)[keyof typeof TRUST_STORES];

/** Each certificate has its own file, because `openssl rehash` skips files with several. */
export const anchorPath = ({ folder }: Store, id: string): string => `${folder}/kubewright-${id}.crt`;

/** A look does not know the machine's family yet. */
export const anchorPaths = (id: string): readonly string[] =>
  Object.values(TRUST_STORES).map((store) => anchorPath(store, id));

export const isTrustPath = (path: string): boolean =>
  path === TRUSTED_CA_LIST ||
  Object.values(TRUST_STORES).some(({ folder }) => path.startsWith(`${folder}/kubewright-`));

/**
 * `kw_update_trust` builds the store again. A machine without the package ca-certificates has none yet.
 * update-ca-certificates leaves the links of a removed file. OpenSSL stops at the first gap in the numbered links of
 * one subject, so it would miss the successor of a removed CA.
 */
export const UPDATE_TRUST_SHELL = `kw_update_trust() {
  if command -v update-ca-trust > /dev/null; then update-ca-trust extract
  elif command -v update-ca-certificates > /dev/null; then
    update-ca-certificates > /dev/null &&
      find /etc/ssl/certs/ -maxdepth 1 -xtype l -lname '*kubewright-*' -delete &&
      openssl rehash /etc/ssl/certs 2> /dev/null
  fi
}`;
