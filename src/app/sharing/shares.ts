import type { Host } from '../../hosts/host.ts';
import { scaled } from '../../hosts/timeout-factor.ts';
import { SHARE_PORT } from '../../model/node-ports.ts';
import type { LaneId } from '../../plan/plan.ts';
import type { SharingRecord } from './sharing-record.ts';

/** Where other nodes reach a node, and its zone. */
export interface Neighbour {
  readonly address: string;
  readonly zone?: string | undefined;
}

export interface SharesOptions {
  readonly runId: string;
  /** Nodes that can share files. */
  readonly neighbours: ReadonlyMap<LaneId, Neighbour>;
  /** Nodes that get each file during the run, by its sha256. */
  readonly wanted: ReadonlyMap<string, ReadonlySet<LaneId>>;
}

const CALL_MS = 30_000;

/** The servers on the nodes. Each starts before its node gets the first file, and all end when no node waits for a shared file any more. */
export class Shares {
  readonly #runId: string;
  readonly #neighbours: SharesOptions['neighbours'];
  readonly #reach: SharingRecord;
  /** Nodes that still have to get each shared file. */
  readonly #pending: ReadonlyMap<string, Set<LaneId>>;
  readonly #opened = new Map<LaneId, { readonly host: Host; readonly opening: Promise<void> }>();

  constructor({ runId, neighbours, wanted }: SharesOptions, reach: SharingRecord) {
    this.#runId = runId;
    this.#neighbours = neighbours;
    this.#reach = reach;
    const shared = [...wanted].map(([file, lanes]) => [file, new Set([...lanes].filter((lane) => neighbours.has(lane)))] as const);
    this.#pending = new Map(shared.filter(([, lanes]) => lanes.size > 1));
  }

  /** Whether several nodes get the file in this run. */
  isShared(file: string): boolean {
    return this.#pending.has(file);
  }

  /** Whether other nodes still need the file. */
  isNeeded(file: string, besides: LaneId): boolean {
    return [...(this.#pending.get(file) ?? [])].some((lane) => lane !== besides);
  }

  /** Starts the server on a node. If that fails, the workstation sends the node's files. */
  async open(lane: LaneId, host: Host): Promise<void> {
    const entry = this.#opened.get(lane) ?? { host, opening: this.#start(lane, host) };
    this.#opened.set(lane, entry);
    await entry.opening;
  }

  async #start(lane: LaneId, host: Host): Promise<void> {
    const own = this.#neighbours.get(lane);
    if (own === undefined) return;
    const others = new Set([...this.#pending.values()].flatMap((lanes) => [...lanes]));
    const allowed = [...others].flatMap((other) => (other === lane ? [] : (this.#neighbours.get(other)?.address ?? [])));
    const request = { runId: this.#runId, address: own.address, port: SHARE_PORT, allowed };
    this.#reach.opened(lane, await host.share(request, AbortSignal.timeout(scaled(CALL_MS))).catch(() => 'unable' as const));
  }

  /** A server that cannot be stopped ends with the run's lock. */
  arrived(file: string, lane: LaneId): void {
    this.#pending.get(file)?.delete(lane);
    if ([...this.#pending.values()].some((lanes) => lanes.size > 0)) return;
    for (const { host } of this.#opened.values()) host.unshare(this.#runId, AbortSignal.timeout(scaled(CALL_MS))).catch(() => undefined);
    this.#opened.clear();
  }
}
