import { KUBELET_SERVING_CERTIFICATE } from '../../facts/kubelet-addresses.ts';
import { platformKey } from '../../facts/keys.ts';
import type { CertificateFact } from '../../facts/machine/machine-facts.ts';
import { quote } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import type { Kind } from '../kind.ts';
import { withHost } from '../predict.ts';

/** The kubelet of this host serves with a certificate of the cluster's CA for its address. */
export interface KubeletCertificateAction {
  readonly kind: 'kubelet-certificate';
  readonly node: string;
  readonly address: string;
  readonly deadlineSeconds: number;
}

const certificateAfter = ({ node, address }: KubeletCertificateAction): CertificateFact => ({
  subject: `O=system:nodes, CN=system:node:${node}`,
  issuer: 'CN=kubernetes',
  names: [node],
  addresses: [address],
  notAfter: '',
  fingerprint: '',
});

export const kubeletCertificateKind: Kind<KubeletCertificateAction> = {
  words: ({ node }) => `wait for the serving certificate of ${node}'s kubelet`,
  details: () => ({}),
  probes: () => [{ probe: 'certificate', path: KUBELET_SERVING_CERTIFICATE }],
  progress: ({ address }, reading) => {
    const fact = reading.read(
      platformKey(
        `the kubelet has a serving certificate for ${address}`,
        ({ certificates }) => certificates[KUBELET_SERVING_CERTIFICATE]?.addresses.includes(address) ?? false,
      ),
    );
    if (fact.state !== 'known') return 'unknown';
    return fact.value ? 'done' : 'absent';
  },
  lasts: ({ deadlineSeconds }) => ({ mostSeconds: deadlineSeconds }),
  script: ({ address, deadlineSeconds }) => ({
    shell: [
      `end=$(($(date +%s) + ${limit(deadlineSeconds)}))`,
      `until [ -e ${KUBELET_SERVING_CERTIFICATE} ] && openssl x509 -in ${KUBELET_SERVING_CERTIFICATE} ` +
        `-noout -checkip ${quote(address)} 2>/dev/null | grep -q 'does match'; do`,
      `  [ "$(date +%s)" -lt "$end" ] || { echo 'no control plane has approved its request. ` +
        "For the reason, run journalctl -u kubewright-kubelet-approver on the control planes'; exit 1; }",
      '  sleep 0.2',
      'done',
    ].join('\n'),
    inputs: [],
  }),
  predict: (action, view) =>
    withHost(view, ({ certificates }) => ({
      certificates: { ...certificates, [KUBELET_SERVING_CERTIFICATE]: certificateAfter(action) },
    })),
};
