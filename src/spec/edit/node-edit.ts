import type { Role } from '../../model/cluster.ts';

/** A new node for a cluster file. */
export interface NewNode {
  readonly name: string;
  readonly address: string;
  readonly ipv6Address?: string;
  /** Absent if the pool defines it. */
  readonly role?: Role;
  readonly pool?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly taints?: readonly string[];
}

/** One change to the list of nodes in a cluster file. */
export type NodeEdit =
  /** `mayReplace`: if the file has a node of this name, that node gets the address. */
  | { readonly edit: 'add'; readonly node: NewNode; readonly mayReplace?: true }
  | { readonly edit: 'remove'; readonly name: string }
  /**
   * Changes the value of a field that the node already has. `ssh.hostKey` is removed instead.
   * `isOtherMachine`: the new address is that of another machine.
   */
  | {
      readonly edit: 'set';
      readonly name: string;
      readonly field: 'name' | 'address' | 'ipv6Address' | 'ssh.host' | 'ssh.hostKey';
      readonly value: string;
      readonly isOtherMachine?: true;
    };

export type NodeEditResult =
  | { readonly ok: true; readonly text: string }
  | { readonly ok: false; readonly why: string };
