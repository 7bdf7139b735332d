import { KUBELET_SERVING_CERTIFICATE } from '../../facts/kubelet-addresses.ts';
import type { ClusterFacts, NodeFact } from '../../facts/cluster-facts.ts';
import type { CertificateFact } from '../../facts/machine/machine-facts.ts';
import { FIX_REQUEST, WHY_CERTIFICATE, openRequest } from '../evidence/serving-request-words.ts';
import { complainOf, defineRule, judgeSeen, type Verdict } from '../rule.ts';
import type { ExpectedNode } from './expected-cluster.ts';
import { onHost } from './identity-rule.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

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

function judgeNode(node: ExpectedNode, cluster: ClusterFacts, input: VerifyInput): readonly Verdict[] {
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
  severity: 'error',
  title: 'a kubelet did not get its serving certificate',
  why: WHY_CERTIFICATE,
  fix: FIX_REQUEST,
  probes: () => [{ probe: 'certificate', path: KUBELET_SERVING_CERTIFICATE }],
  judge: (input: VerifyInput) =>
    judgeSeen(input.snapshot.cluster, { what: 'requests for certificates' }, (cluster) =>
      input.expected.nodes.flatMap((node) => judgeNode(node, cluster, input)),
    ),
});
