import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { plainLine } from '../../facts/diagnosis/plain-line.ts';
import { initMarkKey, parseFounding, type FoundingRecord } from '../../facts/founding-record.ts';
import { etcdDataKey, hostTraces, isUnrecognised, memberKey } from '../../facts/join-state.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { majority } from '../../model/quorum.ts';
import { parseReported } from '../../model/reported.ts';
import type { Fact } from '../../plan/fact.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { appliedSettings } from '../changes/cluster-record.ts';
import { fixedValues } from '../nodes/founding.ts';
import { hostIdOfNode } from '../planning/planning.ts';

/** Founders on which `kubeadm init` has not finished, although one founder has started. */
export interface UnfinishedFounding {
  readonly unfinished: readonly NodeContext[];
  /** The cluster has its shared objects, and people may have changed them since. */
  readonly isLate: boolean;
}

/** Why no plan can go on. */
export interface Unobserved {
  readonly unobserved: string;
  /** What to do, if the cause is known. */
  readonly way?: string;
}

interface Founder {
  readonly context: NodeContext;
  readonly record: FoundingRecord;
}

const START_AGAIN = 'If nobody needs this cluster, start again after kubewright reset';

/**
 * Decides whether a founding must continue. Undefined if none is under way, or if no founder has started.
 * Only then may a plan start over.
 */
export function unfinishedFounding(
  board: DraftBoard,
  controlPlanes: readonly NodeContext[],
  cluster: Fact<ClusterFacts>,
): UnfinishedFounding | Unobserved | undefined {
  const founders = controlPlanes.flatMap((context) => founderOf(board, context));
  const members = founders[0]?.record.members;
  if (members === undefined) return undefined;
  const present = controlPlanes.filter(
    (context) => members.includes(context.node.name) && board.read(hostIdOfNode(context), etcdDataKey) === true,
  );
  const hasFinished = present.some((context) => isUnrecognised(board.reading(hostIdOfNode(context))));
  const isAnswering = cluster.state === 'known';
  if (!hasFinished && !isAnswering && founders.every(({ record }) => record.stage === 'prepared')) return undefined;
  // A machine that cannot be checked has its own error.
  const isUnseen = (context: NodeContext): boolean => hostTraces(board.reading(hostIdOfNode(context))) === 'unknown';
  if (!isAnswering && controlPlanes.some(isUnseen)) return undefined;
  return (
    changedValues(founders) ??
    (isAnswering ? undefined : lostMajority(members, present)) ?? {
      unfinished: founders.map(({ context }) => context),
      isLate: hasFinished || appliedSettings(board) !== undefined,
    }
  );
}

/** A machine that has lost its data or its etcd member cannot continue. */
function founderOf(board: DraftBoard, context: NodeContext): readonly Founder[] {
  const hostId = hostIdOfNode(context);
  const record = parseFounding(board.read(hostId, initMarkKey) ?? '');
  if (record === undefined || board.read(hostId, etcdDataKey) !== true) return [];
  const isRenamed = !record.members.includes(context.node.name);
  return !isRenamed && board.read(undefined, memberKey(context.node.name)) === 'none' ? [] : [{ context, record }];
}

function changedValues(founders: readonly Founder[]): Unobserved | undefined {
  const changes = founders.flatMap(({ context, record: { fixed } }) =>
    Object.entries(fixedValues(context)).flatMap(([key, wanted]) =>
      Object.hasOwn(fixed, key) && fixed[key] !== wanted ? plainLine(`${key} from ${fixed[key]} to ${wanted}`) : [],
    ),
  );
  if (changes.length === 0) return undefined;
  return {
    unobserved: `the creation of the cluster was interrupted, and the file has changed ${[...new Set(changes)].join(', ')}`,
    way: `change the file back, and run the command again. ${START_AGAIN}`,
  };
}

function lostMajority(members: readonly string[], present: readonly NodeContext[]): Unobserved | undefined {
  if (present.length >= majority(members.length)) return undefined;
  const missing = members
    .filter((name) => present.every(({ node }) => node.name !== name))
    .flatMap((name) => parseReported('node-name', name) ?? []);
  return {
    unobserved: `the creation of the cluster was interrupted, and etcd has no majority without ${missing.join(', ')}`,
    way: `add these control planes to the file again, or run kubewright recover if the cluster has served. ${START_AGAIN}`,
  };
}
