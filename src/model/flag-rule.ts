import type { FitsAll } from './wildcards.ts';

/**
 * Scope of a flag or configuration field. `node`: it has a value of one node. `managed`: kubewright sets it.
 * `cluster`: the user sets it for the whole cluster.
 */
export type FlagScope = 'node' | 'managed' | 'cluster';

/** One rule of the flag table. */
export interface FlagRule {
  readonly scope: FlagScope;
  readonly reason: string;
  /** For node and managed rules: an instruction where to put the value instead. */
  readonly instead?: string;
  /** For node rules: the key of the cluster file from which kubewright sets it. Users cannot set the flag itself. */
  readonly setFrom?: string;
  /** For node rules: kubewright or kubeadm sets it on each node, and users cannot set it. */
  readonly isFixed?: true;
  /** `file`: the value is a path on the node. The file may exist on one node and be missing on another. */
  readonly names?: 'file';
  /** Text that every value from the user must contain. */
  readonly mustHold?: string;
  /** For node rules: values that belong to no single node, such as a wildcard address. They may be shared. */
  readonly fitsAll?: FitsAll;
}

export type FlagRules = Readonly<Record<string, FlagRule>>;

/** A value of one node. */
export function node(reason: string, instead: string, setFrom?: string): FlagRule {
  return { scope: 'node', reason, instead, ...(setFrom !== undefined && { setFrom }) };
}

/** A value of one node that kubewright or kubeadm finds by itself. */
export function fixed(reason: string, instead: string): FlagRule {
  return { ...node(reason, instead), isFixed: true };
}

/** Users cannot set it. kubewright or kubeadm does, and the cluster depends on it. */
export function managed(reason: string, instead = 'remove it'): FlagRule {
  return { scope: 'managed', reason, instead };
}

/** The same on every node, although the name or help mentions an address, a host, a path or an identity. */
export function cluster(reason: string): FlagRule {
  return { scope: 'cluster', reason };
}

/** The same path on every node. */
export function file(reason: string): FlagRule {
  return { scope: 'cluster', reason, names: 'file' };
}

/** One rule for several names. */
export function each(rule: FlagRule, names: readonly string[]): FlagRules {
  return Object.fromEntries(names.map((name) => [name, rule]));
}
