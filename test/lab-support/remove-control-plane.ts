import { pollUntil } from '../../src/util/poll.ts';
import { etcdMembers, etcdctl, tryEtcdctl } from './etcd.ts';
import { mustKubewright } from './kubewright.ts';
import { read } from './on-machine.ts';
import { kubectl, type OperatorKubectl } from './operator-kubectl.ts';
import { processStarts } from './process-starts.ts';
import type { Machine } from './test-lab.ts';

const STOPPED_WITHIN_MS = 120_000;
const RESET_DEADLINE_MS = 180_000;

export interface Removal {
  readonly victim: Machine;
  /** A control plane that stays in the cluster. */
  readonly observer: Machine;
  /** Uses the observer. */
  readonly operator: OperatorKubectl;
}

/**
 * Removes a control plane as a careful person does, with kubectl, etcdctl and kubeadm. Drains the node, stops its API
 * server properly, removes its member from etcd, resets the host, deletes the Node object and cuts the power.
 */
export async function removeControlPlane({ victim, observer, operator }: Removal): Promise<void> {
  await kubectl(operator, 'drain', victim.name, '--ignore-daemonsets', '--delete-emptydir-data', '--timeout=120s');
  await stopApiServer(victim);
  await removeMember(victim, observer);
  // Skips the phase for etcd. Without a manifest of the API server, kubeadm takes this node for a worker and would not
  // remove the member. The member is gone already, so its data may be deleted.
  await read(victim, 'kubeadm reset --force --skip-phases=remove-etcd-member && rm -rf /var/lib/etcd/member', {
    deadlineMs: RESET_DEADLINE_MS,
  });
  await kubectl(operator, 'delete', 'node', victim.name);
  // Nothing on it is needed now.
  await mustKubewright(['lab', 'cut', '--name', victim.lab, victim.name]);
}

/**
 * Moves the manifest out of its directory. The kubelet ends the API server properly, and its address leaves the
 * endpoints of the service.
 */
async function stopApiServer(victim: Machine): Promise<void> {
  await read(victim, 'mv /etc/kubernetes/manifests/kube-apiserver.yaml /root/');
  const isGone = async (): Promise<true | undefined> =>
    (await processStarts(victim)).some((line) => line.startsWith('kube-apiserver ')) ? undefined : true;
  await pollUntil(isGone, { what: `the API server of ${victim.name} to end`, deadlineMs: STOPPED_WITHIN_MS });
}

/** If the member is the leader, it hands over first. */
async function removeMember(victim: Machine, observer: Machine): Promise<void> {
  const members = await etcdMembers(observer);
  const idOf = ({ name }: Machine): string => BigInt(members.find((member) => member.name === name)!.id).toString(16);
  await tryEtcdctl(victim, `move-leader ${idOf(observer)}`);
  await etcdctl(observer, `member remove ${idOf(victim)}`);
}
