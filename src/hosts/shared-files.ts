import type { PackedForm } from './packed-file.ts';

/**
 * A host has started to share files. `mute`: it can download, but other nodes cannot download from it.
 * `unable`: neither.
 */
export type ShareState = 'open' | 'mute' | 'unable';

export interface ShareRequest {
  /** The host shares files until this run releases the host's lock, or no longer renews it. */
  readonly runId: string;
  /** Address of the host, as the other nodes reach it. */
  readonly address: string;
  readonly port: number;
  /** Addresses of the nodes that may download. */
  readonly allowed: readonly string[];
}

/** The copy of a file that nodes pass on: compressed, or the file itself. */
export interface SharedCopy {
  readonly form: PackedForm | 'plain';
  readonly sizeBytes: number;
  readonly sha256: string;
}

export interface SharedFile {
  readonly sha256: string;
  readonly sizeBytes: number;
  readonly copy: SharedCopy;
  /** Whether the host keeps the copy for other nodes. */
  readonly isKept: boolean;
  /** See `Blob`. */
  readonly isTemporary?: boolean;
}

export interface FetchRequest {
  readonly from: { readonly address: string; readonly port: number };
  readonly files: readonly SharedFile[];
  readonly signal: AbortSignal;
  /** Called with the bytes of a file that have arrived. */
  readonly onProgress?: (sha256: string, bytes: number) => void;
  readonly onStored: (sha256: string, isKept: boolean) => void;
}

/**
 * How a download from another node ended. `silent`: no connection or no answer. `broken`: it stopped in the middle of a
 * file. `wrong`: it sent other bytes. `unable`: the reason is the host that downloads.
 * Files before the failed one are stored.
 */
export type FetchOutcome = 'done' | 'silent' | 'broken' | 'wrong' | 'unable';
