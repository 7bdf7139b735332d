import { CA_ROTATION_DIR, newCaFile } from '../../../facts/ca-rotation.ts';
import { ADMIN_CONF } from '../../../facts/kubernetes-paths.ts';
import type { MeansKind } from '../../../actions/kind.ts';
import { CA_SHELL } from './ca-rotation-shell.ts';
import { CLEAN_ENVIRONMENT } from '../../../actions/kinds/kubeadm.ts';

/**
 * `admin.conf` of this control plane has a certificate of the new CA, and trusts the old and the new one.
 * Copies of it work before, while and after all other certificates change, so people need only one new kubeconfig.
 */
export interface AdminLoginAction {
  readonly kind: 'admin-login';
  readonly node: string;
}

const RENEW = `kubeadm certs renew admin.conf --cert-dir ${CA_ROTATION_DIR}/new`;

export const adminLoginKind: MeansKind<AdminLoginAction> = {
  words: ({ node }) => `issue ${ADMIN_CONF} of ${node} with the new CA`,
  details: () => ({ command: RENEW }),
  probes: () => [],
  script: () => ({
    shell: [
      CA_SHELL,
      `${CLEAN_ENVIRONMENT} ${RENEW}`,
      `sed -n 's/^ *client-certificate-data: *//p' ${ADMIN_CONF} | base64 -d > "$KW_IN/admin.crt"`,
      // Clocks may differ by seconds, and the certificate is new.
      `openssl verify -no_check_time -CAfile ${newCaFile('ca.crt')} "$KW_IN/admin.crt" > /dev/null`,
      `kw_embed ${ADMIN_CONF}`,
    ].join('\n'),
    inputs: [],
  }),
};
