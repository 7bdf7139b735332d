import type { FileFact } from '../facts/host-facts.ts';
import type { LedgerClaim, LedgerSubject } from '../facts/ledger/ledger-facts.ts';

/** A line of the ledger, as scripts write it. */
export interface LedgerLine {
  readonly path: string;
  readonly what: LedgerSubject;
  readonly sha256: string;
  readonly existed: boolean;
  readonly backup: string;
  readonly was: string;
}

export type RegularFile = Extract<FileFact, { type: 'file' }>;

/** A machine's ledger on its disk, with its copies by digest. */
export interface SimLedger {
  readonly lines: readonly LedgerLine[];
  readonly claim?: LedgerClaim;
  readonly copies: Readonly<Record<string, RegularFile>>;
  /** Copies that a reset could not restore. */
  readonly kept: Readonly<Record<string, RegularFile>>;
  /** Folders with keys or etcd data from restores and recoveries. */
  readonly secretCopies?: readonly string[];
}

export const NO_LINES: SimLedger = { lines: [], copies: {}, kept: {} };
