import { KUBELET_CLIENT_CERTIFICATE, PKI_DIR } from '../../facts/kubernetes-paths.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import type { CertificateFact } from '../../facts/machine/machine-facts.ts';
import { nearExpiry } from '../evidence/near-expiry.ts';
import { complainOf, defineRule, type Verdict } from '../rule.ts';
import type { ExpectedNode } from './expected-cluster.ts';
import { onHost } from './identity-rule.ts';
import { kubeconfigsOf } from './kubeconfig-server.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

const OF_CONTROL_PLANES = [
  'apiserver',
  'apiserver-etcd-client',
  'apiserver-kubelet-client',
  'ca',
  'etcd/ca',
  'etcd/healthcheck-client',
  'etcd/peer',
  'etcd/server',
  'front-proxy-ca',
  'front-proxy-client',
];

function certificatesOf(role: ExpectedNode['role']): readonly string[] {
  const names = role === 'worker' ? ['ca'] : OF_CONTROL_PLANES;
  return [...names.map((name) => `${PKI_DIR}/${name}.crt`), KUBELET_CLIENT_CERTIFICATE];
}

/** Every certificate that a node of this role presents, with its file. */
export function certificatesOn(
  { certificates, kubeconfigs }: HostFacts,
  role: ExpectedNode['role'],
): readonly (readonly [path: string, certificate: CertificateFact | undefined])[] {
  return [
    ...certificatesOf(role).map((path) => [path, certificates[path]] as const),
    ...kubeconfigsOf(role).map((path) => [path, kubeconfigs[path]?.clientCertificate] as const),
  ];
}

function judgeNode(host: HostFacts, { name, role }: ExpectedNode, now: Date): readonly Verdict[] {
  return certificatesOn(host, role).flatMap(([path, certificate]): readonly Verdict[] => {
    if (certificate === undefined) return [{ node: name, what: `certificate in ${path}`, why: 'none was found there' }];
    const near = nearExpiry(path, certificate, now);
    return complainOf(near === undefined ? [] : [near.line], { node: name });
  });
}

/** Every certificate of kubeadm and the kubelet is valid for at least 30 days. */
export const certificateExpiry: VerifyRule = defineRule({
  code: 'certificate-expiry',
  severity: 'error',
  title: 'a certificate expires within 30 days',
  why: 'nobody accepts an expired certificate, so the control plane, etcd or the node stops working',
  fix:
    'run kubewright certs renew. ' +
    'The kubelet renews its own certificate until it expires: if it does not, read journalctl -u kubelet',
  command: 'kubewright certs renew',
  probes: ({ role }) => [
    ...certificatesOf(role).map((path) => ({ probe: 'certificate', path }) as const),
    ...kubeconfigsOf(role).map((path) => ({ probe: 'kubeconfig', path }) as const),
  ],
  judge: (input: VerifyInput) =>
    input.expected.nodes.flatMap((node) =>
      onHost(node, input, 'certificates', (host) => judgeNode(host, node, input.now)),
    ),
});
