import {
  RENEWAL_MARK,
  expiredKey,
  expiryProbes,
  renewalMarkKey,
  withWrittenCertificates,
} from '../../../facts/expiring-certificates.ts';
import type { Kind } from '../../../actions/kind.ts';
import { withFile, withHost } from '../../../actions/predict.ts';
import { KUBECONFIG_CLIENTS, STOP, writeCertificates } from '../../../actions/kinds/renewal-shell.ts';
import type { CertificateTerms } from '../../../actions/kinds/issue-shell.ts';
import { sha256 } from '../../../util/sha256.ts';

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
      writeCertificates(terms),
      // A kubelet that has just started does not delay the restart of containers that ended often.
      'systemctl restart kubelet',
      STOP,
      ...KUBECONFIG_CLIENTS.map((name) => `stop ${name}`),
    ].join('\n'),
    inputs: [],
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
