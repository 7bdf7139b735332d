import type { ObjectRef } from './part-lists.ts';

/** An object of any kind, from a chart, from manifests or from the API. */
export interface ApiObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string | undefined;
    readonly uid?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly [field: string]: unknown;
}

export const CRD = 'CustomResourceDefinition';

/** Every cluster has these. The API server rejects their deletion, or the cluster needs them. */
export const LASTING_NAMESPACES = ['default', 'kube-system', 'kube-public', 'kube-node-lease'];

export const groupOf = ({ apiVersion }: Pick<ObjectRef, 'apiVersion'>): string =>
  apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';

export function refOf({ apiVersion, kind, metadata: { name, namespace } }: ApiObject): ObjectRef {
  return { apiVersion, kind, name, ...(namespace !== undefined && { namespace }) };
}

/** The same in every version of the API. */
export const identityOf = (ref: ObjectRef): string => `${groupOf(ref)}/${ref.kind}/${ref.namespace ?? ''}/${ref.name}`;

/** `Deployment shop/web`. */
export const objectWords = ({ kind, namespace, name }: ObjectRef): string =>
  `${kind} ${namespace === undefined ? '' : `${namespace}/`}${name}`;

export const isWorkload = (ref: Pick<ObjectRef, 'apiVersion' | 'kind'>): boolean =>
  groupOf(ref) === 'apps' && ['DaemonSet', 'Deployment', 'StatefulSet'].includes(ref.kind);

export const isJobOrPod = ({ apiVersion, kind }: Pick<ObjectRef, 'apiVersion' | 'kind'>): boolean =>
  ['batch/v1 Job', 'v1 Pod'].includes(`${apiVersion} ${kind}`);

export const isClaim = ({ apiVersion, kind }: Pick<ObjectRef, 'apiVersion' | 'kind'>): boolean =>
  apiVersion === 'v1' && kind === 'PersistentVolumeClaim';

export const isMap = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** The value below these keys, if maps lead there. */
export function below(value: unknown, ...keys: readonly string[]): unknown {
  return keys.reduce((inner, key) => (isMap(inner) && Object.hasOwn(inner, key) ? inner[key] : undefined), value);
}

export const itemsOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
export const textOf = (value: unknown): string => (typeof value === 'string' ? value : '');
