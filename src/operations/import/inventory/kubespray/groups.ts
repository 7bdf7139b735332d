import type { Inventory } from '../ansible/inventory.ts';

/**
 * Groups that Kubespray fills at run time (roles/dynamic_groups), each with the groups whose hosts it gets.
 * The order matters.
 */
const FILLED_FROM: Readonly<Record<string, readonly string[]>> = {
  kube_control_plane: ['kube-master'],
  kube_node: ['kube-node'],
  calico_rr: ['calico-rr'],
  no_floating: ['no-floating'],
  k8s_cluster: ['k8s-cluster', 'kube_node', 'kube_control_plane', 'calico_rr'],
};

/** Adds hosts to these groups, so that their group_vars apply. */
export function addKubesprayGroups(inventory: Inventory): void {
  for (const host of inventory.hosts.values()) {
    for (const [name, sources] of Object.entries(FILLED_FROM)) {
      if (inventory.groupsOf(host).some((group) => sources.includes(group.name)))
        host.parents.add(inventory.addGroup(name, host.place));
    }
  }
}
