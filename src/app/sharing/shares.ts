import type { Host } from '../../hosts/host.ts';
import { scaled } from '../../hosts/timeout-factor.ts';
import { SHARE_PORT } from '../../model/node-ports.ts';
import type { HostId } from '../../plan/plan.ts';
import type { SharingRecord } from './sharing-record.ts';

/** Where other nodes reach a node, and its zone. */
export interface Neighbour {
  readonly address: string;
  readonly zone?: string | undefined;
}

export interface SharesOptions {
  readonly runId: string;
  /** Nodes that can share files. */
  readonly neighbours: ReadonlyMap<HostId, Neighbour>;
  /** Nodes that get each file during the run, by its sha256. */
  readonly wanted: ReadonlyMap<string, ReadonlySet<HostId>>;
}

const CALL_MS = 30_000;

/**
 * The servers on the nodes. Each starts before its node gets the first file, and all end when no node waits for a
 * shared file any more.
 */
export class Shares {
  readonly #runId: string;
  readonly #neighbours: SharesOptions['neighbours'];
  readonly #reach: SharingRecord;
  /** Nodes that still have to get each shared file. */
  readonly #pending: ReadonlyMap<string, Set<HostId>>;
  readonly #opened = new Map<HostId, { readonly host: Host; readonly opening: Promise<void> }>();

  constructor({ runId, neighbours, wanted }: SharesOptions, reach: SharingRecord) {
    this.#runId = runId;
    this.#neighbours = neighbours;
    this.#reach = reach;
    const shared = [...wanted].map(
      ([file, hostIds]) => [file, new Set([...hostIds].filter((hostId) => neighbours.has(hostId)))] as const,
    );
    this.#pending = new Map(shared.filter(([, hostIds]) => hostIds.size > 1));
  }

  /** Whether several nodes get the file in this run. */
  isShared(file: string): boolean {
    return this.#pending.has(file);
  }

  /** Whether other nodes still need the file. */
  isNeeded(file: string, besides: HostId): boolean {
    return [...(this.#pending.get(file) ?? [])].some((hostId) => hostId !== besides);
  }

  /** Starts the server on a node. If that fails, the workstation sends the node's files. */
  async open(hostId: HostId, host: Host): Promise<void> {
    const entry = this.#opened.get(hostId) ?? { host, opening: this.#start(hostId, host) };
    this.#opened.set(hostId, entry);
    await entry.opening;
  }

  async #start(hostId: HostId, host: Host): Promise<void> {
    const own = this.#neighbours.get(hostId);
    if (own === undefined) return;
    const others = new Set([...this.#pending.values()].flatMap((hostIds) => [...hostIds]));
    const allowed = [...others].flatMap((other) =>
      other === hostId ? [] : (this.#neighbours.get(other)?.address ?? []),
    );
    const request = { runId: this.#runId, address: own.address, port: SHARE_PORT, allowed };
    this.#reach.opened(
      hostId,
      await host.share(request, AbortSignal.timeout(scaled(CALL_MS))).catch(() => 'unable' as const),
    );
  }

  /** A server that cannot be stopped ends with the run's lock. */
  arrived(file: string, hostId: HostId): void {
    this.#pending.get(file)?.delete(hostId);
    if ([...this.#pending.values()].some((hostIds) => hostIds.size > 0)) return;
    for (const { host } of this.#opened.values())
      host.unshare(this.#runId, AbortSignal.timeout(scaled(CALL_MS))).catch(() => undefined);
    this.#opened.clear();
  }
}
