import type { AddonRecord } from '../facts/addon-records.ts';
import type { LiveAddons, ReleaseFact } from '../facts/live-addons.ts';
import type { ListedObject } from '../facts/object-listing.ts';
import { identityOf } from '../../model/api-object.ts';
import { EDITORS, managerOf, withoutFieldNames } from '../../shell/addon-shell.ts';
import { canonicalJson } from '../../util/canonical-json.ts';
import { sha256 } from '../../util/sha256.ts';
import { secretsFile, type AddonInputs } from './addon-inputs.ts';
import { isEmpty, parseFieldSet, podPart } from './field-sets.ts';
import type { Rendering } from './rendering.ts';

/** How an entry of the file relates to the cluster, as far as that shows without rendering it. */
export interface AddonStatus {
  readonly inputs: AddonInputs;
  readonly record: AddonRecord | undefined;
  readonly release: ReleaseFact | undefined;
  /**
   * `current`: nothing to apply. `suspect`: somebody has touched its objects,
   * and only a dry run shows whether they differ.
   */
  readonly state: 'current' | 'suspect' | 'install' | 'upgrade' | 'repair';
  readonly why: string;
  /** Of a suspect add-on: a digest of its files and of the versions of the touched objects. */
  readonly suspicion?: string;
  /** The same for a chart that was rendered for new API versions. */
  readonly apiSuspicion?: string;
  /** Of a suspect add-on: the objects whose differences count, by `identityOf`. */
  readonly doubted?: readonly string[];
}

export const ONLY_SETTINGS = 'its settings in the cluster file have changed';

export function addonStatusOf(inputs: AddonInputs, record: AddonRecord | undefined, live: LiveAddons): AddonStatus {
  const { name, type, namespace } = inputs.entry;
  const release = type === 'chart' ? live.releases.get(`${namespace}/${name}`) : undefined;
  const [state, why] = stateOf({ inputs, record, release }, live);
  if (state !== 'suspect' || record === undefined) return { inputs, record, release, state, why };
  const doubted = touchedOf(name, record, live);
  const versions = doubted
    .map((identity) => live.objects.get(identity))
    .map((now) => [now?.uid ?? '', now?.resourceVersion ?? '']);
  return {
    inputs,
    record,
    release,
    state,
    why,
    doubted,
    suspicion: sha256(canonicalJson([inputs.digest, release?.revision ?? 0, versions])),
  };
}

/** The recorded objects that somebody has touched, by `identityOf`. */
function touchedOf(addon: string, { objects }: AddonRecord, live: LiveAddons): readonly string[] {
  return objects.flatMap((then) => {
    const now = live.objects.get(identityOf(then.ref));
    return hasChanged(addon, then, now) ? [identityOf(then.ref)] : [];
  });
}

const hasOtherSecrets = (inputs: AddonInputs, digest: string | undefined): boolean =>
  inputs.lacksSecrets !== true && digest !== secretsFile(inputs).digest;

function stateOf(
  { inputs, record, release }: Omit<AddonStatus, 'state' | 'why'>,
  live: LiveAddons,
): readonly [AddonStatus['state'], string] {
  const { entry, digest } = inputs;
  if (entry.isBootstrapOnly && (record === undefined ? release !== undefined : record.digest !== ''))
    return ['current', 'other software owns it now'];
  if (record === undefined)
    return release === undefined
      ? ['install', 'it is new in the cluster file']
      : ['upgrade', 'a release of this name exists already'];
  if (record.digest === '')
    return [record.objects.length === 0 ? 'install' : 'upgrade', 'its last change did not finish'];
  if (![digest, inputs.earlierDigest].includes(record.digest)) return ['upgrade', 'its files or values have changed'];
  if (entry.type === 'chart') {
    if (release === undefined) return ['repair', 'somebody has uninstalled its release'];
    if (!release.isOwn) return ['repair', `somebody else has made revision ${release.revision} of its release`];
    if (release.status !== 'deployed') return ['repair', `its release is ${release.status}`];
    if (hasOtherSecrets(inputs, release.secretsDigest)) return ['upgrade', 'a secret value has changed'];
  }
  const isTouched = touchedOf(entry.name, record, live).length > 0;
  return isTouched ? ['suspect', 'somebody has changed its objects in the cluster'] : ['current', ONLY_SETTINGS];
}

/**
 * A manager loses a field if another client changes or removes it. So an object is unchanged while its manager owns the
 * same fields. The exception is `stringData` of Secrets, which the API server stores as `data`.
 * Jobs may delete themselves.
 */
function hasChanged(addon: string, then: ListedObject, now: ListedObject | undefined): boolean {
  if (now === undefined) return then.ref.kind !== 'Job';
  const owned = ({ fields }: ListedObject): string => `${fields['helm'] ?? ''} ${fields[managerOf(addon)] ?? ''}`;
  const ownsSame = owned(then) === owned(now) || owned(then) === withoutFieldNames(owned(now));
  const hasAdditions = EDITORS.some(
    (editor) => !isEmpty(podPart(parseFieldSet(now.fields[editor]))) && now.fields[editor] !== then.fields[editor],
  );
  return (
    now.uid !== then.uid ||
    hasAdditions ||
    !ownsSame ||
    (owned(now).includes('"f:stringData"') && now.resourceVersion !== then.resourceVersion)
  );
}

/** An add-on that may need a change, with its objects. */
export interface Rendered extends AddonStatus {
  readonly rendering: Rendering;
}
