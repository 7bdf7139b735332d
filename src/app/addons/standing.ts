import type { AddonRecord } from '../../facts/addons/addon-records.ts';
import type { LiveAddons, ReleaseFact } from '../../facts/addons/live-addons.ts';
import type { ListedObject } from '../../facts/addons/object-listing.ts';
import { identityOf } from '../../model/api-object.ts';
import { managerOf } from '../../shell/addon-shell.ts';
import type { AddonInputs } from './addon-inputs.ts';
import { secretsFile } from './addon-inputs.ts';

/** How an entry of the file relates to the cluster, as far as that shows without rendering it. */
export interface Standing {
  readonly inputs: AddonInputs;
  readonly record: AddonRecord | undefined;
  readonly release: ReleaseFact | undefined;
  /** `current`: nothing to apply. `suspect`: somebody has touched its objects, and only a dry run shows whether they differ. */
  readonly state: 'current' | 'suspect' | 'install' | 'upgrade' | 'repair';
  readonly why: string;
}

export function standingOf(inputs: AddonInputs, record: AddonRecord | undefined, live: LiveAddons): Standing {
  const { name, type, namespace } = inputs.entry;
  const release = type === 'chart' ? live.releases.get(`${namespace}/${name}`) : undefined;
  const [state, why] = stateOf({ inputs, record, release }, live);
  return { inputs, record, release, state, why };
}

function stateOf({ inputs, record, release }: Omit<Standing, 'state' | 'why'>, live: LiveAddons): readonly [Standing['state'], string] {
  const { entry, digest } = inputs;
  if (entry.isBootstrapOnly && (record === undefined ? release !== undefined : record.digest !== '')) return ['current', 'other software owns it now'];
  if (record === undefined) return release === undefined ? ['install', 'it is new in the cluster file'] : ['upgrade', 'a release of this name exists already'];
  if (record.digest === '') return [record.objects.length === 0 ? 'install' : 'upgrade', 'its last change did not finish'];
  if (record.digest !== digest) return ['upgrade', 'its files or values have changed'];
  if (entry.type === 'chart') {
    if (release === undefined) return ['repair', 'somebody has uninstalled its release'];
    if (!release.isOwn) return ['repair', `somebody else has made revision ${release.revision} of its release`];
    if (release.status !== 'deployed') return ['repair', `its release is ${release.status}`];
    if (release.secretsDigest !== secretsFile(inputs).digest) return ['upgrade', 'a secret value has changed'];
  }
  const isTouched = record.objects.some((then) => hasChanged(entry.name, then, live.objects.get(identityOf(then.ref))));
  return isTouched ? ['suspect', 'somebody has changed its objects in the cluster'] : ['current', 'its settings in the cluster file have changed'];
}

/**
 * A manager loses a field if another client changes or removes it. So an object is unchanged while its manager owns the same fields. The exception is
 * `stringData` of Secrets, which the API server stores as `data`. Jobs may delete themselves.
 */
function hasChanged(addon: string, then: ListedObject, now: ListedObject | undefined): boolean {
  if (now === undefined) return then.ref.kind !== 'Job';
  const owned = ({ fields }: ListedObject): string => `${fields['helm'] ?? ''} ${fields[managerOf(addon)] ?? ''}`;
  return now.uid !== then.uid || owned(now) !== owned(then) || (owned(now).includes('"f:stringData"') && now.resourceVersion !== then.resourceVersion);
}
