import { recordedRefs, type AddonAbout, type AddonRecord } from '../facts/addon-records.ts';
import { releaseKey, type LiveAddons } from '../facts/live-addons.ts';
import type { ListedObject } from '../facts/object-listing.ts';
import { apiPathIn, isBuiltIn } from '../../model/api-kinds.ts';
import { CRD, identityOf, LASTING_NAMESPACES, objectWords } from '../../model/api-object.ts';
import type { ObjectRef } from '../../model/part-lists.ts';
import type { Doomed } from '../../planners/planning/addon-work.ts';
import { managerOf } from '../../shell/addon-shell.ts';
import type { AddonConsent } from '../../app/consents/addon-consents.ts';

/** Custom resources and their CRDs go while their controller runs. A claim goes only after the pods that use it. */
function rankOf(ref: ObjectRef): number {
  if (!isBuiltIn(ref)) return 0;
  if (ref.kind === CRD) return 1;
  if (/WebhookConfiguration$|^APIService$/.test(ref.kind)) return 2;
  return ['PersistentVolumeClaim', 'PersistentVolume', 'Namespace'].indexOf(ref.kind) + 4;
}

export const inOrderOfDeletion = (doomed: readonly Doomed[]): readonly Doomed[] =>
  doomed.toSorted((a, b) => rankOf(a.object) - rankOf(b.object));

export interface Leavers {
  /** In the order of their deletion. */
  readonly doomed: readonly Doomed[];
  readonly kept: readonly ObjectRef[];
}

export interface PlacedAddon extends Pick<AddonAbout, 'type' | 'namespace'> {
  readonly name: string;
}

/** The objects of an add-on that its record may lack: those of somebody else's revision, or of an unfinished step. */
export const inheritedBy = (addon: PlacedAddon, live: LiveAddons): readonly ObjectRef[] =>
  addon.type === 'chart' ? (live.inherited?.get(releaseKey(addon)) ?? []) : [];

/**
 * The objects of an add-on that exist and that no add-on wants any more. `isWanted` takes the result of `identityOf`.
 */
export function leaversOf(
  addon: PlacedAddon,
  record: AddonRecord | undefined,
  live: LiveAddons,
  isWanted: (identity: string) => boolean,
): Leavers {
  const isChart = addon.type === 'chart';
  const uids = new Set(record?.objects.map(({ uid }) => uid));
  const refs = [...(record === undefined ? [] : recordedRefs(record)), ...inheritedBy(addon, live)];
  const existing = [...new Set(refs.map(identityOf))]
    .filter((identity) => !isWanted(identity))
    .flatMap((identity) => live.objects.get(identity) ?? []);
  // An unfinished step has recorded no UIDs, but has left its marks. Helm deletes by name, so its marks always count.
  const isMarked = ({ ref, release, fields }: ListedObject): boolean =>
    isChart
      ? release === releaseKey(addon)
      : managerOf(addon.name) in fields && (record?.pending ?? []).some((each) => identityOf(each) === identityOf(ref));
  const goes = (object: ListedObject): boolean =>
    (isChart ? isMarked(object) : uids.has(object.uid) || isMarked(object)) &&
    !object.isKept &&
    !(object.ref.kind === 'Namespace' && LASTING_NAMESPACES.includes(object.ref.name));
  const doomed = existing.filter(goes).flatMap(({ ref, uid }) => {
    const path = apiPathIn(live.kinds, ref);
    return path === undefined ? [] : [{ object: ref, path, uid }];
  });
  return { doomed: inOrderOfDeletion(doomed), kept: existing.filter((object) => !goes(object)).map(({ ref }) => ref) };
}

const DESTRUCTIVE = [
  { code: 'delete-crds', kinds: [CRD], loss: 'with all their resources' },
  { code: 'delete-namespaces', kinds: ['Namespace'], loss: 'with everything in them' },
  { code: 'delete-claims', kinds: ['PersistentVolumeClaim', 'PersistentVolume'], loss: 'with their data' },
] as const;

const NAMED = 5;

/** `A, B and 3 more`. */
export function someWords(refs: readonly ObjectRef[]): string {
  return (
    refs.slice(0, NAMED).map(objectWords).join(', ') + (refs.length > NAMED ? ` and ${refs.length - NAMED} more` : '')
  );
}

/** Deletions that destroy more than the object itself. */
export function deletionConsents(addon: string, doomed: readonly Doomed[], live: LiveAddons): readonly AddonConsent[] {
  const lostKind = (ref: ObjectRef): string =>
    live.objects.get(identityOf(ref))?.deletesClaims === true ? 'PersistentVolumeClaim' : ref.kind;
  return DESTRUCTIVE.flatMap(({ code, kinds, loss }) => {
    const refs = doomed
      .filter(({ keepsPods }) => keepsPods !== true)
      .map(({ object }) => object)
      .filter((ref) => isBuiltIn(ref) && kinds.some((kind) => kind === lostKind(ref)));
    return refs.length === 0 ? [] : [{ code, addon, why: `these are deleted ${loss}: ${someWords(refs)}` }];
  });
}
