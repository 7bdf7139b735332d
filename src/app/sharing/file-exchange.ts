import { fileSha256 } from '../../artifacts/content-digest.ts';
import type { PackedArtifacts } from '../../artifacts/packed-artifacts.ts';
import { AppError } from '../../errors/app-error.ts';
import type { Blob, Host } from '../../hosts/host.ts';
import type { FetchOutcome, SharedCopy } from '../../hosts/shared-files.ts';
import { StallWatch } from '../../hosts/stall-watch.ts';
import { SHARE_PORT } from '../../model/node-ports.ts';
import type { HostId } from '../../plan/plan.ts';
import { EarlyFiles } from './early-files.ts';
import { nextTransfer, type ExchangeView, type Transfer } from './next-transfer.ts';
import { SharingRecord } from './sharing-record.ts';
import { Shares, type SharesOptions } from './shares.ts';
import type { PackedFile } from '../../hosts/packed-file.ts';
import { scaled } from '../../hosts/timeout-factor.ts';

export interface ExchangeOptions extends SharesOptions {
  readonly packing: PackedArtifacts;
  readonly onWarning: (line: string) => void;
}

export interface Delivery {
  readonly hostId: HostId;
  readonly host: Host;
  readonly files: readonly Omit<Blob, 'packed'>[];
  /** Nodes that most steps wait for go first. */
  readonly priority: number;
  readonly signal: AbortSignal;
  readonly onProgress: (sha256: string, sentBytes: number, totalBytes: number) => void;
}

/** A delivery in progress. */
interface Order extends Delivery {
  /** Files that are not on the way to the node. */
  readonly missing: Map<string, Blob>;
  /** Files that the node does not have. */
  readonly left: Set<string>;
  readonly done: () => void;
  readonly fail: (error: unknown) => void;
}

/** If the upload to a node makes no progress for this long, other nodes no longer wait for its copy. */
const SLOW_MS = 20_000;
/**
 * Maximum number of copies in a zone. They can serve as many nodes as work at the same time, and further copies would
 * only take space.
 */
const COPIES = 16;
/** Time for a node to verify a whole file. */
const VERIFY_MS = 120_000;

/**
 * Brings files to nodes. The workstation sends each file once, and the nodes pass it on. It sends a file again only to
 * nodes that cannot get it from another one. `next-transfer.ts` decides who sends what to whom.
 * `sharing-record.ts` remembers which nodes cannot exchange files.
 */
export class FileExchange {
  readonly #options: ExchangeOptions;
  readonly #reach: SharingRecord;
  readonly #shares: Shares;
  readonly #orders = new Map<HostId, Order>();
  readonly #running = new Set<Transfer>();
  readonly #holders = new Map<string, Set<HostId>>();
  readonly #coming = new Map<string, Set<HostId>>();
  readonly #copies = new Map<string, Promise<SharedCopy>>();
  /** Files whose compressed copy is wrong. Nodes get and share them as they are. */
  readonly #damaged = new Set<string>();
  readonly #early = new Map<HostId, EarlyFiles>();

  constructor(options: ExchangeOptions) {
    this.#options = options;
    this.#reach = new SharingRecord(options.onWarning);
    this.#shares = new Shares(options, this.#reach);
  }

  /** Starts to bring the files of the node's next step. If this fails, that step brings them. */
  deliverEarly(delivery: Omit<Delivery, 'onProgress'>): void {
    if (delivery.files.length > 0)
      this.#early.set(
        delivery.hostId,
        new EarlyFiles(delivery.files, (onProgress) => this.#bring({ ...delivery, onProgress })),
      );
  }

  /** Brings the files to the node. Throws if no one can send one of them. */
  async deliver(delivery: Delivery): Promise<void> {
    const early = this.#early.get(delivery.hostId);
    this.#early.delete(delivery.hostId);
    const arrived = await early?.arrived(delivery.onProgress);
    await this.#bring({ ...delivery, files: delivery.files.filter(({ sha256 }) => arrived?.has(sha256) !== true) });
  }

  async #bring(delivery: Delivery): Promise<void> {
    const { hostId, host, files, signal } = delivery;
    if (files.length === 0) return;
    if (files.some(({ sha256 }) => this.#shares.isShared(sha256))) await this.#shares.open(hostId, host);
    const ended = new AbortController();
    try {
      await new Promise<void>((done, fail) => {
        const order: Order = {
          ...delivery,
          missing: new Map(),
          left: new Set(files.map(({ sha256 }) => sha256)),
          done,
          fail,
        };
        this.#orders.set(hostId, order);
        const interrupt = (): void =>
          fail(new AppError('interrupted', `interrupted while ${hostId} was getting files`, { retry: 'safe' }));
        if (signal.aborted) interrupt();
        signal.addEventListener('abort', interrupt, { signal: ended.signal });
        for (const file of files)
          this.#options.packing.packed(file).then((packed) => this.#request(order, { ...file, packed }), fail);
      });
    } finally {
      ended.abort();
      this.#orders.delete(hostId);
    }
  }

  #request(order: Order, blob: Blob): void {
    order.onProgress(blob.sha256, 0, copySize(blob));
    order.missing.set(blob.sha256, blob);
    this.#startNext();
  }

  #startNext(): void {
    for (;;) {
      const next = nextTransfer(this.#view());
      const order = next && this.#orders.get(next.to);
      if (next === undefined || order === undefined) return;
      void this.#run(next, order);
    }
  }

  #view(): ExchangeView {
    return {
      waiting: [...this.#orders.values()].map(({ hostId, priority, missing }) => ({
        hostId,
        priority,
        files: [...missing.keys()],
      })),
      running: [...this.#running],
      holders: this.#holders,
      coming: this.#coming,
      mayFetch: (to, from) => this.#reach.mayFetch(to, from),
      zoneOf: (hostId) => this.#options.neighbours.get(hostId)?.zone,
    };
  }

  /** Carries out a transfer. Files that did not arrive are missing again afterwards. */
  async #run(transfer: Transfer, order: Order): Promise<void> {
    const { to, from, files } = transfer;
    const blobs = files
      .flatMap((file) => order.missing.get(file) ?? [])
      .map((blob) => (this.#damaged.has(blob.sha256) ? { ...blob, packed: undefined } : blob));
    this.#running.add(transfer);
    for (const file of files) {
      order.missing.delete(file);
      if (this.#shallKeep(file, to)) hostIdsOf(this.#coming, file).add(to);
    }
    try {
      if (from === undefined) await Promise.all(blobs.map((blob) => this.#upload(order, blob)));
      else await this.#fetch(order, from, blobs);
    } catch (error) {
      this.#reach.lost(to);
      order.fail(error);
    }
    this.#running.delete(transfer);
    for (const file of files) this.#coming.get(file)?.delete(to);
    for (const blob of blobs) if (order.left.has(blob.sha256)) order.missing.set(blob.sha256, blob);
    this.#startNext();
  }

  /** Whether others need a copy from this node. */
  #shallKeep(file: string, hostId: HostId): boolean {
    const zoneOf = (other: HostId): string | undefined => this.#options.neighbours.get(other)?.zone;
    const copies = [...(this.#holders.get(file) ?? []), ...(this.#coming.get(file) ?? [])].filter(
      (other) => zoneOf(other) === zoneOf(hostId),
    );
    return copies.length < COPIES && this.#reach.maySend(hostId) && this.#shares.isNeeded(file, hostId);
  }

  async #upload(order: Order, blob: Blob): Promise<void> {
    const { hostId, host, signal, onProgress } = order;
    const { sha256 } = blob;
    const isKept = this.#coming.get(sha256)?.has(hostId) === true;
    if (this.#holders.has(sha256)) this.#reach.tellSent(hostId);
    using watch = new StallWatch(scaled(SLOW_MS));
    watch.signal.addEventListener('abort', () => {
      this.#coming.get(sha256)?.delete(hostId);
      this.#startNext();
    });
    let isWhole = false;
    await host.upload(blob, {
      signal,
      onProgress: (sentBytes, totalBytes) => {
        isWhole = sentBytes >= copySize(blob);
        watch.goesOn(sentBytes < totalBytes ? 0 : scaled(VERIFY_MS));
        onProgress(sha256, sentBytes, totalBytes);
      },
      onDamaged: (copy) => this.#discard(sha256, copy),
      onKept: isKept ? () => void hostIdsOf(this.#holders, sha256).add(hostId) : undefined,
    });
    if (isKept && isWhole && !this.#damaged.has(sha256) && this.#holders.get(sha256)?.has(hostId) !== true)
      this.#reach.keptNothing(hostId);
    this.#arrived(order, sha256);
  }

  /** If another node has made the file from this copy, the copy is right, and the fault is that of the node. */
  #discard(file: string, copy: PackedFile): void {
    if (this.#holders.has(file)) return;
    this.#damaged.add(file);
    this.#options.packing.discard(copy).catch(() => undefined);
  }

  async #fetch(order: Order, from: HostId, blobs: readonly Blob[]): Promise<void> {
    const outcome = await this.#fetchFrom(order, from, blobs).catch((error: unknown): FetchOutcome => {
      if (order.signal.aborted) throw error;
      return 'unable';
    });
    const isWhole = blobs.every(({ sha256 }) => !order.left.has(sha256));
    this.#reach.judge({ to: order.hostId, from }, outcome === 'done' && !isWhole ? 'unable' : outcome);
  }

  async #fetchFrom(order: Order, from: HostId, blobs: readonly Blob[]): Promise<FetchOutcome> {
    const { hostId, host, signal, onProgress } = order;
    const files = await Promise.all(
      blobs.map(async (blob) => ({
        ...blob,
        copy: await this.#copyOf(blob),
        isKept: this.#coming.get(blob.sha256)?.has(hostId) === true,
      })),
    );
    const sizes = new Map(files.map(({ sha256, copy }) => [sha256, copy.sizeBytes]));
    return await host.fetch({
      from: { address: this.#options.neighbours.get(from)?.address ?? '', port: SHARE_PORT },
      files,
      signal,
      onProgress: (sha256, bytes) => onProgress(sha256, bytes, sizes.get(sha256) ?? bytes),
      onStored: (sha256, isKept) => {
        const size = sizes.get(sha256) ?? 0;
        onProgress(sha256, size, size);
        if (isKept) hostIdsOf(this.#holders, sha256).add(hostId);
        this.#arrived(order, sha256);
        this.#startNext();
      },
    });
  }

  #arrived({ hostId, left, done }: Order, file: string): void {
    left.delete(file);
    this.#shares.arrived(file, hostId);
    if (left.size === 0) done();
  }

  /** What nodes pass on. Its digest is computed once. */
  #copyOf({ sha256, sizeBytes, packed }: Blob): Promise<SharedCopy> {
    const make = async (): Promise<SharedCopy> =>
      packed === undefined
        ? { form: 'plain', sizeBytes, sha256 }
        : { form: packed.form, sizeBytes: packed.sizeBytes, sha256: await fileSha256(packed.path) };
    const copy = this.#copies.get(sha256) ?? make();
    this.#copies.set(sha256, copy);
    return copy;
  }
}

const copySize = ({ packed, sizeBytes }: Blob): number => packed?.sizeBytes ?? sizeBytes;

function hostIdsOf(map: Map<string, Set<HostId>>, file: string): Set<HostId> {
  const hostIds = map.get(file) ?? new Set();
  map.set(file, hostIds);
  return hostIds;
}
