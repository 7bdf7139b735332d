import type { ClusterFacts } from '../facts/cluster-facts.ts';
import type { ApiWrite, RejectionCause } from '../facts/writes/api-write.ts';
import type { NodeTaint } from '../facts/workloads/workload-facts.ts';
import type { Content } from '../plan/plan.ts';
import type { Disruption } from './disruption.ts';

/** The texts of the plan, and the nodes as they are before its first step. */
export interface WriteContext {
  readonly texts: Readonly<Record<string, string>>;
  readonly nodes: ClusterFacts['nodes'];
  readonly workloads?: ClusterFacts['workloads'] | undefined;
}

declare const IS_DERIVED: unique symbol;

/** A command that writes through the API, and its dry runs. Only `writes/script-writes.ts` can make one. */
export interface ScriptWrite {
  readonly [IS_DERIVED]: true;
  /** The script must contain it. Empty if another program sends the requests. */
  readonly command: string;
  readonly sender?: 'kubeadm' | 'kubectl drain' | 'kubectl auth reconcile' | 'controllers';
  readonly dryRuns: (context: WriteContext) => readonly ApiWrite[];
}

/** In `restarts`, a reboot. */
export const MACHINE = 'machine';

/** The node is cordoned, and its pods are evicted. */
export interface Evicts {
  readonly does: 'evicts';
  readonly node: string;
  readonly keepsSystemPods?: true | undefined;
  /** Pods with one of these labels stay. */
  readonly keeps?: readonly string[] | undefined;
  /** The node cannot reach the cluster, so its pods serve nobody. */
  readonly isCutOff?: true | undefined;
}

/** What becomes of a node as a place for pods. */
export type NodeEffect =
  | Evicts
  /** It gets these taints. */
  | { readonly does: 'taints'; readonly node: string; readonly taints: readonly NodeTaint[] }
  /**
   * `closes`, `opens`: it is cordoned or uncordoned. `returns`: its drain ends. `releases`: it is dead, and its pods are
   * deleted. `founds`: it is the first node of a cluster. `leaves`: it loses its Node or its etcd member.
   */
  | {
      readonly does: 'closes' | 'opens' | 'returns' | 'releases' | 'founds' | 'joins' | 'leaves';
      readonly node: string;
      /** Of the etcd member that leaves. One that never started has no name. */
      readonly peerURL?: string;
    };

/** A file on the step's node gets another content. */
export interface Overwrite {
  readonly path: string;
  /** Absent if kubeadm generates it from the cluster file. Hand edits are then lost, and the plan shows no diff. */
  readonly content?: Content;
  /** The text that goes, if the action knows it. */
  readonly before?: string | undefined;
  /** Preflight has reported the hand edits, before anything was downloaded. */
  readonly isOfUpgrade?: true;
}

/**
 * All that an action can do to a running cluster. Guards read these declarations, and never the names of kinds
 * (docs/design/effects.md).
 */
export interface Effects<A> {
  readonly nodes?: (action: A) => readonly NodeEffect[];
  /** The units that restart on the step's node, or `MACHINE`. */
  readonly restarts?: (action: A) => readonly string[];
  /** Needed for the manifests of static pods, for the configuration of the kubelet, and for a CA from outside. */
  readonly overwrites?: (action: A) => readonly Overwrite[];
  /** How it disturbs a control plane that works. Kinds that stop all of them on purpose, as in a reset, have none. */
  readonly disrupts?: (action: A) => readonly Disruption[];
  /** By how much the number of etcd members changes. */
  readonly members?: (action: A) => -1 | 0 | 1;
  /** A service of the node does not answer for a moment although it does not restart, or everything on the node stops. */
  readonly interrupts?: 'service' | 'node';
  /**
   * Its writes through the API, and the pods that it needs.
   * A test rejects a script with any other command that writes, unless the kind has `untriedWrites`.
   */
  readonly writes?: (action: A) => readonly ScriptWrite[];
  /** Why a run does not try what it writes. */
  readonly untriedWrites?:
    | 'the action goes on without them'
    | 'add-ons have dry runs of their own'
    | 'only repairs have the action'
    | 'the cluster does not run yet';
  /** It may end rejections with these causes. They are no reason to refuse the writes that follow it. */
  readonly cures?: (action: A, context: WriteContext) => readonly RejectionCause[];
  /** It removes the gate of an unfinished restore, which rejects all pods until then. */
  readonly admitsPods?: true;
  /** Workloads whose present pod template does not matter, because the action replaces or deletes it. */
  readonly rewritesPodsOf?: (action: A) => readonly string[];
  /** Workloads whose pods get the images of the release. */
  readonly newImagesOf?: (action: A) => readonly string[];
  /** Why it harms workers that get no steps, because others have joined them. */
  readonly cutsOff?: (action: A) => readonly string[];
  /** The name of the key with which it writes all Secrets again. */
  readonly rewritesSecrets?: (action: A) => string;
  /** Why no guard judges what it stops or deletes. */
  readonly unguarded?:
    | 'only cures and restores have the action'
    | 'the node has left, has not joined, or is reset'
    | 'it restores files that the ledger has kept'
    | 'the command belongs to the user';
  /**
   * It changes nothing, except that it may delete old pods in place of their controller (`rollout.sh`).
   * A step that has only such actions ends with its run.
   */
  readonly onlyWaits?: true;
}
