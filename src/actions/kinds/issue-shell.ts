import { CA_FILES, newCaFile } from '../../facts/ca-rotation.ts';
import { RENEWED_FILES } from '../../facts/expiring-certificates.ts';
import { CLUSTER_CA, PKI_DIR, SUPER_ADMIN_CONF } from '../../facts/kubernetes-paths.ts';
import { USUAL_KEY_TYPE, USUAL_PERIOD, type KeyType } from '../../model/certificates.ts';
import { API_SERVER_PORT, type NodeContext } from '../../model/cluster.ts';
import { command, quote } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import { CLEAN_ENVIRONMENT } from './kubeadm-shell.ts';

/** All that kubeadm needs to issue certificates without the API. */
export interface CertificateTerms {
  readonly node: string;
  readonly address: string;
  readonly keyType: KeyType;
  readonly period: string;
  /** The cluster's CA is not self-signed. */
  readonly isIntermediate?: true;
  /** Only for files that cannot be read. kubeadm takes the names of the others from the old certificates. */
  readonly cluster: {
    readonly clusterName: string;
    readonly controlPlaneEndpoint: string;
    readonly networking: { readonly serviceSubnet: string; readonly dnsDomain: string };
  };
}

export const termsOf = ({ node, wide }: NodeContext): CertificateTerms => ({
  node: node.name,
  address: node.address.openFor(node.name),
  keyType: wide.keyType ?? USUAL_KEY_TYPE,
  period: wide.validityPeriod ?? USUAL_PERIOD,
  ...(wide.companyCa !== undefined && { isIntermediate: true }),
  cluster: {
    clusterName: wide.name,
    controlPlaneEndpoint: `${wide.endpoint.host}:${wide.endpoint.port}`,
    networking: { serviceSubnet: wide.network.serviceCIDR, dnsDomain: wide.network.dnsDomain },
  },
});

/** The files of `kubeadm certs renew all`, without the keys next to them. */
export const ISSUED_FILES = command(...RENEWED_FILES, SUPER_ADMIN_CONF);

const CAS = command(...CA_FILES.map((name) => `${PKI_DIR}/${name}.crt`), newCaFile('ca.crt'));

/** `certificate_in FILE`: prints a certificate, or that of the client in a kubeconfig. */
export const CERTIFICATE_IN = `certificate_in() {
  case $1 in *.conf) sed -n 's/^ *client-certificate-data: *//p' "$1" | base64 -d ;; *) cat "$1" ;; esac
}`;

/** `with_keys FILE...`: prints the files that exist, each certificate after its key. */
const WITH_KEYS = `with_keys() {
  for file; do
    [ -e "$file" ] || continue
    key=\${file%.crt}.key
    if [ -e "$key" ] || [ -e "$copies$key" ]; then echo "$key"; fi
    echo "$file"
  done
}`;

/**
 * `on_copies FOLDER WORD...`: runs kubeadm with the CAs in the folder. It has no flag for the folder of kubeconfigs,
 * so the copies become its root. With a configuration that has no version, it would ask the internet.
 */
function onCopiesShell({ node, address, keyType, period, cluster }: CertificateTerms): string {
  const documents = [
    { kind: 'InitConfiguration', nodeRegistration: { name: node }, localAPIEndpoint: { advertiseAddress: address } },
    {
      kind: 'ClusterConfiguration',
      kubernetesVersion: '@VERSION',
      certificatesDir: '@FOLDER',
      encryptionAlgorithm: keyType,
      certificateValidityPeriod: period,
      ...cluster,
    },
  ].map((fields) => JSON.stringify({ apiVersion: 'kubeadm.k8s.io/v1beta4', ...fields }));
  return `on_copies() (
  version=$(kubeadm version -o short)
  printf -- '---\\n%s\\n' ${command(...documents)} |
    sed "s|@VERSION|$version|; s|@FOLDER|$1|" > "$copies/renewal.yaml"
  shift; ${CLEAN_ENVIRONMENT} kubeadm "$@" --config /renewal.yaml --rootfs "$copies"
)`;
}

/** A kubeconfig that refers to other files is somebody's choice. One that was cut off lacks the end of its key. */
const IS_READABLE = `is_readable() {
  ! grep -q '^ *client-certificate:' "$1" || return 0
  certificate_in "$1" | openssl x509 -noout || return 1
  case $1 in *.conf) sed -n 's/^ *client-key-data: *//p' "$1" | base64 -d | openssl pkey -noout ;; esac
} 2> /dev/null`;

/**
 * `copy_certificates`: kubeadm renews only files that it can read, so it creates the others from the terms.
 * These lack the user's names for the API server. One that still runs shows its old certificate, which has them.
 */
function copyShell({ address, isIntermediate }: CertificateTerms): string {
  const trust = `${isIntermediate === true ? '-partial_chain ' : ''}-CAfile ${CLUSTER_CA}`;
  const server = `${address.includes(':') ? `[${address}]` : address}:${API_SERVER_PORT}`;
  return `copy_certificates() (
  rm -rf "$copies"; mkdir -m 700 "$copies"
  for f in $(with_keys ${ISSUED_FILES} ${CAS}); do mkdir -p "$copies\${f%/*}"; cp -p "$f" "$copies$f"; done
  for f in ${ISSUED_FILES}; do
    if [ ! -e "$f" ] || is_readable "$f"; then continue; fi
    echo "$f cannot be read, and is created again"
    name=$(echo "\${f%.*}" | sed 's|/etcd/|/etcd-|; s|.*/||')
    if [ "$name" = apiserver ] &&
      timeout ${limit(10)} openssl s_client -connect ${quote(server)} < /dev/null 2> /dev/null |
      openssl x509 > "$copies$f" 2> /dev/null &&
      openssl verify -no_check_time ${trust} "$copies$f" > /dev/null 2>&1; then continue; fi
    rm -f "$copies$f" "$copies\${f%.*}.key"
    case $f in *.conf) phase=kubeconfig ;; *) phase=certs ;; esac
    on_copies ${PKI_DIR} init phase "$phase" "$name"
  done
)`;
}

/**
 * `replace_certificates FILE...`: kubeadm succeeds without writing if it lacks the key of a CA. It embeds only the
 * first CA in kubeconfigs, and while the CAs are replaced, there are two.
 * All files are on the disk before the first rename, so a full disk cannot part a key from its certificate.
 */
const REPLACE = `replace_certificates() (
  for f; do
    [ -e "$f" ] || continue
    ! cmp -s "$f" "$copies$f" && is_readable "$copies$f" ||
      { echo "kubeadm did not renew $f. Is the key of its CA on this control plane?"; exit 1; }
    case $f in *.conf) [ "$(grep -c 'BEGIN CERTIFICATE' ${CLUSTER_CA})" -lt 2 ] ||
      sed -i "s|certificate-authority-data: .*|certificate-authority-data: $(base64 -w0 < ${CLUSTER_CA})|" "$copies$f"
    esac
  done
  files=$(with_keys "$@"); targets=$(readlink -f $files); news=$(printf '%s.kubewright-new\\n' $targets)
  trap 'rm -rf $news "$copies"' EXIT; trap '' TERM
  rm -f $news
  for f in $files; do cp -p "$copies$f" "$(readlink -f "$f").kubewright-new"; done
  sync -d $news
  for f in $targets; do mv -fT "$f.kubewright-new" "$f"; done
  touch $targets; dirname $targets | sort -u | xargs sync
)`;

/**
 * Shell functions that issue certificates, keys and kubeconfigs. kubeadm overwrites files in place, and leaves an empty
 * one if it is cut off. So it works on copies in memory: `copy_certificates`, `on_copies`, `replace_certificates`.
 */
export const issueShell = (terms: CertificateTerms): string =>
  [
    'copies=$KW_IN/certificates',
    CERTIFICATE_IN,
    WITH_KEYS,
    IS_READABLE,
    onCopiesShell(terms),
    copyShell(terms),
    REPLACE,
  ].join('\n');
