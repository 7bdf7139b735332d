import type { HostTarget } from '../../hosts/host.ts';
import { openSshHosts } from '../../hosts/open-ssh-hosts.ts';
import type { Cluster } from '../../model/cluster.ts';
import { toHostId } from '../../plan/plan.ts';
import type { Fleet } from './observe-fleet.ts';
import type { Reach } from './look-at-leaving.ts';
import { formerTarget, sshTargets } from './ssh-targets.ts';

/** The machines of a cluster, reachable until disposed. */
export interface OpenFleet extends AsyncDisposable {
  readonly fleet: Fleet;
  /** Opens machines that the cluster file no longer names, with their login from before the edit, or else the login for all nodes. */
  readonly reach: Reach;
}

/** Connection timeout of commands that only look. Commands that change machines wait twice as long. */
const LOOK_CONNECT_SECONDS = 5;

export interface FleetAccess {
  readonly signal: AbortSignal;
  readonly onlyLooks?: boolean;
  /** Password for sudo. Only users other than root need it. */
  readonly sudoPassword?: string | undefined;
  /** The cluster before this command edited its file. */
  readonly unedited?: Cluster | undefined;
}

/** Prepares SSH access to every node. Each connection opens when it is first needed. */
export function openFleet(cluster: Cluster, { signal, onlyLooks, sudoPassword, unedited = cluster }: FleetAccess): OpenFleet {
  const opened: AsyncDisposable[] = [];
  const open = (targets: readonly HostTarget[]): Fleet => {
    const hosts = openSshHosts(targets, { signal, sudoPassword, connectSeconds: onlyLooks === true ? LOOK_CONNECT_SECONDS : undefined });
    opened.push(hosts);
    return new Map([...hosts.hosts].map(([name, host]) => [toHostId(name), host]));
  };
  return {
    fleet: open(sshTargets(cluster)),
    reach: (machines) => open(machines.map((machine) => formerTarget(machine, unedited))),
    [Symbol.asyncDispose]: async () => {
      await Promise.all(opened.map((hosts) => hosts[Symbol.asyncDispose]()));
    },
  };
}
