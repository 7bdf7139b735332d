import type { InspectionRequest } from '../../facts/damage/inspection-script.ts';
import { kubeadmFilesOf } from '../../facts/damage/kubeadm-files.ts';
import { divergenceOf } from '../../facts/damage/member-hashes.ts';
import { ELECTED } from '../../facts/damage/ties.ts';
import {
  HOSTS_FILE,
  KUBEADM_TRACES,
  KUBELET_CLIENT_CERTIFICATE,
  KUBELET_CONFIG,
  manifestPath,
  PKI_DIR,
  STATIC_PODS,
} from '../../facts/kubernetes-paths.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import { controlPlanesOf } from '../verify/expected-cluster.ts';
import { stoppedServices } from '../machine/machines.ts';
import { seenClusterOf, type DamageInput, type SeenCluster } from './damage.ts';
import { examinedOf } from './find-damage.ts';
import { isFailing, objectDamages } from './object-damage.ts';
import { hasNoMember } from './member-nodes.ts';
import type { Examined } from './shared-files.ts';
import { isSplit } from './different-clusters.ts';
import { appliedCopyProbe } from '../../facts/applied-copy.ts';

/** What the search for damage needs from the first look at a node. */
export const damageProbes: readonly ProbeRequest[] = [
  { probe: 'file-health' },
  appliedCopyProbe,
  ...KUBEADM_TRACES.map((path) => ({ probe: 'file', path, text: false }) as const),
  ...[KUBELET_CLIENT_CERTIFICATE, `${PKI_DIR}/apiserver-kubelet-client.crt`].map(
    (path) => ({ probe: 'certificate', path }) as const,
  ),
  ...Object.values(NODE_SERVICES).map((unit) => ({ probe: 'unit', unit }) as const),
  ...[KUBELET_CONFIG, HOSTS_FILE, ...STATIC_PODS.map(manifestPath)].map(
    (path) => ({ probe: 'file', path, text: true }) as const,
  ),
  ...kubeadmFilesOf('control-plane').flatMap(({ path, origin }): readonly ProbeRequest[] => {
    if (origin.from === 'copy') return [{ probe: 'file', path, text: false }];
    return path.endsWith('.conf') ? [{ probe: 'kubeconfig', path }] : [];
  }),
];

/** A lease lasts 15 s, unless a flag changes that. The workstation's clock only decides whether to ask the node. */
export const STALE_MS = { usual: 20_000, changed: 300_000 };
/** Each takes seconds of its node's processor, and some are enough to show a cause. */
const MOST_WORKERS = 20;

/** The nodes that are asked why they fail. Empty for a healthy cluster. `named`: nodes that other checks blame. */
export function suspectsOf(input: DamageInput, named: readonly string[] = []): ReadonlyMap<string, InspectionRequest> {
  const cluster = seenClusterOf(input);
  const memberNodes = examinedOf(input);
  const failing = input.workloads.map(({ name }) => name).filter((name) => isFailing(name, input));
  const damaged = objectDamages(input, 'all').flatMap(({ workload }) => workload ?? []);
  const workloads = [...new Set([...failing, ...damaged])];
  const leases = memberNodes.some((memberNode) => isLeaseStale(memberNode, input));
  const differing = divergenceOf(input.hashes, controlPlanesOf(input.expected).length)?.differing ?? [];
  const isAsked = ({ name }: Examined): boolean => name === cluster?.via && (leases || workloads.length > 0);
  const suspects = memberNodes.filter(
    (memberNode) =>
      isAsked(memberNode) ||
      named.includes(memberNode.name) ||
      (isSplit(input) && memberNode.role === 'control-plane') ||
      differing.some(({ address }) => address === memberNode.address) ||
      memberNode.host.isRuntimeSilent === true ||
      looksIll(memberNode, cluster) ||
      (leases && memberNode.role === 'control-plane'),
  );
  const workers = suspects.filter(({ role }) => role === 'worker').slice(0, MOST_WORKERS);
  return new Map(
    [...suspects.filter(({ role }) => role !== 'worker'), ...workers].map((memberNode) => [
      memberNode.name,
      {
        isControlPlane: memberNode.role === 'control-plane',
        ...(isAsked(memberNode) ? { workloads, leases } : { workloads: [], leases: false }),
      },
    ]),
  );
}

export const nodesOfFailingPods = ({ inspections }: DamageInput): readonly string[] =>
  [...inspections.values()].flatMap(({ pods }) =>
    Object.values(pods).flatMap(({ node, isReady }) => (isReady ? [] : node)),
  );

function isLeaseStale({ host }: Examined, input: DamageInput): boolean {
  return ELECTED.some((name) => {
    const args = host.processes.find((each) => each.name === name)?.args ?? [];
    const staleMs = args.some((arg) => arg.startsWith('--leader-elect-')) ? STALE_MS.changed : STALE_MS.usual;
    const ageMs = input.nowMs - Date.parse(seenClusterOf(input)?.renewals?.[name] ?? '');
    return args.includes('--leader-elect=true') && ageMs > staleMs;
  });
}

function looksIll(memberNode: Examined, cluster: SeenCluster | undefined): boolean {
  const { name, role, address, host, flaws } = memberNode;
  if (
    Object.keys({ ...flaws, ...memberNode.ownFlaws }).length > 0 ||
    stoppedServices(host).length > 0 ||
    cluster?.nodes[name]?.isReady === false
  )
    return true;
  if (Object.values(NODE_SERVICES).some((unit) => host.units[unit]?.hasEndedLately)) return true;
  const lacks = (program: string): boolean => host.processes.every((process) => process.name !== program);
  if (role === 'worker' || lacks('kubelet')) return lacks('kubelet');
  if (cluster?.etcdMembers.state !== 'known' || !host.hasEtcdData || hasNoMember(cluster, memberNode)) return true;
  return (
    STATIC_PODS.some(lacks) ||
    !cluster.apiEndpoints.includes(address) ||
    cluster.etcdMembers.value.some((member) => member.name === name && !member.isHealthy)
  );
}
