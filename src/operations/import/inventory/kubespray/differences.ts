import { isIPv4Address } from '../../../../model/ranges.ts';
import { count } from '../../../../util/count.ts';
import { textOf } from '../ansible/variable.ts';
import { isControlPlane, isEtcdMember, isNode } from './draft-nodes.ts';
import { sshHostOf } from './draft-ssh.ts';
import type { Machine } from './machine.ts';

const MOST_NAMES = 10;

/**
 * What the cluster has and the file cannot say. Much of it comes from Kubespray's defaults, so no variable shows it.
 */
export function differencesOf(machines: readonly Machine[], first: Machine): readonly string[] {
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
  return [
    ...about(
      (each) => isNode(each) && each.peek('ip') === undefined && isIPv4Address(textOf(sshHostOf(each).value) ?? ''),
      'no ip in the inventory. Kubespray took the address of the default route, so check the address in the file',
    ),
    ...about(
      (each) => isNode(each) && hasOtherAccess(each),
      'access_ip differs from ip. kubewright has one address for each node, and the file has ip',
    ),
    ...about(
      (each) => isEtcdMember(each) && !isNode(each),
      'only etcd runs here, so these hosts are not in spec.nodes. kubewright does not log in to them',
    ),
    ...about(
      (each) => isEtcdMember(each) && isNode(each) && !isControlPlane(each),
      'etcd runs on a worker. kubewright runs etcd only on control planes',
    ),
    ...about(
      (each) => isControlPlane(each) && !isEtcdMember(each),
      'no etcd member runs here. kubewright runs one on every control plane',
    ),
    ...about(
      (each) => isOpen(each) && !machines.filter(isControlPlane).every(isOpen),
      'applications may run only on these control planes. spec.controlPlane.schedulable opens all',
    ),
    ...about(
      (each) => !isNode(each) && !isEtcdMember(each) && !each.groups.has('ungrouped'),
      'in no group of the cluster, so not in spec.nodes',
    ),
    ...ifSo(ungrouped > 0, `${count(ungrouped, 'host')} without a group: not in spec.nodes`),
    ...settingNotes(first),
  ];
}

const ifSo = (isSo: boolean, words: string): readonly string[] => (isSo ? [words] : []);

function settingNotes(first: Machine): readonly string[] {
  return [
    ...ifSo(
      first.isOn('enable_nodelocaldns'),
      'the cluster has a DNS cache on each node (enable_nodelocaldns). ' +
        'adopt keeps it, and a new cluster gets none. If you install one, write its address into spec.dns.clusterDNS',
    ),
    ...ifSo(first.hasIpv6() && !first.isOn('ipv4_stack'), 'the cluster has only IPv6, and the file has only IPv4'),
  ];
}
