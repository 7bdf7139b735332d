import type { HostId } from '../../plan/plan.ts';

/** One transfer to a node. Without `from`, the workstation sends the files. */
export interface Transfer {
  readonly to: HostId;
  readonly from?: HostId;
  /** Their sha256. The workstation sends one file at a time. */
  readonly files: readonly string[];
}

/** A node that waits for files, and the steps that wait for the node. */
export interface WaitingNode {
  readonly hostId: HostId;
  readonly priority: number;
  readonly files: readonly string[];
}

/** Everything that decides who sends what to whom. */
export interface ExchangeView {
  readonly waiting: readonly WaitingNode[];
  readonly running: readonly Transfer[];
  /** Nodes that have a copy of a file, by its sha256. */
  readonly holders: ReadonlyMap<string, ReadonlySet<HostId>>;
  /** Nodes that will have a copy, because it is on the way to them. */
  readonly coming: ReadonlyMap<string, ReadonlySet<HostId>>;
  /** Whether a node may download from another one. */
  readonly mayFetch: (to: HostId, from: HostId) => boolean;
  readonly zoneOf: (hostId: HostId) => string | undefined;
}

/** Maximum number of parallel uploads. They keep the uplink busy while a host verifies what it received. */
const UPLOADS = 3;
/**
 * Maximum number of nodes that download from one node. With few, the number of nodes that have a file grows fastest.
 */
const SERVED = 2;

/**
 * Chooses the next transfer. The workstation sends a file only if no node that the waiting one can reach has it or is
 * getting it. Undefined if all waiting nodes must wait for a running transfer.
 */
export function nextTransfer(view: ExchangeView): Transfer | undefined {
  const waiting = view.waiting.toSorted((a, b) => b.priority - a.priority);
  for (const node of waiting) {
    const found = fromNeighbour(node, view);
    if (found !== undefined) return found;
  }
  if (view.running.filter(({ from }) => from === undefined).length >= UPLOADS) return undefined;
  for (const { hostId, files } of waiting) {
    const missing = files.find((file) => sourcesOf(hostId, file, view).length === 0);
    if (missing !== undefined) return { to: hostId, files: [missing] };
  }
  return undefined;
}

/**
 * A node downloads from one neighbour at a time: from the one that has most of the missing files
 * and serves fewest others.
 */
function fromNeighbour({ hostId, files }: WaitingNode, view: ExchangeView): Transfer | undefined {
  if (view.running.some(({ to, from }) => to === hostId && from !== undefined)) return undefined;
  const offers = new Map<HostId, string[]>();
  for (const file of files) {
    for (const from of sourcesOf(hostId, file, view))
      if (view.holders.get(file)?.has(from) === true) offers.set(from, [...(offers.get(from) ?? []), file]);
  }
  const busy = (from: HostId): number => view.running.filter((transfer) => transfer.from === from).length;
  const [best] = [...offers]
    .filter(([from]) => busy(from) < SERVED)
    .map(([from, offered]) => ({ from, offered, worth: offered.length / (busy(from) + 1) }))
    .sort((a, b) => b.worth - a.worth);
  return best && { to: hostId, from: best.from, files: best.offered };
}

/**
 * Nodes that have the file or are getting it. If some of them are in the node's zone, only those,
 * so that a file enters each zone once.
 */
function sourcesOf(to: HostId, file: string, { holders, coming, mayFetch, zoneOf }: ExchangeView): readonly HostId[] {
  const all = [...(holders.get(file) ?? []), ...(coming.get(file) ?? [])].filter(
    (from) => from !== to && mayFetch(to, from),
  );
  const zone = zoneOf(to);
  const near = all.filter((from) => zone !== undefined && zoneOf(from) === zone);
  return near.length > 0 ? near : all;
}
