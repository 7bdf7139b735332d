import type { Host } from '../../hosts/host.ts';
import type { HostId } from '../../plan/plan.ts';

/** The machines of one command, by host. */
export type Fleet = ReadonlyMap<HostId, Host>;

/** A machine that the cluster file no longer names. */
export interface FormerMachine {
  readonly name: string;
  /** Address in the Node object. */
  readonly address: string;
}

/** Opens connections to machines that the cluster file does not name. */
export type Reach = (machines: readonly FormerMachine[]) => Fleet;
