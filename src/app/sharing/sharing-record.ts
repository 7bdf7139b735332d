import type { FetchOutcome, ShareState } from '../../hosts/shared-files.ts';
import { SHARE_PORT } from '../../model/node-ports.ts';
import type { HostId } from '../../plan/plan.ts';

/** After failures with so many different partners, the reason is the node itself. */
const STRIKES = 2;

/** Remembers which nodes cannot exchange files, and reports it. */
export class SharingRecord {
  readonly #onWarning: (line: string) => void;
  readonly #fetchers = new Set<HostId>();
  readonly #servers = new Set<HostId>();
  /** Partners with which a node failed, since its last success. */
  readonly #failedTo = new Map<HostId, Set<HostId>>();
  readonly #failedFrom = new Map<HostId, Set<HostId>>();
  readonly #keepNothing = new Set<HostId>();
  readonly #isTold = new Set<HostId>();

  constructor(onWarning: (line: string) => void) {
    this.#onWarning = onWarning;
  }

  opened(hostId: HostId, state: ShareState): void {
    if (state !== 'unable') this.#fetchers.add(hostId);
    if (state === 'open') this.#servers.add(hostId);
    if (state === 'mute')
      this.#onWarning(
        `${hostId} cannot listen on port ${SHARE_PORT}/tcp, so other nodes do not download files from it`,
      );
    if (state === 'unable')
      this.#onWarning(`${hostId} cannot share files with other nodes, so your workstation sends them`);
  }

  mayFetch(to: HostId, from: HostId): boolean {
    return this.#fetchers.has(to) && this.#servers.has(from) && this.#failedFrom.get(from)?.has(to) !== true;
  }

  maySend(hostId: HostId): boolean {
    return this.#servers.has(hostId) && !this.#keepNothing.has(hostId);
  }

  /** A node got a whole file and has no copy of it. Others no longer wait for its copies. */
  keptNothing(hostId: HostId): void {
    if (this.#keepNothing.has(hostId)) return;
    this.#keepNothing.add(hostId);
    this.#onWarning(
      `${hostId} cannot keep files for other nodes, so your workstation sends them again. A node needs 3 GiB of free space in /var/tmp, and zstd or dpkg-deb`,
    );
  }

  /** No node downloads from this one again. */
  lost(hostId: HostId): void {
    this.#servers.delete(hostId);
  }

  judge({ to, from }: { readonly to: HostId; readonly from: HostId }, outcome: FetchOutcome): void {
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
      this.#onWarning(
        `${from} sent wrong bytes to ${to}. ${to} has deleted them, and no node downloads from ${from} again`,
      );
      return;
    }
    if (strike(this.#failedTo, to, from) >= STRIKES) this.#fetchers.delete(to);
    if (strike(this.#failedFrom, from, to) >= STRIKES) this.#servers.delete(from);
  }

  /** Reports once that the workstation must send files to a node, although other nodes have them. */
  tellSent(hostId: HostId): void {
    if (this.#isTold.has(hostId)) return;
    this.#isTold.add(hostId);
    this.#onWarning(
      `${hostId} could not download files from other nodes (port ${SHARE_PORT}/tcp), so your workstation sends them`,
    );
  }
}

function strike(failures: Map<HostId, Set<HostId>>, hostId: HostId, partner: HostId): number {
  const partners = (failures.get(hostId) ?? new Set()).add(partner);
  failures.set(hostId, partners);
  return partners.size;
}
