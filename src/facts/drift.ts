/** Something that kubewright has applied, and that is different now. */
export interface Edit {
  readonly node?: string;
  /** For people. It has only names, because a person may have written a secret as a value. */
  readonly line: string;
  /** Why it may be no manual change. */
  readonly doubt?: string;
}

/** Something that `apply` would change, and that was not applied before as far as the cluster shows. */
export interface PendingChange {
  /** A key of the cluster file, or a file on a node. */
  readonly what: string;
  /** Absent for settings of the whole cluster. */
  readonly nodes?: readonly string[] | undefined;
}

/** The differences between a cluster and its file, by their origin. */
export interface Drift {
  readonly edits: readonly Edit[];
  readonly pending: readonly PendingChange[];
  /** Nodes that did not answer the comparison, each with the reason. */
  readonly unseen?: readonly { readonly node: string; readonly why: string }[];
}

/** Whether a change of the cluster file waits that concerns this node. */
export const isPendingOn = ({ pending }: Pick<Drift, 'pending'>, node: string): boolean =>
  pending.some(({ nodes }) => nodes?.includes(node) !== false);
