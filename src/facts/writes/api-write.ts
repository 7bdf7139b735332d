import { parseAllDocuments } from 'yaml';
import { refOf, type ApiObject } from '../../model/api-object.ts';
import type { ObjectRef } from '../../model/part-lists.ts';
import type { Selectors } from '../api/api-lists.ts';

/** A request that changes something in the API, and that admission may reject. */
export interface ApiWrite {
  /**
   * `apply`: creates the object or changes it. `start`: the controller of this workload creates a pod.
   * `evict`: the pod is evicted, and its controller creates another one.
   */
  readonly verb: 'create' | 'apply' | 'patch' | 'delete' | 'evict' | 'start';
  /**
   * The name `MANY` stands for all objects that `among` and the namespace select.
   * For `start`, it stands for the built-in DaemonSets.
   */
  readonly object: ObjectRef;
  readonly among?: Selectors;
  /** The object's path in the API, for a kind whose plural only the cluster knows. */
  readonly path?: string;
  /** For `apply`: the field manager, if it is not `kubewright`. */
  readonly manager?: string;
  /** For `create`: it is sent only if the object does not exist. */
  readonly isIfMissing?: true;
  /** For `create`: the action deletes the object before, which frees its part of a quota. */
  readonly replaces?: true;
  /** The object, a strategic patch or a JSON patch. For `start`, the workload, if the plan replaces its template. */
  readonly body?: unknown;
  /** The real request has another content or sender. So only a webhook that does not answer is sure to reject it. */
  readonly isRough?: true;
  /** For `start`: the value of `--allow` with which the run goes on without the pod of a user's workload. */
  readonly waiver?: string;
}

/**
 * Why admission rejects a write. `no-answer`: a webhook that fails closed could not be called.
 * `policy`: a webhook or a ValidatingAdmissionPolicy denies it. `plugin`: a quota, a LimitRange or Pod Security does.
 */
export type RejectionCause = 'no-answer' | 'policy' | 'plugin';
export const EVERY_CAUSE: readonly RejectionCause[] = ['no-answer', 'policy', 'plugin'];

export const MANY = '';

/** `path`: `name` or `namespace/name`. */
export function coreRef(kind: 'Node' | 'ConfigMap' | 'Secret' | 'Pod' | 'Service', path: string): ObjectRef {
  const [name = '', namespace] = path.split('/').toReversed();
  return { apiVersion: 'v1', kind, name, ...(namespace !== undefined && { namespace }) };
}

/** `workload`: `namespace/Kind/name`. */
export function workloadRef(workload: string): ObjectRef {
  const [namespace = '', kind = '', name = ''] = workload.split('/');
  return { apiVersion: 'apps/v1', kind, namespace, name };
}

export const workloadName = ({ namespace = '', kind, name }: ObjectRef): string => `${namespace}/${kind}/${name}`;

/** Admission also judges an empty patch. It stands for a change that only the node knows. */
export const patchOf = (object: ObjectRef, body: unknown = {}): ApiWrite => ({ verb: 'patch', object, body });
export const applyOf = (body: ApiObject): ApiWrite => ({ verb: 'apply', object: refOf(body), body });
export const deletionOf = (object: ObjectRef): ApiWrite => ({ verb: 'delete', object });
export const newPodOf = (workload: string): ApiWrite => ({ verb: 'start', object: workloadRef(workload) });

export const POD_LOSS = 'pod-loss';
/** The pod that follows an evicted one. */
export const replacementOf = (workload: string): ApiWrite => ({ ...newPodOf(workload), waiver: POD_LOSS });

export const nodePatch = (node: string, body?: object): ApiWrite => patchOf(coreRef('Node', node), body);

type Entries = Readonly<Record<string, string | null>>;

/** `configMap`: `namespace/name`. Null removes an entry. */
export const entriesPatch = (configMap: string, data: Entries = {}): ApiWrite =>
  patchOf(coreRef('ConfigMap', configMap), { data });

/** Creates the ConfigMap `namespace/name`, or changes these entries. */
export function entriesApply(configMap: string, data: Entries = {}): ApiWrite {
  const { apiVersion, kind, ...metadata } = coreRef('ConfigMap', configMap);
  return applyOf({ apiVersion, kind, metadata, data });
}

/** The objects in a text that a planner has written. */
export const objectsIn = (text = ''): readonly ApiObject[] =>
  parseAllDocuments(text).map((document) => document.toJS() as ApiObject);

/** The name of a kind in paths and in the rules of webhooks. The rule fits all kinds that kubewright writes itself. */
export const resourceOfKind = (kind: string): string =>
  `${kind.toLowerCase().replace(/y$/, 'ie').replace(/s$/, 'se')}s`;

const DEEDS = { apply: 'write', patch: 'update', start: 'create a pod of' } as const;

/** `update Node w-1`. */
export function writeWords({ verb, object: { kind, namespace, name } }: ApiWrite): string {
  const deed = verb === 'apply' || verb === 'patch' || verb === 'start' ? DEEDS[verb] : verb;
  if (name === MANY) return `${deed} ${kind === 'Pod' ? 'pod' : kind}s`;
  return `${deed} ${kind} ${namespace === undefined ? '' : `${namespace}/`}${name}`;
}
