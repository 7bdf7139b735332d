import {
  certificateListJson,
  type CertificateJson,
  type CertificateListJson,
} from '../../contract/certificate-list.ts';
import { kubeadmFilesOf } from '../../facts/damage/kubeadm-files.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import { KUBELET_SERVING_CERTIFICATE } from '../../facts/kubelet-addresses.ts';
import { KUBELET_CLIENT_CERTIFICATE, KUBELET_CONF, SUPER_ADMIN_CONF } from '../../facts/kubernetes-paths.ts';
import type { CertificateFact } from '../../facts/machine/machine-facts.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { Cluster } from '../../model/cluster.ts';
import { memberNodesOf, type MemberNode } from '../../rules/damage/member-nodes.ts';
import { certificateExpiry, certificatesOn } from '../../rules/kubelet/certificates.ts';
import { expectedOf, type ExpectedCluster, type ExpectedNode } from '../../rules/verify/expected-cluster.ts';
import { compareStrings } from '../../util/canonical-json.ts';
import type { OnProgress } from '../../util/progress.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { observeFleet } from '../look/observe-fleet.ts';
import { withAdvice } from '../look/unseen-fact.ts';
import { copyProbes } from './copied-logins.ts';

const DAY_MS = 86_400_000;

/**
 * A kubelet without `serverTLSBootstrap` signs this certificate itself.
 * Other kubelets ignore the file, which may be left from before.
 */
const SELF_SIGNED_SERVING = '/var/lib/kubelet/pki/kubelet.crt';

const probes: readonly ProbeRequest[] = [
  ...certificateExpiry.probes({ role: 'control-plane' }),
  ...[KUBELET_SERVING_CERTIFICATE, SELF_SIGNED_SERVING].map((path) => ({ probe: 'certificate', path }) as const),
  { probe: 'kubeconfig', path: SUPER_ADMIN_CONF },
  { probe: 'file-health' },
];

export interface CertificatesRequest {
  readonly cluster: Cluster;
  readonly fleet: Fleet;
  readonly signal: AbortSignal;
  readonly onProgress?: OnProgress;
}

/** The certificates in the files of every node. Asks no API server, so it also works after they have expired. */
export async function listCertificates({
  cluster,
  fleet,
  signal,
  onProgress,
}: CertificatesRequest): Promise<CertificateListJson> {
  const snapshot = await observeFleet(fleet, [...probes, ...copyProbes(cluster)], {
    signal,
    controlPlanes: [],
    onProgress,
  });
  const expected = expectedOf(cluster);
  const list = certificateListOf(expected, snapshot, new Date());
  // A node that has not joined yet lacks its certificates with good reason.
  const damaged = memberNodesOf({ expected, snapshot }).flatMap((memberNode) =>
    damagedOn(memberNode).map((path) => ({ node: memberNode.name, path })),
  );
  return damaged.length === 0 ? list : { ...list, damaged };
}

function damagedOn({ host, role, health: { flaws } }: MemberNode): readonly string[] {
  const unread = certificatesOn(host, role).flatMap(([path, certificate]) => (certificate === undefined ? path : []));
  // kubelet.conf only refers to the kubelet's certificate.
  const own = unread.filter((path) => path !== KUBELET_CONF || !unread.includes(KUBELET_CLIENT_CERTIFICATE));
  const malformed = kubeadmFilesOf(role)
    .map(({ path }) => path)
    .filter((path) => /\.(crt|key|pem|conf)$/.test(path) && (flaws[path] === 'empty' || flaws[path] === 'unreadable'));
  return [...new Set([...own, ...malformed])];
}

type Entry = readonly [path: string, certificate: CertificateFact | undefined];

/** Converts what was seen to JSON. */
export function certificateListOf(
  { name, nodes }: Pick<ExpectedCluster, 'name' | 'nodes'>,
  snapshot: Pick<Snapshot, 'hosts'>,
  now: Date,
): CertificateListJson {
  const entries = nodes.flatMap((node) => {
    const fact = hostOfNode(snapshot, node.name);
    return fact.state === 'known'
      ? entriesOf(fact.value, node).map(([path, certificate]) => ({ node: node.name, path, certificate }))
      : [];
  });
  const certificates = entries.flatMap(({ node, path, certificate }): readonly CertificateJson[] => {
    if (certificate === undefined) return [];
    const { subject, notAfter, startsAt } = certificate;
    const daysLeft = Math.floor((Date.parse(notAfter) - now.getTime()) / DAY_MS);
    return [{ node, path, subject, notAfter, daysLeft, ...(startsAt !== undefined && { startsAt }) }];
  });
  const unknown = nodes.flatMap((node) => {
    const fact = hostOfNode(snapshot, node.name);
    return fact.state === 'known' ? [] : [{ node: node.name, what: 'certificates', why: fact.why }];
  });
  return certificateListJson({
    cluster: name,
    time: now.toISOString(),
    certificates: certificates.toSorted((a, b) => Date.parse(a.notAfter) - Date.parse(b.notAfter)),
    missing: entries.flatMap(({ node, path, certificate }) => (certificate === undefined ? [{ node, path }] : [])),
    unknown: withAdvice(unknown, snapshot.hosts),
  });
}

/** The files of a node. The certificate is undefined if a node of this role has one there, and this node does not. */
function entriesOf(host: HostFacts, { role }: ExpectedNode): readonly Entry[] {
  const expected = certificatesOn(host, role);
  const paths = new Set(expected.map(([path]) => path));
  const others = [
    ...Object.entries(host.certificates).filter(
      ([path]) => path !== SELF_SIGNED_SERVING || host.certificates[KUBELET_SERVING_CERTIFICATE] === undefined,
    ),
    ...Object.entries(host.kubeconfigs).flatMap(([path, { clientCertificate }]) =>
      clientCertificate === undefined ? [] : [[path, clientCertificate] as const],
    ),
  ].filter(([path]) => !paths.has(path));
  return [...expected, ...others]
    .filter(([path, certificate]) => !isReference(host, path, certificate))
    .toSorted(([a], [b]) => compareStrings(a, b));
}

/** Whether a kubeconfig only names a file whose certificate is listed anyway, as the kubelet's does. */
function isReference(
  { certificates, kubeconfigs }: HostFacts,
  path: string,
  certificate: CertificateFact | undefined,
): boolean {
  if (certificate === undefined || kubeconfigs[path] === undefined || kubeconfigs[path].embedsCertificate === true)
    return false;
  return Object.values(certificates).some(({ fingerprint }) => fingerprint === certificate.fingerprint);
}
