import { linesOf, sectionsOf, unreadable } from '../../../facts/observe/sections.ts';
import { sectionScript, whyUnanswered } from '../../../facts/section-script.ts';
import { below, CRD, itemsOf, type ApiObject } from '../../../model/api-object.ts';
import type { ObjectRef } from '../../../model/part-lists.ts';
import { API_ACCESS, apiList } from '../../../shell/api-requests.ts';
import { kubectl, OWN_API_SERVER } from '../../../shell/kubectl.ts';
import { timeFlag } from '../../../shell/time-limit.ts';

const RBAC = 'rbac.authorization.k8s.io/v1';

/** The kinds that a hand-over writes into files, in their order there. Secrets are never among them. */
const KINDS: readonly (readonly [apiVersion: string, kind: string])[] = [
  ['apiextensions.k8s.io/v1', CRD],
  ['v1', 'ConfigMap'],
  ['apps/v1', 'DaemonSet'],
  ['apps/v1', 'Deployment'],
  ['v1', 'Service'],
  ['policy/v1', 'PodDisruptionBudget'],
  ['networking.k8s.io/v1', 'NetworkPolicy'],
  ['apiregistration.k8s.io/v1', 'APIService'],
  ['v1', 'ServiceAccount'],
  [RBAC, 'ClusterRole'],
  [RBAC, 'ClusterRoleBinding'],
  [RBAC, 'RoleBinding'],
];

const NAMES = 'installed-names';
const OBJECTS = 'installed-objects';

/** Lists the names of all objects of these kinds. With tables, their contents stay on the API server. */
export function installedNamesScript(): string {
  const kinds = KINDS.map(([apiVersion, kind]) => [kind, ...apiVersion.split('/').toReversed()])
    .map((parts) => (parts.length === 2 ? parts[0] : parts.join('.')))
    .join(',');
  const list = kubectl(timeFlag('--request-timeout', 60), 'get', kinds, '-A', '--no-headers');
  const shell = `${list} > "$d/table" && awk '{ print $1, $2 }' "$d/table"`;
  return `${OWN_API_SERVER}\n${sectionScript([{ name: NAMES, shell }])}`;
}

function outputOf(answer: string, section: string): string {
  const sections = sectionsOf(answer);
  const why = whyUnanswered(sections, [section]);
  if (why !== undefined) throw unreadable(`the installed add-ons could not be read: ${why}`);
  return sections.get(section) ?? '';
}

/** `kube-system daemonset.apps/calico-node`, or a name without a namespace and then another column. */
const ROW = /^(?:([a-z0-9-]+) )?([a-z]+)[a-z0-9.]*\/([a-z0-9][a-z0-9.:-]*)(?: |$)/;

/** Leaves out unusual names. Throws `remote-failed`. */
export function parseInstalledNames(answer: string): readonly ObjectRef[] {
  return linesOf(outputOf(answer, NAMES)).flatMap((line) => {
    const [, namespace, word, name = ''] = ROW.exec(line) ?? [];
    const matching = KINDS.filter(([, kind]) => kind.toLowerCase() === word);
    return matching.map(([apiVersion, kind]) => ({ apiVersion, kind, name, ...(namespace && { namespace }) }));
  });
}

export function installedObjectsScript(paths: readonly string[]): string {
  return sectionScript([{ name: OBJECTS, shell: apiList(...paths) }], API_ACCESS);
}

/** Throws `remote-failed` unless the answer has exactly the objects that were asked for. */
export function parseInstalledObjects(answer: string, refs: readonly ObjectRef[]): readonly ApiObject[] {
  const items = itemsIn(outputOf(answer, OBJECTS));
  return refs.map(({ apiVersion, kind, name, namespace }, index) => {
    const item = items[index];
    const isOfKind = below(item, 'apiVersion') === apiVersion && below(item, 'kind') === kind;
    const isNamed = below(item, 'metadata', 'name') === name && below(item, 'metadata', 'namespace') === namespace;
    if (!isOfKind || !isNamed) throw unreadable(`the API server did not return the ${kind} ${name}`);
    return item as ApiObject;
  });
}

function itemsIn(text: string): readonly unknown[] {
  try {
    return itemsOf(below(JSON.parse(text), 'items'));
  } catch {
    throw unreadable('the installed objects are not JSON');
  }
}
