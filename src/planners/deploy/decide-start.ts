import { initState } from '../../facts/join-state.ts';
import { whyApiDown } from '../../facts/why-api-down.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { movedWords } from '../changes/moved-machines.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import type { Restoration } from '../planning/restoration.ts';
import { unfinishedRestore } from '../restore/unfinished-restore.ts';
import { hostIdOfNode } from '../planning/planning.ts';

export type Start = { readonly init: NodeContext } | { readonly running: true } | Unobserved;

interface Unobserved {
  readonly unobserved: string;
  /** What to do, if the cause is known. */
  readonly way?: string;
}

/**
 * Decides whether there is a cluster. kubewright creates one if all control planes are bare. A single one of them may
 * have an init by kubewright that did not succeed (its mark is there).
 * Everything else may be a cluster that is down, and is left alone.
 */
export function decideStart(
  board: DraftBoard,
  contexts: readonly NodeContext[],
  { snapshot, restoration }: { readonly snapshot: Snapshot; readonly restoration?: Restoration | undefined },
): Start {
  const controlPlanes = contexts.filter(({ node }) => node.role === 'control-plane');
  const states = controlPlanes.map((context) => ({
    context,
    state: initState(context.node.name, board.reading(hostIdOfNode(context))),
  }));
  const begun = states.filter(({ state }) => state === 'partial');
  const [only] = begun;
  if (snapshot.cluster.state === 'known') {
    const isOthers = Object.keys(snapshot.cluster.value.nodes).some((name) => name !== only?.context.node.name);
    return only !== undefined && begun.length === 1 && !isOthers ? { init: only.context } : { running: true };
  }
  const unfinished = restoration === undefined ? unfinishedRestore(board, controlPlanes) : undefined;
  if (unfinished !== undefined) return { unobserved: unfinished };
  const unseen = states.find(({ state }) => state === 'unknown');
  if (unseen !== undefined)
    return { unobserved: `${unseen.context.node.name} could not be checked, and may have a cluster` };
  const traced = states.filter(({ state }) => state !== 'absent');
  if (traced.length === 0) return initOn(controlPlanes);
  if (traced.length === 1 && only !== undefined) return { init: only.context };
  const moved = movedWords(controlPlanes, snapshot);
  if (moved !== undefined) return { unobserved: moved.why, way: moved.way };
  const causes = traced.flatMap(({ context }) => whyApiDown(context.node.name, board.reading(hostIdOfNode(context))));
  const why = causes.length === 0 ? '' : `: ${causes.join('; ')}`;
  const holders = traced.map(({ context }) => context.node.name).join(', ');
  return {
    unobserved: `${holders} ${traced.length === 1 ? 'has' : 'have'} a control plane, but no API server answers${why}`,
  };
}

/** Any control plane will do. Nodes are sorted by name, so their order in the file does not matter. */
function initOn(controlPlanes: readonly NodeContext[]): Start {
  const [first] = controlPlanes;
  return first === undefined ? { unobserved: 'the file has no control plane' } : { init: first };
}
