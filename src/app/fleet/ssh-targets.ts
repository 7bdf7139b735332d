import type { HostTarget } from '../../hosts/host.ts';
import type { Cluster, NodeSshAccess } from '../../model/cluster.ts';
import type { FormerMachine } from './fleet.ts';

/** Address and login by which this workstation reaches each node. */
export function sshTargets({ nodes, ssh, sshOf }: Cluster): readonly HostTarget[] {
  return nodes.map(({ name, address }) => {
    const { host, ...access }: NodeSshAccess = sshOf.get(name) ?? ssh;
    return { ...access, name, address: host ?? address.openFor(name) };
  });
}

/**
 * Address and login for a machine that has left the cluster file.
 * If this version of the file still has its address, the settings of that node apply.
 */
export function formerTarget({ name, address }: FormerMachine, { nodes, ssh, sshOf }: Cluster): HostTarget {
  const node = nodes.find((each) => each.address.openFor(each.name) === address);
  const { host = address, ...access }: NodeSshAccess = (node && sshOf.get(node.name)) ?? ssh;
  // The address comes from the node itself, so ssh must already know the machine's host key.
  return { ...access, name, address: host, onlyKnownKey: true };
}
