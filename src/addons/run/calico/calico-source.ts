import {
  CALICO_MANIFEST_DIGESTS,
  calicoManifestUrl,
  type CalicoManifest,
} from '../../../catalogue/calico-manifests.ts';
import { pluginVersionIn } from '../../../catalogue/plugin-versions.ts';
import { AppError } from '../../../errors/app-error.ts';
import type { AddonSpec, CalicoVersions } from '../../../model/addon-spec.ts';
import { below, itemsOf, textOf, type ApiObject } from '../../../model/api-object.ts';
import { sha256 } from '../../../util/sha256.ts';
import { invalidAddon } from '../addon-error.ts';
import type { AddonInputs } from '../addon-inputs.ts';
import { jsonIn } from '../field-sets.ts';
import { parseObjects } from '../parse-objects.ts';
import { containersOf, imageOf } from '../pod-template.ts';
import { raiseCalico } from './raise-calico.ts';

export const calicoOf = (entry: AddonSpec): CalicoVersions | undefined =>
  entry.type === 'manifests' ? entry.calico : undefined;

const filesOf = ({ hasApiServer }: CalicoVersions): readonly CalicoManifest[] =>
  hasApiServer ? ['calico-typha.yaml', 'apiserver.yaml'] : ['calico-typha.yaml'];

/** For locks and bundles. Undefined if the own files have the wanted version, so that nothing is downloaded. */
export function calicoSourceName(calico: CalicoVersions): string | undefined {
  const { base, version } = calico;
  return base === version ? undefined : `${filesOf(calico).join(' and ')} of Calico ${base} and ${version}`;
}

export function calicoVersionIn(objects: readonly ApiObject[]): string | undefined {
  const found = pluginVersionIn(objects.flatMap(containersOf).map(imageOf));
  return found?.plugin === 'Calico' ? found.version : undefined;
}

/** Upstream's manifests of both versions in one file, which the lock pins. Throws `artifact-failed`. */
export async function downloadCalico(
  calico: CalicoVersions,
  download: (url: string, isKnown: boolean) => Promise<Buffer>,
): Promise<Buffer> {
  const checked = async (version: string, file: CalicoManifest): Promise<string> => {
    const url = calicoManifestUrl(version, file);
    const known = file === 'calico-typha.yaml' ? CALICO_MANIFEST_DIGESTS[version] : undefined;
    const bytes = await download(url, known !== undefined);
    const [text, digest] = [bytes.toString('utf8'), sha256(bytes)];
    if (known === undefined ? text.includes(`:v${version}`) : known === digest) return text;
    const why = known === undefined ? 'names no image of that version' : `has the sha256 ${digest}, and not ${known}`;
    throw new AppError('artifact-failed', `${url} ${why}`, { hint: 'check your mirror and your proxy' });
  };
  const texts = { base: [] as string[], next: [] as string[] };
  for (const file of filesOf(calico)) {
    texts.next.push(await checked(calico.version, file));
    texts.base.push(await checked(calico.base, file));
  }
  return Buffer.from(JSON.stringify(texts));
}

/** The objects of an entry in the version of Calico that it asks for, if any. Throws `addon-invalid`. */
export async function inCalicoVersion(
  own: readonly ApiObject[],
  { entry, remote }: AddonInputs,
): Promise<readonly ApiObject[]> {
  const calico = calicoOf(entry);
  if (calico === undefined) return own;
  const found = calicoVersionIn(own);
  if (found !== calico.base)
    throw invalidAddon(
      entry.name,
      `basedOn names Calico ${calico.base}, but its files have ${found ?? 'no image calico/node with a version'}`,
      { hint: 'to upgrade Calico, change only version. Keep basedOn and the tags in the files as they were' },
    );
  if (remote === undefined) return own;
  const texts = jsonIn((await remote.bytes()).toString('utf8'));
  const objectsOf = (side: 'base' | 'next'): readonly ApiObject[] =>
    itemsOf(below(texts, side)).flatMap((text) =>
      parseObjects(textOf(text), { addon: entry.name, file: "Calico's manifest" }),
    );
  return raiseCalico({ own, base: objectsOf('base'), next: objectsOf('next') });
}
