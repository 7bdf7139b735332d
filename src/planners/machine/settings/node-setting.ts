import type { Action } from '../../../actions/action.ts';
import type { DistributionFamily } from '../../../catalogue/distributions.ts';
import type { ClusterFacts } from '../../../facts/cluster-facts.ts';
import type { HostTraits } from '../../../facts/host-traits.ts';
import type { NodeContext } from '../../../model/cluster.ts';
import type { SettingCheck } from '../../../rules/verify/verify-input.ts';
import type { Fields } from '../../../util/fields.ts';
import type { Keys } from '../../changes/changed-key.ts';
import type { Planning } from '../../planning/planning.ts';
import type { Actions } from '../step-rollback.ts';
import type { Member } from './member.ts';

/** The places in the preparation of a machine, in their order. `prepareActions` shows what runs between them. */
export type Stage = 'names' | 'trust' | 'packages' | 'files' | 'machine' | 'system' | 'runtime' | 'kubelet' | 'last';

export interface Machine {
  readonly traits: HostTraits;
  readonly family: DistributionFamily;
  /** containerd stays as it is until the node's turn in an upgrade. */
  readonly isRuntimeKept: boolean;
}

/**
 * What `adopt` does with a file that has the key. `applied` needs an effect that `adopt --undo` takes back.
 * With `later`, the key waits for the first `apply`.
 */
export type Adoption = 'applied' | 'later' | 'rejected';

type OfNode<T> = (planning: Planning, context: NodeContext) => T;

/** The ways in which a plan finds the keys that change on a member. They are only shown, and decide nothing. */
type Changes =
  /** Values by key: from the cluster file, and from kubewright's files on the node before the first draft. */
  | { readonly wanted: OfNode<Fields>; readonly found: OfNode<Fields> }
  /** For values that the node does not show, such as secrets. */
  | { readonly revealed: (member: Member) => Keys }
  /** For values that are in the API. */
  | { readonly inAction: (action: Action, cluster: ClusterFacts) => Keys };

/** A setting of the cluster file that changes nodes. */
export type NodeSetting = Changes & {
  /** Without `spec.`. Each also stands for the keys below it, in the cluster, a pool and a node. */
  readonly keys: Readonly<Record<string, Adoption>>;
  /** What users notice of a change. */
  readonly effect: string | ((key: string) => string);
  /**
   * They also remove the setting, and request the probes for `found`.
   * `elsewhere`: the setting needs steps of its own, or is a value in files that nodes have anyway.
   */
  readonly actions:
    | { readonly [S in Stage]?: (planning: Planning, context: NodeContext, machine: Machine) => Actions }
    | 'elsewhere';
  /** `drift`: `verify` finds a difference only by its comparison with a plan. */
  readonly check: SettingCheck | 'drift';
};
