import { AppError } from '../../errors/app-error.ts';
import {
  compareAuthorities,
  controlPlaneIds,
  hasControlPlaneFiles,
  type ListedNode,
} from '../../facts/decisions/control-plane-authorities.ts';
import { hasReplacedEtcd } from '../../facts/decisions/replaced-etcd.ts';
import { CLUSTER_CA } from '../../facts/kubernetes-paths.ts';
import { knownHosts, type Snapshot } from '../../facts/snapshot.ts';
import type { HostId } from '../../plan/plan.ts';
import { doubtsAbout, pretendersAmong, splitWords } from '../../rules/evidence/control-plane-doubts.ts';

/**
 * Throws `refused` if it is unclear which machine has the real cluster. Either equally many control planes have
 * different CAs, only machines that the file lists as workers look like control planes,
 * or lost control planes have returned with the etcd cluster that a recovery has replaced.
 */
export function refuseDisputed(nodes: readonly ListedNode[], snapshot: Snapshot): void {
  const listed = controlPlaneIds(nodes);
  const { split } = compareAuthorities(snapshot.hosts, listed);
  if (split.length > 0)
    throw new AppError('refused', splitWords(split), {
      changed: 'nothing',
      hint: `compare the file with that of a worker (sha256sum ${CLUSTER_CA}), and find out who changed the one that differs`,
    });
  refuseReturned(listed, snapshot);
  const pretenders = pretendersAmong(nodes, snapshot);
  const seen = knownHosts(snapshot).filter(([hostId]) => listed.includes(hostId));
  // A control plane that was not reached may have the cluster. Another check rejects that with a better message.
  if (pretenders.length === 0 || seen.length < listed.length || seen.some(([, host]) => hasControlPlaneFiles(host)))
    return;
  const isOne = pretenders.length === 1;
  throw new AppError(
    'refused',
    `${pretenders.join(', ')} ${isOne ? 'looks like a control plane' : 'look like control planes'}, but the cluster file lists ${isOne ? 'it as a worker' : 'them as workers'}`,
    {
      changed: 'nothing',
      details: [`none of the control planes in the file (${listed.join(', ')}) is in a cluster`],
      hint: 'if the cluster runs there, give the node the role control-plane in the file. If not, find out who created /etc/kubernetes/admin.conf',
    },
  );
}

/**
 * Together they may have a quorum, and API servers with the cluster's certificates but with old objects.
 * A run would add these to the API proxies of all nodes. One alone has no quorum, and joins again as usual.
 */
function refuseReturned(listed: readonly HostId[], snapshot: Snapshot): void {
  const members = snapshot.cluster.state === 'known' ? snapshot.cluster.value.etcdMembers : undefined;
  const planes = knownHosts(snapshot).filter(([hostId]) => listed.includes(hostId));
  if (members?.state !== 'known' || !planes.some(([, host]) => hasReplacedEtcd(host))) return;
  const returned = planes
    .filter(([, host]) => host.hasEtcdData && hasControlPlaneFiles(host))
    .map(([hostId]) => hostId)
    .filter((hostId) => members.value.every(({ name }) => name !== hostId));
  if (returned.length < 2) return;
  throw new AppError(
    'refused',
    `${returned.join(', ')} have returned with the etcd cluster that a recovery has replaced`,
    {
      changed: 'nothing',
      hint: `delete their old data, and run the command again: kubewright reset ${returned.map((name) => `--node ${name}`).join(' ')}`,
    },
  );
}

/** Lines about nodes that kubewright does not ask about the cluster. */
export function doubtLines(nodes: readonly ListedNode[], snapshot: Snapshot): readonly string[] {
  const known = snapshot.cluster.state === 'known' ? snapshot.cluster.value.etcdMembers : undefined;
  const members = new Set(known?.state === 'known' ? known.value.map(({ name }) => name) : []);
  // A member of etcd that the file lists as a worker changes its role, and the plan says so.
  const doubted = nodes.filter(({ name, role }) => role !== 'worker' || !members.has(name));
  return doubtsAbout(doubted, snapshot).map(
    ({ node, evidence, fix }) => `kubewright ignores what ${node} reports about the cluster: ${evidence}; ${fix}`,
  );
}
