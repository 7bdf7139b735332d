import type { HostFacts } from '../../facts/host-facts.ts';
import type { Cluster, NodeContext } from '../../model/cluster.ts';
import type { Removal } from '../changes/departures.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { formerServers, type FormerServer } from '../removal/forget-connections.ts';
import type { Rejoin } from '../nodes/moving-control-planes.ts';
import type { QuorumNotes } from '../changes/check-quorum.ts';
import type { Planning } from '../planning/planning.ts';
import type { UpgradeChoices } from '../upgrade/plan-upgrade.ts';
import type { ChangedKey } from '../changes/changed-key.ts';
import type { UnfinishedFounding } from './unfinished-founding.ts';

/** Nodes that leave, grouped by the way they leave. */
interface Departures {
  readonly all: readonly Removal[];
  readonly dead: readonly Removal[];
  readonly rejoins: readonly Rejoin[];
  readonly forGood: readonly Removal[];
  /** The control planes among them, as the cluster knew them before the plan. */
  readonly servers: readonly FormerServer[];
}

/** Everything that is decided before the first phase. */
export interface Deployment {
  readonly planning: Planning;
  readonly cluster: Cluster;
  /** All nodes of the file. */
  readonly contexts: readonly NodeContext[];
  /** Nodes that get steps. */
  readonly concerned: readonly NodeContext[];
  /** Those of them that do not leave to join again. */
  readonly staying: readonly NodeContext[];
  /** Nodes on hold. They are not among `concerned`, and get only what keeps them connected. */
  readonly held: readonly NodeContext[];
  /** Whether a cluster runs, and an API server has answered. */
  readonly isRunning: boolean;
  /** The run has `--until`. */
  readonly isTrial: boolean;
  /** The control planes that create the cluster. A restore has only one. */
  readonly creators: readonly NodeContext[];
  /** Set if an earlier run has begun to start the cluster. */
  readonly founding: UnfinishedFounding | undefined;
  readonly hosts: readonly HostFacts[];
  readonly leaving: Departures;
  /** Set if a part of the cluster has another version than the file. */
  readonly upgrade: UpgradeChoices | undefined;
  readonly keys: readonly ChangedKey[];
  readonly notes: QuorumNotes;
}

/** Call it before the first draft, because drafts change the predicted facts. */
export function departuresOf(board: DraftBoard, all: readonly Removal[], contexts: readonly NodeContext[]): Departures {
  return {
    all,
    dead: all.filter(({ consent }) => consent === 'dead'),
    rejoins: all.flatMap((removal) =>
      contexts.filter(({ node }) => node.name === removal.successor).map((context) => ({ removal, context })),
    ),
    forGood: all.filter(({ consent }) => consent === 'remove'),
    servers: formerServers(board, all),
  };
}
