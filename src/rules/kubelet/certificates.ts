import type { ClusterFacts, NodeFact } from '../../facts/cluster-facts.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { KUBELET_SERVING_CERTIFICATE } from '../../facts/kubelet-addresses.ts';
import { KUBELET_CLIENT_CERTIFICATE, KUBELET_CONF, PKI_DIR } from '../../facts/kubernetes-paths.ts';
import type { CertificateFact } from '../../facts/machine/machine-facts.ts';
import { nearExpiry } from '../evidence/near-expiry.ts';
import { EARLY_CERTIFICATE, FIX_REQUEST, openRequest, WHY_CERTIFICATE } from '../evidence/shared-texts.ts';
import { complainOf, defineRule, judgeSeen, type Verdict } from '../rule.ts';
import type { ExpectedNode } from '../verify/expected-cluster.ts';
import { onHost } from '../verify/identity-rule.ts';
import { kubeconfigsOf } from '../control-plane/node-credentials.ts';
import type { VerifyInput, VerifyRule } from '../verify/verify-input.ts';
import { AUTHORITIES } from '../../facts/expiring-certificates.ts';

const DAY_MS = 86_400_000;
/** Kubelets renew their certificates at the latest when a tenth of the year is left. */
const LEAST_DAYS = 30;

/** Whether all kubelets ask the cluster for their serving certificates. */
const asksForCertificates = ({ configMaps }: ClusterFacts): boolean =>
  /^serverTLSBootstrap: true$/m.test(configMaps['kube-system/kubelet-config']?.['kubelet'] ?? '');

function flawOf(certificate: CertificateFact | undefined, address: string, now: Date): string | undefined {
  if (certificate === undefined) return `${KUBELET_SERVING_CERTIFICATE} contains no certificate`;
  if (!certificate.addresses.includes(address)) return `${KUBELET_SERVING_CERTIFICATE} is not for ${address}`;
  const days = Math.floor((Date.parse(certificate.notAfter) - now.getTime()) / DAY_MS);
  return days < LEAST_DAYS
    ? `${KUBELET_SERVING_CERTIFICATE} was not renewed: it expires at ${certificate.notAfter}`
    : undefined;
}

/** No approver takes such a request, however new it is. Without a request, the next renewal will fail. */
function unlistedAddresses(
  { name, extraAddresses = [] }: ExpectedNode,
  fact: NodeFact | undefined,
): readonly Verdict[] {
  const { servingRequest, otherAddresses = [] } = fact ?? {};
  const unlisted = otherAddresses.filter((address) => !extraAddresses.includes(address));
  if (unlisted.length === 0) return [];
  const request =
    servingRequest === undefined
      ? 'its next request will stay pending'
      : `its request ${servingRequest.name} is ${servingRequest.state}`;
  const line = `extraAddresses: [${otherAddresses.toSorted().join(', ')}]`;
  return complainOf([`${request}, because the cluster file lacks ${unlisted.join(', ')}`], {
    node: name,
    ...(servingRequest === undefined && { severity: 'warning' }),
    fix: `if these addresses belong to ${name}, write this in its entry, and run kubewright apply: ${line}`,
  });
}

function judgeServingCertificate(node: ExpectedNode, cluster: ClusterFacts, input: VerifyInput): readonly Verdict[] {
  const fact = cluster.nodes[node.name];
  const request = fact && openRequest(fact, input.now);
  const complain = (flaw: string | undefined): readonly Verdict[] =>
    complainOf(
      [flaw, request].filter((line) => line !== undefined),
      { node: node.name },
    );
  if (!asksForCertificates(cluster)) return complain(undefined);
  const unlisted = unlistedAddresses(node, fact);
  if (unlisted.length > 0 && fact?.servingRequest !== undefined) return unlisted;
  return onHost(node, input, 'serving certificate of the kubelet', ({ certificates }) => [
    ...complain(flawOf(certificates[KUBELET_SERVING_CERTIFICATE], node.address, input.now)),
    ...unlisted,
  ]);
}

export const kubeletCertificate: VerifyRule = defineRule({
  code: 'kubelet-certificate',
  place: { subject: 'control plane', role: 'symptom' },
  severity: 'error',
  title: 'a kubelet did not get its serving certificate',
  why: WHY_CERTIFICATE,
  fix: FIX_REQUEST,
  probes: () => [{ probe: 'certificate', path: KUBELET_SERVING_CERTIFICATE }],
  judge: (input: VerifyInput) =>
    judgeSeen(input.snapshot.cluster, { what: 'requests for certificates' }, (cluster) =>
      input.expected.nodes.flatMap((node) => judgeServingCertificate(node, cluster, input)),
    ),
});

/**
 * See kubernetes 71825. The kubelet writes the renewed certificate to a file,
 * but its kubeconfig may contain a copy of the first one.
 */
export const kubeletLogin: VerifyRule = defineRule({
  code: 'kubelet-certificate-not-renewed',
  severity: 'warning',
  title: 'a kubelet will lose its access to the API server',
  why: 'nobody renews the copy. When it expires, the node drops out of the cluster',
  fix: `in ${KUBELET_CONF}, set client-certificate and client-key to ${KUBELET_CLIENT_CERTIFICATE} in place of the embedded data, and restart the kubelet`,
  probes: () => [{ probe: 'kubeconfig', path: KUBELET_CONF }],
  judge: (input: VerifyInput) =>
    input.expected.nodes.flatMap((node) =>
      onHost(node, input, 'kubeconfigs', ({ kubeconfigs }) => {
        const conf = kubeconfigs[KUBELET_CONF];
        if (conf?.embedsCertificate !== true) return [];
        return complainOf(
          [
            `${KUBELET_CONF} contains a copy of the client certificate, which expires at ${conf.clientCertificate?.notAfter ?? 'a time that cannot be read'}`,
          ],
          {
            node: node.name,
          },
        );
      }),
    ),
});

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

function judgeExpiry(host: HostFacts, { name, role }: ExpectedNode, { now }: VerifyInput): readonly Verdict[] {
  return certificatesOn(host, role).flatMap(([path, certificate]): readonly Verdict[] => {
    if (certificate === undefined) return [{ node: name, what: `certificate in ${path}`, why: 'none was found there' }];
    const near = AUTHORITIES.includes(path) ? undefined : nearExpiry(path, certificate, now);
    return complainOf(near === undefined ? [] : [near.line], {
      node: name,
      ...(near?.severity === 'error' && { title: 'a certificate has expired', isRootCause: true }),
    });
  });
}

/** Every certificate of kubeadm and the kubelet is valid for at least 30 days. The CAs have their own rule. */
export const certificateExpiry: VerifyRule = defineRule({
  code: 'certificate-expiry',
  severity: 'error',
  title: 'a certificate expires within 30 days',
  why: 'nobody accepts an expired certificate, so the control plane, etcd or the node stops working',
  fix: 'run kubewright certs renew. The kubelet renews its own certificate until it expires: if it does not, read journalctl -u kubelet',
  command: 'kubewright certs renew',
  probes: ({ role }) => [
    ...certificatesOf(role).map((path) => ({ probe: 'certificate', path }) as const),
    ...kubeconfigsOf(role).map((path) => ({ probe: 'kubeconfig', path }) as const),
  ],
  judge: (input: VerifyInput) =>
    input.expected.nodes.flatMap((node) =>
      onHost(node, input, 'certificates', (host) => judgeExpiry(host, node, input)),
    ),
});

/** The rules about expiry ask for these files. */
export const certificateNotYetValid: VerifyRule = defineRule({
  ...EARLY_CERTIFICATE,
  place: { subject: 'machine', role: 'cause' },
  fix: 'check the clocks of the control planes. Then run kubewright apply. It does not replace a CA',
  judge: (input: VerifyInput) =>
    input.expected.nodes.flatMap((node) =>
      onHost(node, input, 'certificates', (host) => {
        const serving = [KUBELET_SERVING_CERTIFICATE, host.certificates[KUBELET_SERVING_CERTIFICATE]] as const;
        const evidence = [...certificatesOn(host, node.role), serving].flatMap(([path, certificate]) =>
          certificate?.startsAt === undefined ? [] : [`${path} is not valid before ${certificate.startsAt}`],
        );
        return complainOf(evidence, { node: node.name });
      }),
    ),
});
