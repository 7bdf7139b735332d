import type { ApiList, Named } from '../../../facts/api/api-lists.ts';
import { whyFailed } from '../../../facts/api/api-reads.ts';
import { unreadable } from '../../../facts/observe/sections.ts';
import { below, CRD, type ApiObject } from '../../../model/api-object.ts';
import type { ObjectRef } from '../../../model/part-lists.ts';
import type { ApiReply } from '../../../shell/api-call.ts';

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

const USUAL_NAME = /^[a-z0-9][a-z0-9.:-]*$/;
const pluralOf = (kind: string): string => `${kind.toLowerCase().replace(/y$/, 'ie')}s`;

/** The names of all objects of these kinds, without unusual ones. */
export const INSTALLED_LISTS: readonly ApiList<ObjectRef>[] = KINDS.map(([apiVersion, kind]) => ({
  path: `/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}/${pluralOf(kind)}`,
  isMetadata: true,
  keep: ({ metadata: { name, namespace } }: Named) =>
    [name, namespace ?? name].every((word) => USUAL_NAME.test(word))
      ? [{ apiVersion, kind, name, ...(namespace !== undefined && { namespace }) }]
      : [],
}));

/** Throws `remote-failed` unless the reply has exactly the object that was asked for. */
export function installedObjectIn(reply: ApiReply, { apiVersion, kind, name, namespace }: ObjectRef): ApiObject {
  if (reply.status !== 200)
    throw unreadable(`the installed add-ons could not be read: ${whyFailed(`the ${kind} ${name}`, reply)}`);
  const item = jsonIn(reply.text);
  const isOfKind = below(item, 'apiVersion') === apiVersion && below(item, 'kind') === kind;
  const isNamed = below(item, 'metadata', 'name') === name && below(item, 'metadata', 'namespace') === namespace;
  if (!isOfKind || !isNamed) throw unreadable(`the API server did not return the ${kind} ${name}`);
  return item as ApiObject;
}

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw unreadable('the installed objects are not JSON');
  }
}
