import type { ObjectRef } from '../model/part-lists.ts';

const RBAC = 'rbac.authorization.k8s.io/v1';

const NAMESPACED = {
  ConfigMap: 'v1',
  DaemonSet: 'apps/v1',
  Deployment: 'apps/v1',
  PodDisruptionBudget: 'policy/v1',
  Role: RBAC,
  RoleBinding: RBAC,
  Service: 'v1',
  ServiceAccount: 'v1',
} as const;
const CLUSTER_WIDE = {
  APIService: 'apiregistration.k8s.io/v1',
  ClusterRole: RBAC,
  ClusterRoleBinding: RBAC,
  Namespace: 'v1',
} as const;

type CommonKind = keyof typeof NAMESPACED | keyof typeof CLUSTER_WIDE;

const isNamespaced = (kind: CommonKind): kind is keyof typeof NAMESPACED => kind in NAMESPACED;

/** A short way to list objects of common kinds. For another kind, a part writes the `ObjectRef` itself. */
export function objectRefs(
  namespace: string,
  objects: readonly (readonly [kind: CommonKind, name: string])[],
): readonly ObjectRef[] {
  return objects.map(([kind, name]) =>
    isNamespaced(kind)
      ? { apiVersion: NAMESPACED[kind], kind, name, namespace }
      : { apiVersion: CLUSTER_WIDE[kind], kind, name },
  );
}
