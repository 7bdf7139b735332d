import { RENEWAL_MARK, RENEWED_FILES } from '../../facts/expiring-certificates.ts';
import { CLUSTER_CA } from '../../facts/kubernetes-paths.ts';
import { command } from '../../shell/quote.ts';
import { STATE_DIR } from '../../shell/remote-paths.ts';
import { CLEAN_ENVIRONMENT } from './kubeadm.ts';
import { RESTART_KUBE_VIP } from './kube-vip.ts';

/** The grace period that the kubelet gives static pods. */
export const STOP_SECONDS = 30;

/** kubeadm embeds only the first CA in kubeconfigs. While the CAs are replaced, there are two. */
const EMBED_BOTH_CAS = [
  `if [ -f ${CLUSTER_CA} ] && [ "$(grep -c 'BEGIN CERTIFICATE' ${CLUSTER_CA})" -gt 1 ]; then`,
  `  for f in ${command(...RENEWED_FILES.filter((path) => path.endsWith('.conf')))}; do ` +
    `sed -i "s|certificate-authority-data: .*|certificate-authority-data: $(base64 -w0 < ${CLUSTER_CA})|" "$f"; done`,
  'fi',
].join('\n');

/**
 * Shell that issues all certificates of a control plane again. kubeadm also does that while no API server answers.
 * It succeeds without writing anything if the key of a CA is not on this machine.
 */
export const WRITE_CERTIFICATES = [
  `mkdir -p ${STATE_DIR}; touch ${RENEWAL_MARK}`,
  `${CLEAN_ENVIRONMENT} kubeadm certs renew all`,
  `for f in ${command(...RENEWED_FILES)}; do`,
  `  [ ! -e "$f" ] || [ "$f" -nt ${RENEWAL_MARK} ] || ` +
    `{ printf 'kubeadm did not renew %s. Is the key of its CA on this control plane?\\n' "$f"; exit 1; }`,
  'done',
  EMBED_BOTH_CAS,
  RESTART_KUBE_VIP,
].join('\n');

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
