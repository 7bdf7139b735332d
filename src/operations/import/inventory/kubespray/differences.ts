import { count } from '../../../../util/count.ts';
import { isTrue } from '../ansible/variable.ts';
import { isControlPlane } from './draft-nodes.ts';
import type { Machine } from './machine.ts';

const MOST_NAMES = 10;

/**
 * What the cluster has and the file cannot say. Much of it comes from Kubespray's defaults, so no variable shows it.
 */
export function differencesOf(machines: readonly Machine[], first: Machine): readonly string[] {
  const isNode = ({ groups }: Machine): boolean => groups.has('k8s_cluster');
  const isMember = (machine: Machine): boolean =>
    first.peek('etcd_deployment_type') === 'kubeadm' ? isControlPlane(machine) : machine.groups.has('etcd');
  const isOpen = (machine: Machine): boolean => isControlPlane(machine) && machine.groups.has('kube_node');
  const hasOtherAccess = (node: Machine): boolean =>
    typeof node.peek('access_ip') === 'string' &&
    node.peek('access_ip') !== (node.peek('ip') ?? node.peek('ansible_host'));
  const about = (test: (machine: Machine) => boolean, words: string): readonly string[] => {
    const names = machines.filter(test).map(({ name }) => name);
    const more = names.length > MOST_NAMES ? ` and ${names.length - MOST_NAMES} more` : '';
    return names.length === 0 ? [] : [`${names.slice(0, MOST_NAMES).join(', ')}${more}: ${words}`];
  };
  // In a folder, any file with one word reads as a host without a group. That word may be a password.
  const ungrouped = machines.filter(({ groups }) => groups.has('ungrouped')).length;
  const ifSo = (isSo: boolean, words: string): readonly string[] => (isSo ? [words] : []);
  return [
    ...about(
      (each) => isNode(each) && each.peek('ip') === undefined,
      'no ip in the inventory. Kubespray took the address of the default route, so check the address in the file',
    ),
    ...about(
      (each) => isNode(each) && hasOtherAccess(each),
      'access_ip differs from ip. kubewright has one address for each node, and the file has ip',
    ),
    ...about(
      (each) => isMember(each) && !isNode(each),
      'only etcd runs here, so these hosts are not in spec.nodes. kubewright does not log in to them',
    ),
    ...about(
      (each) => isMember(each) && isNode(each) && !isControlPlane(each),
      'etcd runs on a worker. kubewright runs etcd only on control planes',
    ),
    ...about(
      (each) => isControlPlane(each) && !isMember(each),
      'no etcd member runs here. kubewright runs one on every control plane',
    ),
    ...moveNotes(machines.filter(isMember), machines.filter(isControlPlane), isNode),
    ...about(
      (each) => isOpen(each) && !machines.filter(isControlPlane).every(isOpen),
      'applications may run only on these control planes. spec.controlPlane.schedulable opens all',
    ),
    ...about(
      (each) => !isNode(each) && !isMember(each) && !each.groups.has('ungrouped'),
      'in no group of the cluster, so not in spec.nodes',
    ),
    ...ifSo(ungrouped > 0, `${count(ungrouped, 'host')} without a group: not in spec.nodes`),
    ...ifSo(
      isTrue(first.peek('enable_nodelocaldns')),
      'the cluster has a DNS cache on each node (enable_nodelocaldns). ' +
        'adopt keeps it, and a new cluster gets none. If you install one, write its address into spec.dns.clusterDNS',
    ),
  ];
}

/** What `adopt` does with members that are not exactly the control planes. */
function moveNotes(
  members: readonly Machine[],
  controlPlanes: readonly Machine[],
  isNode: (machine: Machine) => boolean,
): readonly string[] {
  if (members.length === 0 || (members.length === controlPlanes.length && members.every(isControlPlane))) return [];
  if (controlPlanes.length < 3)
    return [
      `adopt moves etcd only to 3 or more control planes, and the inventory has ${controlPlanes.length}. ` +
        'Add control planes with Kubespray first',
    ];
  return [
    'adopt moves etcd to the control planes. That needs --allow move-etcd, and cannot be undone',
    ...(members.some(isNode)
      ? []
      : ['before adopt, copy /etc/ssl/etcd/ssl/ca-key.pem from a host of etcd to the same path on one control plane']),
  ];
}
