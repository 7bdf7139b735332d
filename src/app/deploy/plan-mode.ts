import type { Attempt } from '../../rules/damage/choose-remedy.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { NO_RESTORE, type Restoring } from './restoring.ts';

/**
 * The only nodes that have changed since the last `apply`, if the command knows them.
 * Other workers are then not inspected, if possible.
 */
export type Changed = ReadonlySet<string> | undefined;

/** The task of a plan. `repaired`: the damage that earlier plans of the command have tried to repair. */
export type PlanMode =
  /** Repairs the cluster, and makes it match its file. */
  | { readonly kind: 'apply'; readonly changed: Changed; readonly repaired: readonly Attempt[] }
  /** Continues an upgrade over several minor versions. Consents for earlier versions do not count. */
  | { readonly kind: 'next-version'; readonly repaired: readonly Attempt[] }
  /** Applies an edit of the file that a `node` command has made. It repairs nothing. */
  | { readonly kind: 'edit'; readonly changed: Changed }
  /** Takes these add-ons over, without `--allow`. It repairs nothing. */
  | { readonly kind: 'hand-over'; readonly addons: readonly string[] }
  /** Makes a backup the contents of the cluster. */
  | { readonly kind: 'restore'; readonly restoring: Restoring };

/** The mode of the first plan of `apply`, or of a `node` command. */
export function firstMode({ edited }: LoadedCluster, changed?: Changed): PlanMode {
  return edited === undefined ? { kind: 'apply', changed, repaired: [] } : { kind: 'edit', changed };
}

export const changedIn = (mode: PlanMode): Changed => ('changed' in mode ? mode.changed : undefined);
export const repairedIn = (mode: PlanMode): readonly Attempt[] => ('repaired' in mode ? mode.repaired : []);
export const restoringIn = (mode: PlanMode): Restoring => (mode.kind === 'restore' ? mode.restoring : NO_RESTORE);
