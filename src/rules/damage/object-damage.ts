import { downAmong, otherWorkersOf } from '../../facts/decisions/node-owners.ts';
import { plainLine } from '../../facts/diagnosis/plain-line.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { objectName, type ObjectRef } from '../../model/part-lists.ts';
import { seenClusterOf, type DamageInput, type SeenCluster } from './damage.ts';
import { fieldDifferences, valueAt } from './field-differences.ts';
import type { FieldDifference, ObjectDamage, WantedEntry, WantedObject } from './wanted.ts';
import { hasCredential } from '../../model/corefile.ts';

const SHOWN_FIELDS = 3;

/** `null` if it is missing, undefined if it was not read. */
function liveObject({ objects, kubeadmObjects }: SeenCluster, ref: Pick<ObjectRef, 'kind' | 'name'>): unknown {
  const name = objectName(ref);
  return kubeadmObjects?.[name] === undefined ? objects?.[name] : kubeadmObjects[name];
}

function liveWorkload(cluster: SeenCluster, workload = ''): unknown {
  const [, kind = '', name = ''] = workload.split('/');
  return liveObject(cluster, { kind, name });
}

/** Whether pods of an earlier revision are left, and some pod works. */
export function isHalfRolledOut(workload: string, input: DamageInput): boolean {
  const cluster = seenClusterOf(input);
  const count = (key: string): number =>
    Number(cluster && valueAt(liveWorkload(cluster, workload), 'status', key)) || 0;
  const old =
    count('replicas') - count('updatedReplicas') + count('currentNumberScheduled') - count('updatedNumberScheduled');
  return old > 0 && (cluster?.workloads?.[workload]?.ready ?? 0) > 0;
}

export const objectWords = ({ kind, name, namespace }: ObjectRef): string =>
  `${kind} ${namespace === undefined ? '' : `${namespace}/`}${name}`;

/** Whether an add-on lacks a ready pod, except on nodes that are known to be down, or its API does not answer. */
export function isFailing(workload: string | undefined, input: DamageInput): boolean {
  const cluster = seenClusterOf(input);
  const fact = cluster?.workloads?.[workload ?? ''];
  if (cluster === undefined || fact === undefined) return false;
  const apis = input.objects.filter((wanted) => wanted.workload === workload && wanted.ref.kind === 'APIService');
  const isUnserved = ({ ref }: WantedObject): boolean =>
    valueAt(liveObject(cluster, ref), 'status', 'conditions', '0', 'status') === 'False';
  const places = workload?.includes('/DaemonSet/') === true ? Object.keys(cluster.nodes) : fact.podNodes;
  const ofOthers = new Set(downAmong(otherWorkersOf(cluster, input.expected)));
  const excused = places.filter((node) => ofOthers.has(node) || isKnownDown(node, cluster, input)).length;
  return fact.ready < Math.max(1, fact.desired - excused) || apis.some(isUnserved);
}

/** Nodes whose own fault explains that pods fail there. `all`: a fault of the whole cluster does. */
export type IllNodes = readonly string[] | 'all';

/** An ill node explains only its own pod of a DaemonSet. The pods of a Deployment may all depend on it. */
export function failsByItself(workload: string | undefined, input: DamageInput, ill: IllNodes): boolean {
  if (ill === 'all' || !isFailing(workload, input)) return false;
  const cluster = seenClusterOf(input);
  const { ready = 0, desired = 0 } = cluster?.workloads?.[workload ?? ''] ?? {};
  const excused = ill.length + (cluster === undefined ? 0 : downAmong(otherWorkersOf(cluster, input.expected)).length);
  return ill.length === 0 || (workload?.includes('/DaemonSet/') === true && ready < desired - excused);
}

/** No wait and no repair of the add-on brings back a pod on such a node. */
function isKnownDown(name: string, { nodes }: SeenCluster, { expected, snapshot }: DamageInput): boolean {
  if (nodes[name]?.isReady !== false) return false;
  const isHeld = expected.nodes.some((node) => node.name === name && node.isHeld);
  return isHeld || hostOfNode(snapshot, name).state === 'unreachable';
}

/**
 * Objects that are missing, and those with an edit that breaks something.
 */
export function objectDamages(input: DamageInput, ill: IllNodes): readonly ObjectDamage[] {
  const cluster = seenClusterOf(input);
  if (cluster?.kubeadmObjects === undefined) return [];
  const isBroken = ({ workload }: { readonly workload?: string }): boolean => failsByItself(workload, input, ill);
  const ofObjects = input.objects.flatMap((wanted): readonly ObjectDamage[] => {
    const { ref, document } = wanted;
    const live = liveObject(cluster, ref);
    if (live === null && wanted.isPartial !== true)
      return [{ ...wanted, fields: [], evidence: [`${objectWords(ref)} is missing`] }];
    const differences = (live ?? undefined) === undefined ? [] : fieldDifferences(live, document);
    const fields = differences.filter((field) => breaks(field, wanted, input) ?? isBroken(wanted));
    const evidence = fields.slice(0, SHOWN_FIELDS).map((field) => `${objectWords(ref)}: ${differenceWords(field)}`);
    return fields.length === 0 ? [] : [{ ...wanted, fields, evidence }];
  });
  return [...ofObjects, ...input.entries.flatMap((entry) => entryDamage(entry, input, isBroken(entry)))];
}

/** Whether a difference breaks something. Undefined if only a part that fails shows that. */
function breaks(field: FieldDifference, wanted: WantedObject, input: DamageInput): boolean | undefined {
  const { ref, workload } = wanted;
  const cluster = seenClusterOf(input);
  const { path } = field;
  const [first] = path;
  if (cluster === undefined || (first === 'metadata' && ref.kind !== 'Namespace')) return false;
  if (first === 'subjects' || first === 'roleRef' || (first === 'rules' && workload === undefined)) return true;
  if (path.at(-1) === 'nodeSelector') return hasNoNode(workload ?? '', input);
  return ref.kind === 'Service' ? breaksService(field, wanted, cluster) : undefined;
}

function breaksService(
  { path, found }: FieldDifference,
  { ref, workload }: WantedObject,
  cluster: SeenCluster,
): boolean | undefined {
  const [, second] = path;
  if (second === 'selector') return cluster.servedServices?.includes(ref.name) === false;
  if (path.at(-1) !== 'targetPort') return second === 'ports' || undefined;
  const ports = valueAt(liveWorkload(cluster, workload), 'spec', 'template', 'spec', 'containers', '0', 'ports');
  return !Array.isArray(ports) || ports.every((port: object) => !Object.values(port).includes(found));
}

function hasNoNode(workload: string, input: DamageInput): boolean {
  const isPending = [...input.inspections.values()].some(({ pods }) => pods[workload]?.node === '');
  return isPending || seenClusterOf(input)?.workloads?.[workload]?.desired === 0;
}

const LONGEST_VALUE = 200;

function differenceWords({ path, found, wanted }: FieldDifference): string {
  const shown = (value: unknown): string => plainLine(JSON.stringify(value) ?? 'absent').slice(0, LONGEST_VALUE);
  return `${path.join('.')} is ${shown(found)}, and should be ${shown(wanted)}`;
}

/** The error with which a crashed pod rejects this text. An error that quotes a word which is gone is an old one. */
function rejectionOf({ workload = '', rejection }: WantedEntry, text: string, input: DamageInput): string | undefined {
  return [...input.inspections.values()]
    .flatMap(({ pods }) => pods[workload] ?? [])
    .filter(({ isReady, hasEnded }) => hasEnded && !isReady)
    .map(({ error }) => error)
    .find((error) => rejection?.test(error) && text.includes(/Unknown directive '(.+?)'/.exec(error)?.[1] ?? ''));
}

function rejectedLine(key: string, text: string, error = ''): readonly string[] {
  const number = Number.parseInt(error.split(`${key}:`)[1] ?? '');
  const line = text.split('\n')[number - 1];
  return line === undefined || hasCredential(line) ? [] : [`line ${number} of ${key} is: ${plainLine(line.trim())}`];
}

function entryDamage(entry: WantedEntry, input: DamageInput, isBroken: boolean): readonly ObjectDamage[] {
  const { configMap, key, text } = entry;
  const [namespace = '', name = ''] = configMap.split('/');
  const ref = { apiVersion: 'v1', kind: 'ConfigMap', name, namespace };
  const document = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace }, data: { [key]: text } };
  const about = { ...entry, ref, document };
  const data = seenClusterOf(input)?.configMaps?.[configMap];
  if (data === undefined)
    return entry.isPartial === true ? [] : [{ ...about, fields: [], evidence: [`${objectWords(ref)} is missing`] }];
  const found = data[key] ?? '';
  const error = isBroken ? rejectionOf(entry, found, input) : undefined;
  if (found === text || (found.trim() !== '' && (entry.isReadable?.(found) ?? error === undefined))) return [];
  const why = found.trim() === '' ? 'is empty or missing' : 'cannot be used';
  const evidence = [`${objectWords(ref)}: the entry ${key} ${why}`, ...rejectedLine(key, found, error)];
  return [{ ...about, fields: [{ path: ['data', key], found, wanted: text }], evidence }];
}
