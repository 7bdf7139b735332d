import type { LockedAddonJson } from '../../contract/artifact-lock.ts';
import type { AddonAbout } from '../facts/addon-records.ts';
import { identityOf, refOf, type ApiObject } from '../../model/api-object.ts';
import { fullImageName } from '../../model/image-name.ts';
import type { AddonSupply } from './addon-supply.ts';
import { sortedNames, usedImages } from './images-of.ts';
import { hookWords } from './judge-apply.ts';
import { hookJobs } from './lingering-hooks.ts';
import type { Rendering } from './rendering.ts';
import type { AddonStatus } from './addon-status.ts';

/** An entry of the file with everything that is known about it before the dry run. */
export interface Prepared extends AddonStatus {
  /** Undefined if it stays as it is. */
  readonly rendering: Rendering | undefined;
  readonly about: AddonAbout;
  readonly pin: LockedAddonJson | undefined;
}

/** A long list of hidden fields would fill the record. */
const MOST_HIDDEN = 500;

export function prepare(
  addonStatus: AddonStatus,
  rendering: Rendering | undefined,
  { supply, isBundled }: { readonly supply: AddonSupply; readonly isBundled: boolean },
): Prepared {
  const { inputs, record } = addonStatus;
  const { type, namespace, needs, isNetwork, isBootstrapOnly } = inputs.entry;
  const ofObjects =
    rendering === undefined ? (record?.about ?? NO_OBJECTS) : aboutObjects(rendering, addonStatus, isBundled);
  const pin = supply.pinOf(inputs.entry, inputs.remote, [
    ...ofObjects.images,
    ...inputs.entry.images.map(fullImageName),
  ]);
  const pinned = sortedNames((pin?.images ?? []).map(({ name }) => name));
  return {
    ...addonStatus,
    rendering,
    pin,
    about: { ...ofObjects, type, namespace, needs, isNetwork, isBootstrapOnly, pinned },
  };
}

type AboutObjects = Pick<
  AddonAbout,
  'version' | 'isBundled' | 'images' | 'hidden' | 'deleteHooks' | 'deleteJobs' | 'outlasting' | 'apis'
>;

const NO_OBJECTS: AboutObjects = {
  version: '',
  isBundled: false,
  images: [],
  hidden: [],
  deleteHooks: [],
  outlasting: [],
};

const isMarkedToStay = ({ metadata }: ApiObject): boolean =>
  metadata.annotations?.['helm.sh/resource-policy'] === 'keep';

/**
 * Fields stay hidden for good: an unfinished change may leave old secrets in fields that the new files no longer use.
 */
function aboutObjects(rendering: Rendering, { inputs, record }: AddonStatus, isBundled: boolean): AboutObjects {
  const hidden = sortedNames([...rendering.hidden, ...(record?.about.hidden ?? [])]);
  const deleteJobs = hookJobs(rendering, /-delete$/, inputs.entry.namespace).map(refOf);
  return {
    version: rendering.version,
    isBundled,
    images: sortedNames(usedImages(rendering).map(({ name }) => name)),
    hidden: hidden.length > MOST_HIDDEN ? ['*'] : hidden,
    deleteHooks: hookWords(rendering, /-delete$/),
    ...(deleteJobs.length > 0 && { deleteJobs }),
    ...(rendering.apis !== undefined && { apis: rendering.apis }),
    outlasting:
      rendering.archive === undefined
        ? []
        : [...rendering.first, ...rendering.others.filter(isMarkedToStay)].map((object) => identityOf(refOf(object))),
  };
}

export interface Offline {
  /** Images that every node gets anyway. */
  readonly ownImages: readonly string[];
  /** Registries that the nodes reach, because the cluster file has settings for them. */
  readonly registries: readonly string[];
}

const isReached = (image: string, registries: readonly string[]): boolean =>
  registries.some((registry) => image.startsWith(`${registry}/`));

/** Containers that ask a registry although the node has their image. */
export function alwaysPulled(addon: string, rendering: Rendering, registries: readonly string[]): readonly string[] {
  const names = usedImages(rendering).flatMap(({ name, isAlwaysPulled }) =>
    isAlwaysPulled && !isReached(name, registries) ? [name] : [],
  );
  return sortedNames(names).map(
    (name) =>
      `${addon}: ${name} has imagePullPolicy: Always, which needs a registry. Set IfNotPresent, or name its registry in spec.registries`,
  );
}

/** Images that nodes without a registry could not start. */
export function offlineProblems(
  { inputs: { entry }, rendering, about }: Prepared,
  { ownImages, registries }: Offline,
): readonly string[] {
  if (rendering === undefined) return [];
  const lacking = sortedNames([...about.images, ...entry.images.map(fullImageName)]).filter(
    (name) => !isReached(name, registries) && ![...about.pinned, ...ownImages].includes(name),
  );
  return [
    ...alwaysPulled(entry.name, rendering, registries),
    ...lacking.map(
      (name) => `${entry.name}: the bundle lacks the image ${name}. Make the bundle for this cluster file`,
    ),
  ];
}
