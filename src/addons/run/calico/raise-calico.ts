import { isDeepStrictEqual } from 'node:util';
import { pluginVersionIn } from '../../../catalogue/plugin-versions.ts';
import {
  below,
  CRD,
  identityOf,
  isMap,
  isWorkload,
  itemsOf,
  refOf,
  textOf,
  type ApiObject,
} from '../../../model/api-object.ts';
import { canonicalJson } from '../../../util/canonical-json.ts';
import {
  containersOf,
  imageOf,
  imageParts,
  podSpecOf,
  withContainers,
  withPodFields,
  type Container,
} from '../pod-template.ts';

type Objects = readonly ApiObject[];

/** A new version may need these, also if the files have left them out so far. */
const NEEDED_KINDS = [CRD, 'ClusterRole', 'ClusterRoleBinding', 'ServiceAccount'];

const sameIn = (objects: Objects, object: ApiObject): ApiObject | undefined =>
  objects.find((each) => identityOf(refOf(each)) === identityOf(refOf(object)));
const isOfTypha = ({ metadata }: ApiObject): boolean => metadata.name.includes('typha');

/** The cluster's own objects of Calico in another version. Pure. */
export function raiseCalico(sides: Sides<Objects>): Objects {
  const { own } = sides;
  const [base, next] = [inOwnRegistry(sides.base, own), inOwnRegistry(sides.next, own)];
  const raised = own.flatMap((object) => {
    const [before, after] = [sameIn(base, object), sameIn(next, object)];
    if (after === undefined) return before === undefined ? [object] : [];
    return [raiseObject(object, before, after)];
  });
  const added = next
    .filter((object) => sameIn(own, object) === undefined && (!isOfTypha(object) || own.some(isOfTypha)))
    .filter((object) => sameIn(base, object) === undefined || NEEDED_KINDS.includes(object.kind));
  const all = [...raised, ...added];
  return all.map((object) => (object.kind === 'ConfigMap' ? withUsedKeys(object, all, next) : object));
}

function raiseObject(own: ApiObject, base: ApiObject | undefined, next: ApiObject): ApiObject {
  if (own.kind === CRD) return next;
  if (own.kind === 'ClusterRole') return { ...own, rules: [...itemsOf(next['rules']), ...ownRules(own, [base, next])] };
  if (!isWorkload(own) || base === undefined) return mergeChanges({ own, base, next }) as ApiObject;
  const sides = { own: withNamesOf(withNamesOf(own, base), next), base: withNamesOf(base, next), next };
  return withMountedVolumes(mergeChanges(sides) as ApiObject, [own, next]);
}

/** Rights that only the own role has. */
function ownRules(own: ApiObject, upstream: readonly (ApiObject | undefined)[]): readonly unknown[] {
  const wordsOf = (rule: unknown, key: string): readonly string[] => itemsOf(below(rule, key)).map(textOf);
  const rightsTo = (rule: unknown, resource: string): readonly string[] =>
    wordsOf(rule, 'apiGroups').flatMap((group) =>
      wordsOf(rule, 'verbs').map((verb) => [group, resource, verb, ...wordsOf(rule, 'resourceNames')].join(' ')),
    );
  const rules = upstream.flatMap((role) => itemsOf(role?.['rules']));
  const known = new Set(rules.flatMap((rule) => wordsOf(rule, 'resources').flatMap((each) => rightsTo(rule, each))));
  return itemsOf(own['rules']).flatMap((rule) => {
    if (below(rule, 'resources') === undefined) return [rule];
    const isOwn = (resource: string): boolean => rightsTo(rule, resource).some((right) => !known.has(right));
    const resources = wordsOf(rule, 'resources').filter(isOwn);
    return resources.length === 0 ? [] : [{ ...(rule as object), resources }];
  });
}

/** Upstream has renamed `mount-bpffs`, and Kubespray has not. The command shows that it is the same container. */
function withNamesOf(workload: ApiObject, model: ApiObject): ApiObject {
  const isIn = (object: ApiObject, { name }: Container): boolean =>
    containersOf(object).some((each) => each['name'] === name);
  const unmatched = containersOf(model).filter((each) => !isIn(workload, each) && each['command'] !== undefined);
  return withContainers(workload, (container) => {
    const twin = unmatched.find(({ command }) => isDeepStrictEqual(command, container['command']));
    return twin === undefined || isIn(model, container) ? container : { ...container, name: twin['name'] };
  });
}

/** Nodes may reach only the registry of the own images. An image that is new is next to that of the agent. */
function inOwnRegistry(upstream: Objects, own: Objects): Objects {
  const images = own.flatMap(containersOf).map(imageOf);
  const repositories = images.map((image) => imageParts(image).repository);
  const agent = imageParts(images.find((image) => pluginVersionIn([image]) !== undefined) ?? '').repository;
  const moved = (container: Container): Container => {
    const { repository, tag } = imageParts(imageOf(container));
    const name = /(?:^|\/)calico\/([\w-]+)$/.exec(repository)?.[1];
    if (name === undefined) return container;
    const used = repositories.find((each) => each.endsWith(`calico/${name}`) || each.endsWith(`calico-${name}`));
    return { ...container, image: `${used ?? agent.replace(/node$/, name)}:${tag}` };
  };
  return upstream.map((object) => withContainers(object, moved));
}

const nameOf = (item: unknown): string => textOf(below(item, 'name'));
const volumesOf = (workload: ApiObject): readonly unknown[] => itemsOf(below(podSpecOf(workload), 'volumes'));

/** A new mount may need a volume that the files have left out, and an own mount one that upstream has dropped. */
function withMountedVolumes(workload: ApiObject, sources: Objects): ApiObject {
  const present = volumesOf(workload);
  const mounted = new Set(containersOf(workload).flatMap(({ volumeMounts }) => itemsOf(volumeMounts).map(nameOf)));
  const missing = [...mounted]
    .filter((name) => !present.some((volume) => nameOf(volume) === name))
    .flatMap((name) => sources.flatMap(volumesOf).find((volume) => nameOf(volume) === name) ?? []);
  return missing.length === 0 ? workload : withPodFields(workload, { volumes: [...present, ...missing] });
}

/** The API server accepts a variable whose entry is missing, but its pod never starts. */
function withUsedKeys(configMap: ApiObject, all: Objects, next: Objects): ApiObject {
  const missing = all
    .flatMap(containersOf)
    .flatMap(({ env }) => itemsOf(env).map((variable) => below(variable, 'valueFrom', 'configMapKeyRef')))
    .filter((source) => nameOf(source) === configMap.metadata.name && below(source, 'optional') !== true)
    .map((source) => textOf(below(source, 'key')))
    .filter((key) => below(configMap, 'data', key) === undefined)
    .map((key) => [key, below(sameIn(next, configMap), 'data', key)] as const);
  if (missing.length === 0) return configMap;
  return { ...configMap, data: { ...(configMap['data'] as object), ...Object.fromEntries(missing) } };
}

/** One thing in the cluster's own files, and in upstream's manifest of their version and of the wanted one. */
export interface Sides<T = unknown> {
  readonly own: T;
  readonly base: T;
  readonly next: T;
}

/** Variables and the entries of ConfigMaps are settings, also where they equal upstream's old default. */
const SETTINGS = ['env', 'data'];

/**
 * Applies upstream's changes between two versions to the own value. Undefined stands for an absent value.
 * If both have changed a plain value, the own one wins. Whatever the files have left out stays out.
 */
function mergeChanges(sides: Sides, key = ''): unknown {
  const { own, base, next } = sides;
  if (isDeepStrictEqual(base, next)) return own;
  if (own === undefined) return base === undefined ? next : undefined;
  if (Array.isArray(own)) return mergeLists({ own, base: itemsOf(base), next: itemsOf(next) }, key);
  // A map that upstream has dropped goes as a whole: the rest of a container or a probe would not be valid.
  if (isMap(own)) return isMap(next) ? mergeMaps({ own, base: isMap(base) ? base : {}, next }, key) : next;
  return own === base || key === 'image' ? next : own;
}

function mergeItem(sides: Sides, key: string, above: string): unknown {
  const { own, base, next } = sides;
  if (own === undefined || !SETTINGS.includes(above)) return mergeChanges(sides, key);
  return next === undefined && isDeepStrictEqual(own, base) ? undefined : own;
}

function mergeMaps({ own, base, next }: Sides<object>, above: string): object {
  const entries = Object.keys({ ...own, ...next }).map((key) => {
    const sides = { own: below(own, key), base: below(base, key), next: below(next, key) };
    return [key, mergeItem(sides, key, above)] as const;
  });
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

/** A flag is the same with one dash and with two. */
function idOf(item: unknown): string {
  if (typeof item === 'string') return item.replace(/^-+/, '-');
  return textOf(below(item, 'mountPath') ?? below(item, 'name')) || canonicalJson(item);
}

/** Keeps the own order, because variables may use earlier ones. A new item follows its predecessor in upstream. */
function mergeLists({ own, base, next }: Sides<readonly unknown[]>, key: string): readonly unknown[] | undefined {
  const same = (list: readonly unknown[], item: unknown): unknown => list.find((each) => idOf(each) === idOf(item));
  const merged: unknown[] = own
    .map((item) => mergeItem({ own: item, base: same(base, item), next: same(next, item) }, '', key))
    .filter((item) => item !== undefined);
  let place = 0;
  for (const item of next) {
    const index = merged.findIndex((each) => idOf(each) === idOf(item));
    if (index >= 0) place = Math.max(place, index + 1);
    else if (same(base, item) === undefined) merged.splice(place++, 0, item);
  }
  return merged.length === 0 ? undefined : merged;
}
