import type { HostTarget } from '../../hosts/host.ts';
import type { Cluster, NodeSshAccess, SshAccess } from '../../model/cluster.ts';
import type { FormerMachine } from './fleet.ts';
import { withConfiguredUser } from '../files/configured-users.ts';

/** Address and login by which this workstation reaches each node. */
export function sshTargets({ nodes, ssh, sshOf }: Cluster): readonly HostTarget[] {
  return nodes.map(({ name, address }) =>
    targetOf({ name, address: address.openFor(name) }, sshOf.get(name) ?? ssh, ssh),
  );
}

/**
 * Address and login for a machine that has left the cluster file.
 * If this version of the file still has its address, the settings of that node apply.
 */
export function formerTarget({ name, address }: FormerMachine, { nodes, ssh, sshOf }: Cluster): HostTarget {
  const node = nodes.find((each) => each.address.openFor(each.name) === address);
  const access = (node && sshOf.get(node.name)) ?? ssh;
  // The address comes from the node itself, so ssh must already know the machine's host key.
  return { ...targetOf({ name, address }, access, ssh), onlyKnownKey: true };
}

function targetOf({ name, address }: FormerMachine, own: NodeSshAccess, shared: SshAccess): HostTarget {
  const { host = address, ...access } = withConfiguredUser(own, address);
  const jumpIdentityFile = shared.identityFile === own.identityFile ? undefined : shared.identityFile;
  return { ...access, ...(jumpIdentityFile !== undefined && { jumpIdentityFile }), name, address: host };
}
