import type { Kind, MeansKind } from '../../../actions/kind.ts';
import { issueShell, type CertificateTerms } from '../../../actions/kinds/issue-shell.ts';
import { KUBECONFIG_CLIENTS, writeCertificates } from '../../../actions/kinds/renewal-shell.ts';
import { withFile, withHost } from '../../../actions/predict.ts';
import { CA_ROTATION_DIR, newCaFile } from '../../../facts/ca-rotation.ts';
import {
  expiredKey,
  expiryProbes,
  RENEWAL_MARK,
  renewalMarkKey,
  withWrittenCertificates,
} from '../../../facts/expiring-certificates.ts';
import { ADMIN_CONF } from '../../../facts/kubernetes-paths.ts';
import { sha256 } from '../../../util/sha256.ts';
import { STATIC_POD_SHELL } from '../../../shell/component-shell.ts';
import { NODE_SERVICES } from '../../../facts/node-services.ts';

/**
 * A control plane whose expired or half written certificates were replaced. etcd and the API server read the new files
 * at their next connection, so they can find each other again. They restart later, one control plane after another.
 */
export interface CertificatesWrittenAction {
  readonly kind: 'certificates-written';
  readonly node: string;
  readonly terms: CertificateTerms;
}

const WRITTEN = 'written\n';

export const certificatesWrittenKind: Kind<CertificatesWrittenAction> = {
  words: ({ node }) => `replace the expired certificates of ${node}`,
  effects: { restarts: () => [NODE_SERVICES.kubelet] },
  details: () => ({ command: 'kubeadm certs renew all', restarts: ['kubelet', ...KUBECONFIG_CLIENTS].join(', ') }),
  probes: () => expiryProbes,
  progress: (_action, reading) => {
    const [expired, mark] = [reading.read(expiredKey), reading.read(renewalMarkKey)];
    if (expired.state !== 'known' || mark.state !== 'known') return 'unknown';
    // The API may be down because a renewal has left a file that is empty, or that does not match its key.
    const wasCutOff = mark.value.type === 'file' && mark.value.sizeBytes === 0;
    return expired.value === '' && !wasCutOff ? 'done' : 'absent';
  },
  script: ({ terms }) => ({
    shell: [
      STATIC_POD_SHELL,
      writeCertificates(terms),
      // A kubelet that has just started does not delay the restart of containers that ended often.
      'systemctl restart kubelet',
      ...KUBECONFIG_CLIENTS.map((name) => `kw_stop_pod ${name}`),
    ].join('\n'),
  }),
  predict: (_action, view) =>
    withFile(withHost(view, withWrittenCertificates), RENEWAL_MARK, {
      type: 'file',
      sha256: sha256(WRITTEN),
      sizeBytes: WRITTEN.length,
      mode: '644',
      owner: 'root:root',
    }),
};

/**
 * `admin.conf` of this control plane has a certificate of the new CA, and trusts the old and the new one.
 * Copies of it work before, while and after all other certificates change, so people need only one new kubeconfig.
 */
export interface AdminLoginAction {
  readonly kind: 'admin-login';
  readonly node: string;
  readonly terms: CertificateTerms;
}

const RENEW = `kubeadm certs renew admin.conf --cert-dir ${CA_ROTATION_DIR}/new`;

export const adminLoginKind: MeansKind<AdminLoginAction> = {
  words: ({ node }) => `issue ${ADMIN_CONF} of ${node} with the new CA`,
  effects: 'none',
  details: () => ({ command: RENEW }),
  script: ({ terms }) => ({
    shell: [
      issueShell(terms),
      'copy_certificates',
      `on_copies ${CA_ROTATION_DIR}/new certs renew admin.conf`,
      `f=${ADMIN_CONF}; certificate_in "$copies$f" > "$KW_IN/admin.crt"`,
      // Clocks may differ by seconds, and the certificate is new.
      `openssl verify -no_check_time -CAfile ${newCaFile('ca.crt')} "$KW_IN/admin.crt" > /dev/null`,
      `replace_certificates ${ADMIN_CONF}`,
    ].join('\n'),
  }),
};
