import { recordedRefs } from '../../facts/addons/addon-records.ts';
import type { ApiKind } from '../../model/api-kinds.ts';
import { isBuiltIn, kindName } from '../../model/api-kinds.ts';
import { identityOf, objectWords, refOf } from '../../model/api-object.ts';
import type { ObjectRef } from '../../model/part-lists.ts';
import { objectsOf } from './judge-apply.ts';
import type { Rendering } from './rendering.ts';
import type { Standing } from './standing.ts';

export interface Owner {
  readonly name: string;
  readonly objects: readonly ObjectRef[];
}

/** The objects that an entry has after the run. */
export function ownerOf({ inputs: { entry }, record }: Standing, rendering: Rendering | undefined): Owner {
  // After a handover, the list is out of date, and other entries may take objects over.
  const recorded = record === undefined || entry.isBootstrapOnly ? [] : recordedRefs(record);
  return { name: entry.name, objects: rendering === undefined ? recorded : objectsOf(rendering).map(refOf) };
}

/** Two owners would undo each other's changes, and one could delete the object of the other. */
export function sharedObjects(owners: readonly Owner[]): readonly string[] {
  const first = new Map<string, string>();
  return owners.flatMap(({ name, objects }) =>
    objects.flatMap((ref) => {
      const other = first.get(identityOf(ref));
      first.set(identityOf(ref), other ?? name);
      if (other === undefined) return [];
      return [other === name ? `${name} has ${objectWords(ref)} twice` : `${objectWords(ref)} belongs to both ${other} and ${name}. Leave it out of one of them`];
    }),
  );
}

/** Objects of Kubernetes' own groups in a version that this release does not serve. */
export function unservedObjects(name: string, rendering: Rendering, { kubernetes, kinds }: { readonly kubernetes: string; readonly kinds: readonly ApiKind[] }): readonly string[] {
  const served = new Set(kinds.map(kindName));
  return [...objectsOf(rendering), ...rendering.hooks]
    .filter((object) => isBuiltIn(object) && !served.has(kindName(object)))
    .map((object) => `${name}: ${objectWords(refOf(object))} has the apiVersion ${object.apiVersion}, which Kubernetes ${kubernetes} does not serve`);
}

/** Changes of an entry that would leave its old objects behind. */
export function movedEntry({ inputs: { entry }, record }: Standing): readonly string[] {
  const { name, type, namespace, isNetwork } = entry;
  if (record === undefined || record.about.isBootstrapOnly) return [];
  const { about } = record;
  if (about.isNetwork && !isNetwork) return [`${name} is the network plugin, and a running cluster keeps its plugin`];
  const isSame = about.type === type && (type === 'manifests' || about.namespace === namespace);
  return isSame
    ? []
    : [
        `${name} is installed as ${about.type === 'chart' ? `a chart in the namespace ${about.namespace}` : 'manifests'}. Remove the entry in one run, and add the new one in the next`,
      ];
}

/** Helm deletes an object that leaves its chart, also if another add-on has taken it meanwhile. */
export function objectsLeavingCharts(
  records: readonly (readonly [string, Standing['record']])[],
  owners: readonly Owner[],
  isOfRelease: (identity: string, release: string) => boolean,
): readonly string[] {
  const ownerBy = new Map(owners.flatMap(({ name, objects }) => objects.map((ref) => [identityOf(ref), name] as const)));
  return records.flatMap(([name, record]) =>
    (record?.about.type === 'chart' && !record.about.isBootstrapOnly ? record.objects : []).flatMap(({ ref }) => {
      const next = ownerBy.get(identityOf(ref)) ?? name;
      return next === name || !isOfRelease(identityOf(ref), name)
        ? []
        : [`${objectWords(ref)} moves from the chart ${name} to ${next}, and Helm would delete it. Give it the annotation helm.sh/resource-policy: keep first`];
    }),
  );
}
