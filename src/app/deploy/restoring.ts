import type { Snapshot } from '../../facts/snapshot.ts';
import type { SlotId } from '../../plan/plan.ts';
import type { Restoration } from '../../planners/planning/restoration.ts';

/** What the plan for a cluster file is made from. */
export interface JudgedRestoration {
  readonly snapshot: Snapshot;
  /** Undefined if no backup is restored. */
  readonly restoration: Restoration | undefined;
}

/** What the plan for a cluster file needs to restore a backup. */
export interface Restoring {
  readonly restoration: Restoration | undefined;
  /** Keys of the backup, by their slots. */
  readonly secrets: ReadonlyMap<SlotId, Uint8Array>;
  /** Throws if the backup must not be restored on these machines. Called after each look at them. */
  readonly judge: (snapshot: Snapshot) => Promise<JudgedRestoration>;
}

export const NO_RESTORE: Restoring = {
  restoration: undefined,
  secrets: new Map(),
  judge: async (snapshot) => ({ snapshot, restoration: undefined }),
};
