import { below, CRD, groupOf, itemsOf, textOf, type ApiObject } from './api-object.ts';
import type { ObjectRef } from './part-lists.ts';

/** One version of a kind that an API server serves. */
export interface ApiKind {
  readonly apiVersion: string;
  readonly kind: string;
  readonly isNamespaced: boolean;
  /** Its name in paths. Absent if no API server has told it. */
  readonly plural?: string;
  /** The kinds of its subresources, such as `Scale`. Charts can ask for these too. */
  readonly subkinds?: readonly string[];
}

/** Kinds that people apply and that every supported release serves. Those after `|` have no namespace. */
const STABLE: Readonly<Record<string, string>> = {
  v1:
    'ConfigMap Endpoints LimitRange PersistentVolumeClaim Pod PodTemplate ReplicationController ' +
    'ResourceQuota Secret Service ServiceAccount | Namespace Node PersistentVolume',
  'admissionregistration.k8s.io/v1':
    '| MutatingAdmissionPolicy MutatingAdmissionPolicyBinding MutatingWebhookConfiguration ' +
    'ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding ValidatingWebhookConfiguration',
  'apiextensions.k8s.io/v1': `| ${CRD}`,
  'apiregistration.k8s.io/v1': '| APIService',
  'apps/v1': 'DaemonSet Deployment ReplicaSet StatefulSet |',
  'autoscaling/v1': 'HorizontalPodAutoscaler |',
  'autoscaling/v2': 'HorizontalPodAutoscaler |',
  'batch/v1': 'CronJob Job |',
  'certificates.k8s.io/v1': '| CertificateSigningRequest',
  'coordination.k8s.io/v1': 'Lease |',
  'discovery.k8s.io/v1': 'EndpointSlice |',
  'flowcontrol.apiserver.k8s.io/v1': '| FlowSchema PriorityLevelConfiguration',
  'networking.k8s.io/v1': 'Ingress NetworkPolicy | IngressClass IPAddress ServiceCIDR',
  'node.k8s.io/v1': '| RuntimeClass',
  'policy/v1': 'PodDisruptionBudget |',
  'rbac.authorization.k8s.io/v1': 'Role RoleBinding | ClusterRole ClusterRoleBinding',
  'resource.k8s.io/v1': 'ResourceClaim ResourceClaimTemplate | DeviceClass ResourceSlice',
  'scheduling.k8s.io/v1': '| PriorityClass',
  'storage.k8s.io/v1': 'CSIStorageCapacity | CSIDriver CSINode StorageClass VolumeAttachment VolumeAttributesClass',
};

export const stableKinds: readonly ApiKind[] = Object.entries(STABLE).flatMap(([apiVersion, kinds]) =>
  kinds
    .split('|')
    .flatMap((some, part) =>
      (some.match(/\w+/g) ?? []).map((kind) => ({ apiVersion, kind, isNamespaced: part === 0 })),
    ),
);

const BUILT_IN_GROUPS: ReadonlySet<string> = new Set([...stableKinds.map(groupOf), 'extensions']);

/** False for custom resources. */
export const isBuiltIn = (ref: Pick<ObjectRef, 'apiVersion'>): boolean => BUILT_IN_GROUPS.has(groupOf(ref));

/**
 * Versions that an API server serves only on request, with the first minor version of Kubernetes that lacks them
 * (k8s.io/api, `APILifecycleRemoved`).
 */
const REMOVED_IN: Readonly<Record<string, number>> = {
  'certificates.k8s.io/v1alpha1/ClusterTrustBundle': 37,
  'networking.k8s.io/v1beta1/IPAddress': 37,
  'networking.k8s.io/v1beta1/ServiceCIDR': 37,
  'storage.k8s.io/v1beta1/VolumeAttributesClass': 37,
};

export const kindName = ({ apiVersion, kind }: Pick<ObjectRef, 'apiVersion' | 'kind'>): string =>
  `${apiVersion}/${kind}`;

/** Those of these kinds that remain in a release of Kubernetes, such as `1.37.2`. */
export function kindsIn(kubernetes: string, kinds: readonly ApiKind[]): readonly ApiKind[] {
  const minor = Number(kubernetes.split('.')[1]);
  return kinds.filter((kind) => minor < (REMOVED_IN[kindName(kind)] ?? Number.POSITIVE_INFINITY));
}

/** Keeps the first one of each name. */
export function uniqueKinds(kinds: readonly ApiKind[]): readonly ApiKind[] {
  const first = new Map(kinds.toReversed().map((kind) => [kindName(kind), kind]));
  return [...new Set(kinds)].filter((kind) => first.get(kindName(kind)) === kind);
}

/** A short, sorted form with one line for each API version, such as `batch/v1 CronJob Job`. */
export function kindLines(kinds: readonly ApiKind[]): readonly string[] {
  const versions = new Map<string, Set<string>>();
  for (const { apiVersion, kind } of kinds)
    versions.set(apiVersion, (versions.get(apiVersion) ?? new Set<string>()).add(kind));
  return [...versions].map(([version, names]) => [version, ...[...names].sort()].join(' ')).sort();
}

/** Reads `kindLines`, and takes all further facts from the `known` kinds. */
export function kindsOfLines(lines: readonly string[], known: readonly ApiKind[]): readonly ApiKind[] {
  const byName = new Map(uniqueKinds(known).map((kind) => [kindName(kind), kind]));
  return lines.flatMap((line) => {
    const [apiVersion = '', ...names] = line.split(' ');
    return names.map((kind) => byName.get(kindName({ apiVersion, kind })) ?? { apiVersion, kind, isNamespaced: true });
  });
}

/** The kinds that the CRDs among these objects add. */
export function kindsDefinedBy(objects: readonly ApiObject[]): readonly ApiKind[] {
  return objects
    .filter(({ kind }) => kind === CRD)
    .flatMap(({ spec }) =>
      itemsOf(below(spec, 'versions'))
        .filter((version) => below(version, 'served') === true)
        .map((version) => ({
          apiVersion: `${textOf(below(spec, 'group'))}/${textOf(below(version, 'name'))}`,
          kind: textOf(below(spec, 'names', 'kind')),
          isNamespaced: below(spec, 'scope') !== 'Cluster',
        })),
    );
}

/** Gives an object the namespace that it will have. An unknown kind counts as one with namespaces. */
export function placed(object: ApiObject, namespace: string, kinds: readonly ApiKind[]): ApiObject {
  const { namespace: own, ...metadata } = object.metadata;
  const isNamespaced =
    kinds.find((each) => each.kind === object.kind && groupOf(each) === groupOf(object))?.isNamespaced ?? true;
  return { ...object, metadata: isNamespaced ? { ...metadata, namespace: textOf(own) || namespace } : metadata };
}

/** Undefined if the API server does not serve the kind in this version. */
export function apiPathIn(kinds: readonly ApiKind[], ref: ObjectRef): string | undefined {
  const plural = kinds.find((each) => kindName(each) === kindName(ref) && each.plural !== undefined)?.plural;
  const namespace = ref.namespace === undefined ? '' : `/namespaces/${encodeURIComponent(ref.namespace)}`;
  return (
    plural &&
    `/${groupOf(ref) === '' ? 'api' : 'apis'}/${ref.apiVersion}${namespace}/${plural}/${encodeURIComponent(ref.name)}`
  );
}
