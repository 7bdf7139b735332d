import { configuredUser } from '../../hosts/ssh-configuration.ts';
import type { Cluster, NodeSshAccess } from '../../model/cluster.ts';

/** Asks ssh for the user of each node for which the cluster file wants that. */
export function withConfiguredUsers(cluster: Cluster): Cluster {
  const { nodes, ssh, sshOf } = cluster;
  if (ssh.userFromConfig !== true) return cluster;
  const entries = nodes.map(
    ({ name, address }) => [name, withConfiguredUser(sshOf.get(name) ?? ssh, address.openFor(name))] as const,
  );
  return { ...cluster, sshOf: new Map(entries) };
}

export function withConfiguredUser({ userFromConfig, ...access }: NodeSshAccess, address: string): NodeSshAccess {
  return userFromConfig === true ? { ...access, user: configuredUser(access.host ?? address) } : access;
}
