import type { HostTarget } from '../../hosts/host.ts';
import type { Cluster, NodeSshAccess, PinnedMachine } from '../../model/cluster.ts';
import { withConfiguredUser } from '../files/configured-users.ts';
import type { FormerMachine } from './fleet.ts';

/** The user's wish to accept unknown host keys. */
export interface Accepting {
  /** Nodes whose key in the lock no longer counts. */
  readonly reinstalled: ReadonlySet<string>;
}

/** Address and login by which this workstation reaches each node. */
export function sshTargets(cluster: Cluster, accepting?: Accepting): readonly HostTarget[] {
  const { nodes, ssh, sshOf } = cluster;
  return nodes.map(({ name, address }) => {
    const machine = { name, address: address.openFor(name) };
    const isReinstalled = accepting?.reinstalled.has(name) === true;
    const pin = isReinstalled ? undefined : pinOf(machine, cluster);
    const target = targetOf(machine, { ...(pin && { hostKey: pin.key }), ...(sshOf.get(name) ?? ssh) }, cluster);
    return accepting === undefined ? target : { ...target, acceptsKeys: isReinstalled ? 'changed' : 'unknown' };
  });
}

/**
 * Address and login for a machine that has left the cluster file.
 * If this version of the file still has its address, the settings of that node apply.
 */
export function formerTarget(machine: FormerMachine, cluster: Cluster): HostTarget {
  const { nodes, ssh, sshOf } = cluster;
  const node = nodes.find((each) => each.address.openFor(each.name) === machine.address);
  const pin = pinOf(machine, cluster);
  const remembered = {
    ...(pin?.host !== undefined && { host: pin.host }),
    ...(pin?.port !== undefined && { port: pin.port }),
  };
  const access = (node && sshOf.get(node.name)) ?? { ...ssh, ...remembered };
  // The address comes from the node itself, so the machine's host key must already be known.
  return { ...targetOf(machine, { ...(pin && { hostKey: pin.key }), ...access }, cluster), onlyKnownKey: true };
}

/** A machine keeps its key if its node gets another address or another name. */
function pinOf({ name, address }: FormerMachine, { pinnedKeys }: Cluster): PinnedMachine | undefined {
  const pins = pinnedKeys?.nodes ?? [];
  const named = pins.filter((pin) => pin.name === name);
  const isThere = (pin: PinnedMachine): boolean => pin.address === address;
  return named.find(isThere) ?? named[0] ?? pins.find(isThere);
}

function targetOf({ name, address }: FormerMachine, own: NodeSshAccess, { ssh, pinnedKeys }: Cluster): HostTarget {
  const { host = address, ...access } = withConfiguredUser(own, address);
  const jumpIdentityFile = ssh.identityFile === own.identityFile ? undefined : ssh.identityFile;
  return {
    ...access,
    ...(jumpIdentityFile !== undefined && { jumpIdentityFile }),
    ...(pinnedKeys !== undefined && { jumpHostKeys: { ...pinnedKeys.jumps, ...ssh.jumpHostKeys } }),
    name,
    address: host,
  };
}
