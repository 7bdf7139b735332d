import { CA_ROTATION_DIR, newCaFile } from '../../../facts/ca-rotation.ts';
import { ADMIN_CONF } from '../../../facts/kubernetes-paths.ts';
import type { MeansKind } from '../../../actions/kind.ts';
import { issueShell, type CertificateTerms } from '../../../actions/kinds/issue-shell.ts';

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
  details: () => ({ command: RENEW }),
  probes: () => [],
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
    inputs: [],
  }),
};
