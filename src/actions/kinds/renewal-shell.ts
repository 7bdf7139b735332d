import { RENEWAL_MARK, RENEWED_FILES } from '../../facts/expiring-certificates.ts';
import { CLUSTER_CA, ADMIN_CONF, PKI_DIR } from '../../facts/kubernetes-paths.ts';
import { command } from '../../shell/quote.ts';
import { STATE_DIR } from '../../shell/remote-paths.ts';
import { CLEAN_ENVIRONMENT } from './kubeadm.ts';
import { RESTART_KUBE_VIP } from './kube-vip.ts';
import { CA_ROTATION_DIR, newCaFile } from '../../facts/ca-rotation.ts';
import { USUAL_PERIOD } from '../../model/certificate-lifetime.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { USUAL_KEY_TYPE, type KeyType } from '../../model/key-type.ts';

/** The grace period that the kubelet gives static pods. */
export const STOP_SECONDS = 30;

/** kubeadm embeds only the first CA in kubeconfigs. While the CAs are replaced, there are two. */
const EMBED_BOTH_CAS = [
  `if [ -f ${CLUSTER_CA} ] && [ "$(grep -c 'BEGIN CERTIFICATE' ${CLUSTER_CA})" -gt 1 ]; then`,
  `  for f in ${command(...RENEWED_FILES.filter((path) => path.endsWith('.conf')))}; do ` +
    `sed -i "s|certificate-authority-data: .*|certificate-authority-data: $(base64 -w0 < ${CLUSTER_CA})|" "$f"; done`,
  'fi',
].join('\n');

/** All that kubeadm needs to issue certificates without the API. It takes their names from the old ones. */
export interface CertificateTerms {
  readonly node: string;
  readonly address: string;
  readonly keyType: KeyType;
  readonly period: string;
}

export const termsOf = ({ node, wide }: NodeContext): CertificateTerms => ({
  node: node.name,
  address: node.address.openFor(node.name),
  keyType: wide.keyType ?? USUAL_KEY_TYPE,
  period: wide.validityPeriod ?? USUAL_PERIOD,
});

/**
 * `issue NAME FOLDER`: renews with the CAs in the folder. Without terms, kubeadm reads them from the cluster.
 * If that fails, it uses RSA-2048 and a year. With a configuration that has no version, it would ask the internet.
 */
function issueShell(terms: CertificateTerms | undefined): string {
  const renew = `${CLEAN_ENVIRONMENT} kubeadm certs renew "$1"`;
  if (terms === undefined) return `issue() { ${renew} --cert-dir "$2"; }`;
  const documents = [
    {
      kind: 'InitConfiguration',
      nodeRegistration: { name: terms.node },
      localAPIEndpoint: { advertiseAddress: terms.address },
    },
    {
      kind: 'ClusterConfiguration',
      kubernetesVersion: '@VERSION',
      certificatesDir: '@FOLDER',
      encryptionAlgorithm: terms.keyType,
      certificateValidityPeriod: terms.period,
    },
  ].map((fields) => JSON.stringify({ apiVersion: 'kubeadm.k8s.io/v1beta4', ...fields }));
  return `issue() {
  version=$(kubeadm version -o short)
  printf -- '---\\n%s\\n' ${command(...documents)} |
    sed "s|@VERSION|$version|; s|@FOLDER|$2|" > "$KW_IN/renewal.yaml"
  ${renew} --config "$KW_IN/renewal.yaml"
}`;
}

/** `certificate_in FILE`: prints a certificate, or that of the client in a kubeconfig. */
export const CERTIFICATE_IN = `certificate_in() {
  case $1 in *.conf) sed -n 's/^ *client-certificate-data: *//p' "$1" | base64 -d ;; *) cat "$1" ;; esac
}`;

/** After `certs rotate-ca --prepare`, only `admin.conf` is from the new CA. Its copies must outlast the rotation. */
const IS_ADMIN_AHEAD =
  `[ -f ${newCaFile('ca.key')} ] && ! cmp -s ${newCaFile('ca.key')} ${PKI_DIR}/ca.key && ` +
  `certificate_in ${ADMIN_CONF} | openssl verify -no_check_time -CAfile ${newCaFile('ca.crt')} > /dev/null 2>&1`;

/**
 * Shell that issues all certificates of a control plane again. kubeadm also does that while no API server answers.
 * It succeeds without writing anything if the key of a CA is not on this machine.
 */
export const writeCertificates = (terms?: CertificateTerms): string =>
  [
    CERTIFICATE_IN,
    issueShell(terms),
    `mkdir -p ${STATE_DIR}; : > ${RENEWAL_MARK}`,
    `is_ahead=; if ${IS_ADMIN_AHEAD}; then is_ahead=yes; fi`,
    `issue all ${PKI_DIR}`,
    `[ -z "$is_ahead" ] || issue admin.conf ${CA_ROTATION_DIR}/new`,
    `for f in ${command(...RENEWED_FILES)}; do`,
    `  [ ! -e "$f" ] || [ "$f" -nt ${RENEWAL_MARK} ] || ` +
      `{ printf 'kubeadm did not renew %s. Is the key of its CA on this control plane?\\n' "$f"; exit 1; }`,
    'done',
    EMBED_BOTH_CAS,
    RESTART_KUBE_VIP,
  ].join('\n');

/** Both read their certificates only when they start. */
export const KUBECONFIG_CLIENTS = ['kube-controller-manager', 'kube-scheduler'];

/** `stop NAME`: ends the containers of the component, if it can. The kubelet starts them again. */
export const STOP = `stop() {
  containers=$(crictl ps -q --name "^$1$") || containers=
  [ -z "$containers" ] || crictl stop --timeout ${STOP_SECONDS} $containers > /dev/null || :
}`;

/** A member of etcd may have to wait for its place. */
export const COMPONENT_READY_SECONDS = 180;

/**
 * `restart NAME`: ends the containers of the component, and waits for a new process. The controller manager and the
 * scheduler read their kubeconfigs only when they start.
 * The others read new files, but a restart proves that they work with them.
 */
export const RESTART = `restart() {
  before=$(kw_pids "$1")
  containers=$(crictl ps -q --name "^$1$")
  [ -z "$containers" ] || crictl stop --timeout ${STOP_SECONDS} $containers > /dev/null
  kw_until ${COMPONENT_READY_SECONDS} "$1 to run again" is_new "$1"
}
is_new() { for p in $(kw_pids "$1"); do case " $before " in *" $p "*) ;; *) return 0 ;; esac; done; return 1; }`;

/**
 * `is_current NAME`: the component runs, and started after its certificates were written.
 * Times have whole seconds, so a process that started right after them counts as older and is restarted once more.
 */
export const IS_CURRENT = `newest=$(stat -c %Y ${command(...RENEWED_FILES)} 2>/dev/null | sort -n | tail -n 1)
is_current() {
  found=1
  for p in $(kw_pids "$1"); do
    ticks=$(sed 's/^.*) //' "/proc/$p/stat" | cut -d' ' -f20); read -r up _ < /proc/uptime
    [ "$(($(date +%s) - \${up%.*} + \${ticks:-0} / 100))" -gt "$((newest + 1))" ] || return 1
    found=0
  done
  return "$found"
}`;
