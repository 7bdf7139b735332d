import { isIPv4Address } from '../../../../model/ranges.ts';
import type { DocumentPath } from '../../../../spec/document-path.ts';
import { isUnknown, textOf } from '../ansible/variable.ts';
import { sshHostOf } from './draft-ssh.ts';
import { withText, type Draft } from './draft.ts';
import type { Found, Machine } from './machine.ts';

export const isControlPlane = (machine: Machine): boolean => machine.groups.has('kube_control_plane');
export const isNode = (machine: Machine): boolean => machine.groups.has('k8s_cluster');
export const isEtcdMember = (machine: Machine): boolean =>
  machine.peek('etcd_deployment_type') === 'kubeadm' ? isControlPlane(machine) : machine.groups.has('etcd');

/** Whether the members of etcd are not exactly the control planes. */
export const movesEtcd = (machines: readonly Machine[]): boolean =>
  machines.some(isEtcdMember) && machines.some((machine) => isEtcdMember(machine) !== isControlPlane(machine));

/** Writes the name, address, role, labels and taints of each node. */
export function draftNodes(draft: Draft, nodes: readonly Machine[]): void {
  for (const [index, node] of nodes.entries()) {
    const path = ['spec', 'nodes', index];
    const name = withText(node.take('kube_override_hostname') ?? { value: node.name }, (text) => text.toLowerCase());
    draft.set([...path, 'name'], name, 'needed');
    const sshHost = sshHostOf(node);
    const address = draftAddress(draft, [...path, 'address'], node, sshHost);
    draft.set([...path, 'role'], { value: isControlPlane(node) ? 'control-plane' : 'worker' }, 'needed');
    for (const [key, label] of draft.entriesOf(node.take('node_labels')))
      draft.set([...path, 'labels', key], withText(label));
    for (const taint of draft.itemsOf(node.take('node_taints'))) draft.set([...path, 'taints'], taint, 'item');
    if (sshHost.value !== address) draft.set([...path, 'ssh', 'host'], sshHost, 'needed');
  }
}

/** Returns the address, if the inventory has one. */
function draftAddress(draft: Draft, path: DocumentPath, node: Machine, sshHost: Found): string | undefined {
  const ip = node.take('ip');
  const found = ip ?? sshHost;
  const address = textOf(found.value) ?? '';
  if (isIPv4Address(address)) {
    draft.set(path, found, 'needed');
    if (ip === undefined)
      draft.comments.push({
        path,
        text: 'A guess from the address for SSH. Compare it with kubectl get nodes -o wide.',
      });
    return address;
  }
  const why = isUnknown(found.value) ? found.value.unknown : 'it is not an IPv4 address';
  if (ip !== undefined) draft.leave(ip, why);
  draft.ask(
    path,
    `${ip === undefined ? 'The host has no ip' : `ip was left out, because ${why}`}. kubectl get nodes -o wide shows the address`,
  );
  return undefined;
}
