import type { Action } from '../../actions/action.ts';
import type { Disruption } from '../../actions/disruption.ts';
import type { Reported } from '../../model/reported.ts';
import type { HostId, Plan, Planned, Step } from '../../plan/plan.ts';
import type { DraftNeed } from './step-handle.ts';
import type { RolloutCondition } from '../../model/rollout.ts';
import type { Topic } from '../../facts/attempts.ts';

/** A condition judged on fresh facts. */
export type Gate =
  /**
   * All members vote and are healthy, so that one more can be added.
   * `servers`: the members to ask, if no control plane may have one.
   */
  | { readonly gate: 'etcd-joinable'; readonly servers?: readonly string[]; readonly deadlineMs: number }
  /** The other members keep their quorum when the member of this node leaves for good. */
  | { readonly gate: 'etcd-removable'; readonly node: string; readonly peerURL: string; readonly deadlineMs: number }
  /** The other members have a quorum of all while the member of this node stops for a short time. */
  | { readonly gate: 'etcd-spared'; readonly node: string; readonly peerURL: string; readonly deadlineMs: number }
  /**
   * The etcd members of these nodes list the same members.
   * Each belongs to a control plane of the file or to one of `registered`.
   */
  | {
      readonly gate: 'etcd-agreed';
      readonly nodes: readonly string[];
      readonly registered: readonly string[];
      readonly deadlineMs: number;
    }
  /**
   * The cluster hears neither from the kubelet of this node nor from its etcd member,
   * so nothing there can still write to its volumes.
   */
  | { readonly gate: 'node-silent'; readonly node: string; readonly deadlineMs: number }
  /** The user's objects have the states that `spec.rollout.conditions` names. */
  | { readonly gate: 'conditions-hold'; readonly conditions: readonly RolloutCondition[]; readonly deadlineMs: number }
  /** All nodes that have passed with this change are still Ready, except the excused ones. */
  | {
      readonly gate: 'change-works';
      readonly topic: Topic;
      readonly to: readonly string[];
      readonly excused: readonly string[];
      readonly deadlineMs: number;
    }
  /** Without the workers `taken`, their group stays within the `maxUnavailable` that the user has set. */
  | {
      readonly gate: 'limit-kept';
      readonly taken: readonly string[];
      readonly uncounted: readonly string[];
      readonly deadlineMs: number;
    }
  /** The same machine answers with another boot ID. `isOptional`: or it needs no reboot and has begun none. */
  | {
      readonly gate: 'rebooted';
      readonly node: string;
      readonly bootId: string;
      readonly machineId: string;
      readonly isOptional?: true;
      readonly deadlineMs: number;
    }
  /** This new node is Ready. */
  | { readonly gate: 'node-ready'; readonly node: string; readonly deadlineMs: number }
  /** The node has its own identity everywhere. */
  | { readonly gate: 'identity'; readonly node: string; readonly deadlineMs: number }
  /**
   * The API server of this node may stop for a moment.
   * At least one other can be reached, and all that can be reached are ready.
   */
  | {
      readonly gate: 'api-served-without';
      readonly node: string;
      readonly others: readonly OwnServer[];
      readonly deadlineMs: number;
    }
  /**
   * Each of these control planes can be reached and has one of these lists of keys.
   * Those with the same list have the same file. Each API server uses its file.
   */
  | {
      readonly gate: 'encryption-in-use';
      readonly nodes: readonly string[];
      readonly keys: readonly (readonly string[])[];
      readonly deadlineMs: number;
    };

/** A control plane and the URL of the API server on it, by its own address. */
export interface OwnServer {
  readonly node: string;
  readonly server: Reported<'server'>;
}

export type DeployStep = Step<Action, Gate>;
export type DeployPlan = Plan<Action, Gate>;

/** The pool of control planes. Any healthy one can run the step. */
export const CONTROL_PLANES = 'control-planes';

/** Any healthy control plane except this one, for steps that change this one. */
export type Pool = typeof CONTROL_PLANES | `${typeof CONTROL_PLANES} but ${string}`;

export function controlPlanesBut(node: string): Pool {
  return `${CONTROL_PLANES} but ${node}`;
}

/** The control plane that a pool leaves out. */
export function leftOutOf(pool: string): string | undefined {
  return pool.startsWith(`${CONTROL_PLANES} but `) ? pool.slice(`${CONTROL_PLANES} but `.length) : undefined;
}

/** A control plane that works while another one takes its turn. */
export interface ServingNode {
  readonly node: string;
  /** Its API server, by its own address. Undefined if the node reports no valid one. */
  readonly server: Reported<'server'> | undefined;
  /** Undefined if the plan restarts no etcd member. */
  readonly peerURL?: string;
  /** An address that it may hold for the whole cluster. */
  readonly virtualAddress?: string;
}

/** The control plane on which a step takes its turn. `inTurn` sets it. */
export interface TurnOnControlPlane {
  readonly own: ServingNode;
  readonly others: readonly ServingNode[];
  readonly gateDeadlineMs: number;
}

/** The machines that a step is about: one node, the nodes that join, or all. */
export type Reach = { readonly node: string } | 'joining' | 'all';

/** One value that a change sets. Equal changes have equal texts on all nodes. No text may contain a secret. */
export interface Setting {
  readonly subject: string;
  readonly to: string;
  /** The value that goes, in the same form. Absent if a revert would not set it. */
  readonly from?: string | undefined;
}

/** What one node gets of a change that goes from node to node. */
export interface NodeChange {
  readonly node: string;
  readonly topic: Topic;
  /** Empty for work that nothing may stop, such as a rollback. */
  readonly settings: readonly Setting[];
}

/** Why the rollout rule need not judge work that changes how a member runs (docs/design/rollouts.md). */
export type Exemption =
  | 'it is a cure'
  | 'the node leaves or joins'
  | 'its turn needs all other control planes'
  | 'an earlier step of the turn names the change'
  | 'the command rejects a cluster with a node that is down'
  | 'nothing restarts, except a runtime that has stopped';

/** A step as its planner drafts it, before its goals are checked. */
export interface Draft {
  readonly id: string;
  readonly title: string;
  /** Replaces the title with one for the goals that are open. */
  readonly titleFor?: (goals: readonly Action[]) => string;
  readonly on: { readonly hostId: HostId } | { readonly anyOf: Pool };
  readonly needs?: readonly DraftNeed[];
  /** Default: all for a step of a pool, and only its own machine for any other. */
  readonly reach?: Reach;
  /** Conditions besides those that follow from what it disrupts. */
  readonly gates?: readonly Gate[];
  /** Disruptions that its actions do not show. */
  readonly disrupts?: readonly Disruption[];
  /** The step waits until etcd could spare the member of its control plane, although that keeps running. */
  readonly needsQuorum?: true;
  readonly turn?: TurnOnControlPlane;
  /** The rolling change that the step belongs to. Only a step `before` it may have several nodes. */
  readonly changes?: readonly NodeChange[];
  /** Needed in place of `changes` if an action `bringsChange`. */
  readonly exempt?: Exemption;
  /** `before`: it only prepares the change, as a drain does. Default: it makes the whole change, and checks it. */
  readonly part?: 'before' | 'first' | 'last';
  /** Workers that go out of service with a later step, which this one prepares. */
  readonly takesOut?: readonly string[];
  /** A node on hold gets it too. */
  readonly keepsConnected?: true;
  /** It waits for broken workers too. Other steps do not need its success then. */
  readonly awaitsAll?: true;
  /** Goals and means, in order. A later action may rely on those before it. */
  readonly actions: readonly Planned<Action>[];
}

export const goal = (action: Action): Planned<Action> => ({ role: 'goal', action });
export const means = (action: Action): Planned<Action> => ({ role: 'means', action });

/** Time that a gate waits for etcd members that restart or elect a leader. */
export const QUORUM_DEADLINE_MS = 60_000;
