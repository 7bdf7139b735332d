import { gunzipSync } from 'node:zlib';
import type { ApiRead } from '../../facts/api/api-reads.ts';
import { below, isJobOrPod, itemsOf, textOf } from '../../model/api-object.ts';
import type { ObjectRef } from '../../model/part-lists.ts';
import { listedObjects } from '../../facts/observe/listed-objects.ts';
import { whyUnanswered } from '../../facts/section-script.ts';
import { parseListing, type ListedObject } from './object-listing.ts';

/** Each chart and set of manifests has one ConfigMap in kube-system. This label has the add-on's name. */
export const ADDON_LABEL = 'kubewright.dev/addon';
export const addonRecordName = (addon: string): string => `kubewright-addon-${addon}`;

/** What later runs must know about an add-on, also after it has left the cluster file. */
export interface AddonAbout {
  readonly type: 'chart' | 'manifests';
  readonly namespace: string;
  /** Of the chart. Empty for manifests. */
  readonly version: string;
  readonly needs: readonly string[];
  readonly isNetwork: boolean;
  readonly isBootstrapOnly: boolean;
  /** It was installed from a bundle. */
  readonly isBundled: boolean;
  /** The images in its pod templates. */
  readonly images: readonly string[];
  /** The images that kubewright has brought to the nodes for it. */
  readonly pinned: readonly string[];
  /** Fields that depend on secret values, or `*`. Plans also hide their old contents. */
  readonly hidden: readonly string[];
  readonly deleteHooks: readonly string[];
  /** The Jobs and pods among these hooks. Absent if there are none. */
  readonly deleteJobs?: readonly ObjectRef[];
  /**
   * Objects of a chart that `helm uninstall` leaves, by `identityOf`.
   * It reads only its own record for that, not the annotations in the cluster.
   */
  readonly outlasting: readonly string[];
  /** The kinds that the chart was rendered for, as `kindLines`. Absent if it never asks, and in records of 0.2.0. */
  readonly apis?: readonly string[];
}

export interface AddonRecord {
  readonly about: AddonAbout;
  /** Digest of the files and values that were applied. Empty while a change is unfinished. */
  readonly digest: string;
  /** The objects as they were after the last finished change. */
  readonly objects: readonly ListedObject[];
  /** Objects that unfinished changes may have made. */
  readonly pending: readonly ObjectRef[];
  /** A closer look has shown that the objects or the file no longer match the record. */
  readonly isStale?: true;
}

export type AddonRecords = Readonly<Record<string, AddonRecord>>;

const SECTION = 'addon-records';
const LARGEST_BYTES = 32 * 1024 * 1024;

export const addonRecordsSection: ApiRead = {
  name: SECTION,
  form: 'list',
  paths: [`/api/v1/namespaces/kube-system/configmaps?labelSelector=${encodeURIComponent(ADDON_LABEL)}`],
};

/**
 * Throws if the API server did not answer. A damaged record counts as none, so the user must allow kubewright to take
 * the add-on over again.
 */
export function parseAddonRecords(sections: ReadonlyMap<string, string>): { readonly addonRecords?: AddonRecords } {
  const why = sections.has(SECTION) ? whyUnanswered(sections, [SECTION]) : undefined;
  if (why !== undefined) throw new Error(why);
  return addonRecordsIn(listedObjects<object>(sections.get(SECTION) ?? ''));
}

/** The records among these ConfigMaps. */
export function addonRecordsIn(maps: readonly object[]): { readonly addonRecords?: AddonRecords } {
  const records = maps.flatMap((map) => {
    const name = textOf(below(map, 'metadata', 'labels', ADDON_LABEL));
    const record =
      /^[a-z0-9-]+$/.test(name) && below(map, 'metadata', 'name') === addonRecordName(name) ? recordOf(map) : undefined;
    return record === undefined ? [] : [[name, record] as const];
  });
  return records.length === 0 ? {} : { addonRecords: Object.fromEntries(records) };
}

function recordOf(map: object): AddonRecord | undefined {
  const entry = (key: string): string => textOf(below(map, 'data', key));
  const packed = textOf(below(map, 'binaryData', 'objects'));
  try {
    const about = aboutOf(JSON.parse(entry('about')));
    const objects =
      packed === ''
        ? ''
        : gunzipSync(Buffer.from(packed, 'base64'), { maxOutputLength: LARGEST_BYTES }).toString('utf8');
    return (
      about && {
        about,
        digest: entry('digest'),
        objects: parseListing(objects),
        pending: parseListing(entry('pending')).map(({ ref }) => ref),
      }
    );
  } catch {
    // It is no JSON, or no gzip.
    return undefined;
  }
}

function aboutOf(json: unknown): AddonAbout | undefined {
  const [type, namespace] = [below(json, 'type'), textOf(below(json, 'namespace'))];
  if ((type !== 'chart' && type !== 'manifests') || !/^[a-z0-9][a-z0-9-]*$/.test(namespace)) return undefined;
  const is = (key: string): boolean => below(json, key) === true;
  const texts = (key: string): readonly string[] => itemsOf(below(json, key)).map(textOf);
  const deleteJobs = itemsOf(below(json, 'deleteJobs')).flatMap(jobOf);
  return {
    type,
    namespace,
    version: textOf(below(json, 'version')),
    needs: texts('needs'),
    isNetwork: is('isNetwork'),
    isBootstrapOnly: is('isBootstrapOnly'),
    isBundled: is('isBundled'),
    images: texts('images'),
    pinned: texts('pinned'),
    hidden: texts('hidden'),
    deleteHooks: texts('deleteHooks'),
    ...(deleteJobs.length > 0 && { deleteJobs }),
    outlasting: texts('outlasting'),
    ...(texts('apis').length > 0 && { apis: texts('apis') }),
  };
}

function jobOf(json: unknown): readonly ObjectRef[] {
  const field = (key: string): string => textOf(below(json, key));
  const ref = {
    apiVersion: field('apiVersion'),
    kind: field('kind'),
    namespace: field('namespace'),
    name: field('name'),
  };
  return isJobOrPod(ref) && ref.name !== '' && ref.namespace !== '' ? [ref] : [];
}

/** Every object that may belong to the add-on. */
export const recordedRefs = ({ objects, pending }: AddonRecord): readonly ObjectRef[] => [
  ...objects.map(({ ref }) => ref),
  ...pending,
];

/** The record of an add-on. Its name may be any word, also `constructor`. */
export const recordIn = (records: AddonRecords | undefined, name: string): AddonRecord | undefined =>
  records !== undefined && Object.hasOwn(records, name) ? records[name] : undefined;
