import {
  RENEWAL_MARK,
  expiredKey,
  expiryProbes,
  withWrittenCertificates,
} from '../../../facts/expiring-certificates.ts';
import type { Kind } from '../../../actions/kind.ts';
import { withFile, withHost } from '../../../actions/predict.ts';
import {
  KUBECONFIG_CLIENTS,
  STOP,
  writeCertificates,
  type CertificateTerms,
} from '../../../actions/kinds/renewal-shell.ts';

/**
 * A control plane whose expired certificates were replaced. etcd and the API server read the new files at their next
 * connection, so they can find each other again. They restart later, one control plane after another.
 */
export interface CertificatesWrittenAction {
  readonly kind: 'certificates-written';
  readonly node: string;
  readonly terms?: CertificateTerms;
}

export const certificatesWrittenKind: Kind<CertificatesWrittenAction> = {
  words: ({ node }) => `replace the expired certificates of ${node}`,
  details: () => ({ command: 'kubeadm certs renew all', restarts: ['kubelet', ...KUBECONFIG_CLIENTS].join(', ') }),
  probes: () => expiryProbes,
  progress: (_action, reading) => {
    const expired = reading.read(expiredKey);
    if (expired.state !== 'known') return 'unknown';
    return expired.value === '' ? 'done' : 'absent';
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
      sha256: '',
      sizeBytes: 0,
      mode: '644',
      owner: 'root:root',
    }),
};
