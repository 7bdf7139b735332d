import { RENEWAL_MARK, RENEWED_FILES } from '../../facts/expiring-certificates.ts';
import { ADMIN_CONF, PKI_DIR } from '../../facts/kubernetes-paths.ts';
import { command } from '../../shell/quote.ts';
import { STATE_DIR } from '../../shell/remote-paths.ts';
import { RESTART_KUBE_VIP } from './kube-vip.ts';
import { CA_ROTATION_DIR, newCaFile } from '../../facts/ca-rotation.ts';
import { ISSUED_FILES, issueShell, type CertificateTerms } from './issue-shell.ts';

/** After `rotate ca --prepare`, only `admin.conf` is from the new CA. Its copies must outlast the rotation. */
const IS_ADMIN_AHEAD =
  `[ -f ${newCaFile('ca.key')} ] && ! cmp -s ${newCaFile('ca.key')} ${PKI_DIR}/ca.key && ` +
  `certificate_in ${ADMIN_CONF} | openssl verify -no_check_time -CAfile ${newCaFile('ca.crt')} > /dev/null 2>&1`;

/** Shell that issues all certificates of a control plane again. That also works while no API server answers. */
export const issueCertificates = (terms: CertificateTerms): string =>
  [
    issueShell(terms),
    'copy_certificates',
    `on_copies ${PKI_DIR} certs renew all`,
    `if ${IS_ADMIN_AHEAD}; then on_copies ${CA_ROTATION_DIR}/new certs renew admin.conf; fi`,
    `mkdir -p ${STATE_DIR}; : > ${RENEWAL_MARK}; sync ${STATE_DIR}`,
    `replace_certificates ${ISSUED_FILES}`,
  ].join('\n');

/** The same, and a mark that tells the next try not to write the files again. Needs `STATIC_POD_SHELL`. */
export const writeCertificates = (terms: CertificateTerms): string =>
  [issueCertificates(terms), RESTART_KUBE_VIP, `echo written > ${RENEWAL_MARK}`].join('\n');

/** Both read their certificates only when they start. */
export const KUBECONFIG_CLIENTS = ['kube-controller-manager', 'kube-scheduler'];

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

/** Stops the readers of kubeconfigs that started before their certificates were written. Needs `STATIC_POD_SHELL`. */
export const STOP_OLD_CLIENTS = `${IS_CURRENT}
for client in ${command(...KUBECONFIG_CLIENTS)}; do is_current "$client" || kw_stop_pod "$client"; done`;
