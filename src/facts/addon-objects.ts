import { listedObjects } from './observe/listed-objects.ts';

/** Objects that kubewright applies to a cluster, by namespace and named as for kubectl. Objects without a namespace are in the list where kubewright looks for them. */
export const ADDON_OBJECTS = {
  'kube-flannel': [
    ...['namespace/kube-flannel', 'serviceaccount/flannel', 'clusterrole/flannel', 'clusterrolebinding/flannel'],
    ...['configmap/kube-flannel-cfg', 'daemonset/kube-flannel-ds'],
  ],
  'kube-system': [
    ...['deployment/coredns', 'daemonset/kube-proxy'],
    ...['deployment/metrics-server', 'service/metrics-server', 'serviceaccount/metrics-server', 'poddisruptionbudget/metrics-server'],
    ...['rolebinding/metrics-server-auth-reader', 'clusterrole/system:aggregated-metrics-reader', 'clusterrole/system:metrics-server'],
    ...['clusterrolebinding/metrics-server:system:auth-delegator', 'clusterrolebinding/system:metrics-server', 'apiservice/v1beta1.metrics.k8s.io'],
    ...['daemonset', 'configmap', 'serviceaccount', 'clusterrole', 'clusterrolebinding'].map((kind) => `${kind}/kube-router-netpol`),
  ],
} as const;

const RBAC = '/apis/rbac.authorization.k8s.io/v1';
const APPS = '/apis/apps/v1';
/** API paths of each kind. */
const CLUSTER_WIDE: Readonly<Record<string, string>> = { namespace: '/api/v1', clusterrole: RBAC, clusterrolebinding: RBAC, apiservice: '/apis/apiregistration.k8s.io/v1' };
const NAMESPACED: Readonly<Record<string, string>> = {
  ...{ configmap: '/api/v1', service: '/api/v1', serviceaccount: '/api/v1', rolebinding: RBAC },
  ...{ deployment: APPS, daemonset: APPS, poddisruptionbudget: '/apis/policy/v1' },
};

/** API paths of these objects. */
export function addonPaths(namespace: keyof typeof ADDON_OBJECTS): readonly string[] {
  return ADDON_OBJECTS[namespace].map((full) => {
    const [kind = '', name = ''] = full.split('/');
    const group = CLUSTER_WIDE[kind];
    return group === undefined ? `${NAMESPACED[kind]}/namespaces/${namespace}/${kind}s/${name}` : `${group}/${kind}s/${name}`;
  });
}

/** The part of an API object that contains its name. */
interface Named {
  readonly kind: string;
  readonly metadata: { readonly name: string };
}

/** The name of an object in `ADDON_OBJECTS`. */
export function objectName({ kind, metadata }: Named): string {
  return `${kind.toLowerCase()}/${metadata.name}`;
}

/** Objects by name. `null` for an object that does not exist. */
export type AddonObjects = Readonly<Record<string, object | null>>;

/** Reads the API's answer about these names. Throws if it is not JSON. */
export function parseAddonObjects(names: readonly string[], answer: string): AddonObjects {
  const found = new Map(listedObjects<Partial<Named>>(answer).flatMap((item) => (isNamed(item) ? [[objectName(item), item] as const] : [])));
  return Object.fromEntries(names.map((name) => [name, found.get(name) ?? null]));
}

function isNamed(value: Partial<Named>): value is Named {
  return typeof value.kind === 'string' && typeof value.metadata?.name === 'string';
}
