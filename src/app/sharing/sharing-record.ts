import type { FetchOutcome, ShareState } from '../../hosts/shared-files.ts';
import { SHARE_PORT } from '../../model/node-ports.ts';
import type { LaneId } from '../../plan/plan.ts';

/** After failures with so many different partners, the reason is the node itself. */
const STRIKES = 2;

/** Remembers which nodes cannot exchange files, and reports it. */
export class SharingRecord {
  readonly #onWarning: (line: string) => void;
  readonly #fetchers = new Set<LaneId>();
  readonly #servers = new Set<LaneId>();
  /** Partners with which a node failed, since its last success. */
  readonly #failedTo = new Map<LaneId, Set<LaneId>>();
  readonly #failedFrom = new Map<LaneId, Set<LaneId>>();
  readonly #keepNothing = new Set<LaneId>();
  readonly #isTold = new Set<LaneId>();

  constructor(onWarning: (line: string) => void) {
    this.#onWarning = onWarning;
  }

  opened(lane: LaneId, state: ShareState): void {
    if (state !== 'unable') this.#fetchers.add(lane);
    if (state === 'open') this.#servers.add(lane);
    if (state === 'mute') this.#onWarning(`${lane} cannot listen on port ${SHARE_PORT}/tcp, so other nodes do not download files from it`);
    if (state === 'unable') this.#onWarning(`${lane} cannot share files with other nodes, so your workstation sends them`);
  }

  mayFetch(to: LaneId, from: LaneId): boolean {
    return this.#fetchers.has(to) && this.#servers.has(from) && this.#failedFrom.get(from)?.has(to) !== true;
  }

  maySend(lane: LaneId): boolean {
    return this.#servers.has(lane) && !this.#keepNothing.has(lane);
  }

  /** A node got a whole file and has no copy of it. Others no longer wait for its copies. */
  keptNothing(lane: LaneId): void {
    if (this.#keepNothing.has(lane)) return;
    this.#keepNothing.add(lane);
    this.#onWarning(`${lane} cannot keep files for other nodes, so your workstation sends them again. A node needs 3 GiB of free space in /var/tmp, and zstd or dpkg-deb`);
  }

  /** No node downloads from this one again. */
  lost(lane: LaneId): void {
    this.#servers.delete(lane);
  }

  judge({ to, from }: { readonly to: LaneId; readonly from: LaneId }, outcome: FetchOutcome): void {
    if (outcome === 'done') {
      this.#failedTo.delete(to);
      return;
    }
    if (outcome === 'unable') {
      this.#fetchers.delete(to);
      return;
    }
    if (outcome === 'wrong') {
      this.#servers.delete(from);
      this.#onWarning(`${from} sent wrong bytes to ${to}. ${to} has deleted them, and no node downloads from ${from} again`);
      return;
    }
    if (strike(this.#failedTo, to, from) >= STRIKES) this.#fetchers.delete(to);
    if (strike(this.#failedFrom, from, to) >= STRIKES) this.#servers.delete(from);
  }

  /** Reports once that the workstation must send files to a node, although other nodes have them. */
  tellSent(lane: LaneId): void {
    if (this.#isTold.has(lane)) return;
    this.#isTold.add(lane);
    this.#onWarning(`${lane} could not download files from other nodes (port ${SHARE_PORT}/tcp), so your workstation sends them`);
  }
}

function strike(failures: Map<LaneId, Set<LaneId>>, lane: LaneId, partner: LaneId): number {
  const partners = (failures.get(lane) ?? new Set()).add(partner);
  failures.set(lane, partners);
  return partners.size;
}
