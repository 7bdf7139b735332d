import type { Ended } from '../kubewright.ts';
import type { TestLab } from '../test-lab.ts';
import type { Draw } from './draw.ts';
import type { LivingCluster } from './living-cluster.ts';

/** What is on the machines between two operations. */
export type State = 'bare' | 'foreign' | 'adopting' | 'running' | 'drained' | 'two CAs' | 'one member';

/** One thing that an administrator does to a cluster. */
export interface Operation {
  readonly name: string;
  /** The precondition: this state, by default `running`, and these operations before. */
  readonly needs?: State;
  readonly after?: readonly Operation[];
  /** Default: `running`. */
  readonly leaves?: State;
  /** Without arguments and flags, as in `node add`. */
  readonly command: string;
  /** False if the command must fail, changes nothing, or must show its pauses with every seed. */
  readonly isInterruptible?: false;
  /** Edits the cluster file or breaks something, and returns the rest of the command with its check. */
  readonly prepare: (cluster: LivingCluster, draw: Draw) => Promise<Turn> | Turn;
}

export interface Turn {
  /** Arguments and flags, besides those that `LivingCluster` adds. */
  readonly words?: readonly string[];
  /** Default: 0. */
  readonly exitCode?: number;
  /** The API or the pods stop by design, so their pauses have no limit. */
  readonly stops?: 'API' | 'pods' | 'everything';
  /** Replaces the usual limit for the pauses of clients. */
  readonly longestPauseSeconds?: number;
  /** The lookups on these nodes may have one long pause. */
  readonly reboots?: readonly string[];
  /** For a while, etcd has two members. The loss of one then stops the API. */
  readonly hasTwoMembers?: boolean;
  /** The cluster may lose the writes since this time. */
  readonly losesWritesSinceMs?: number;
  readonly check: (ran: Ran) => Promise<unknown> | void;
}

/** The last run of an operation's command. */
export interface Ran extends Ended {
  /** A node has lost its power or its network on the way. */
  readonly hadOutage: boolean;
  /** An earlier run has done a part of the work. */
  readonly wasRepeated: boolean;
}

export interface Life {
  /** Only if KUBEWRIGHT_TEST_GATEKEEPER is set. */
  readonly hasGatekeeper?: true;
  readonly name: string;
  readonly lab: TestLab;
  /** Creates the machines. Default: `raiseLab`. */
  readonly raise?: () => Promise<unknown>;
  /** The stages keep their order. The seed chooses the order within each. */
  readonly stages: readonly (readonly Operation[])[];
  /** Every seed interrupts at least one operation of each of these groups. */
  readonly interrupts?: readonly (readonly Operation[])[];
}
