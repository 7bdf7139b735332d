import { below, isMap, itemsOf } from '../../model/api-object.ts';
import { mergeTrees } from '../../util/merge-trees.ts';

/** The pod that the controller of a workload would create next. Undefined if the workload has no template. */
export function nextPodOf(workload: unknown): object | undefined {
  const [spec, own] = [below(workload, 'spec', 'template', 'spec'), below(workload, 'metadata')];
  if (!isMap(spec) || !isMap(own)) return undefined;
  const ofTemplate = (field: string): unknown => below(workload, 'spec', 'template', 'metadata', field);
  const claims = itemsOf(below(workload, 'spec', 'volumeClaimTemplates')).map((claim) => {
    const name = below(claim, 'metadata', 'name');
    return { name, persistentVolumeClaim: { claimName: name } };
  });
  const others = itemsOf(spec['volumes']).filter(
    (volume) => !claims.some(({ name }) => name === below(volume, 'name')),
  );
  const { name, namespace, uid = 'not-created-yet' } = own;
  const kind = below(workload, 'kind') === 'Deployment' ? 'ReplicaSet' : below(workload, 'kind');
  // Webhooks read the ordinal. Admission comes before the API server notices that this pod exists.
  const first = kind === 'StatefulSet' ? `${String(name)}-0` : undefined;
  const labels = ofTemplate('labels');
  const ofSet = first && { 'statefulset.kubernetes.io/pod-name': first, 'apps.kubernetes.io/pod-index': '0' };
  const host = first && { hostname: first, subdomain: below(workload, 'spec', 'serviceName') };
  const metadata = {
    name: first,
    generateName: `${String(name)}-`,
    namespace,
    labels: { ...(isMap(labels) && labels), ...ofSet },
    annotations: ofTemplate('annotations'),
    ownerReferences: [{ apiVersion: 'apps/v1', kind, name, uid, controller: true }],
  };
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: { ...spec, ...host, volumes: [...claims, ...others] } };
}

/** Whether the workload has only the fields that kubewright changes in one that kubeadm creates. */
export const isPartial = (workload: unknown): boolean =>
  isMap(workload) && below(workload, 'spec', 'selector') === undefined;

/** The live workload after a server-side apply of some fields. Undefined if it does not exist. */
export function withApplied(live: unknown, fields: unknown): unknown {
  if (!isMap(live) || !isMap(fields) || isPartial(live)) return undefined;
  const containersOf = (workload: unknown) =>
    itemsOf(below(workload, 'spec', 'template', 'spec', 'containers')).filter(isMap);
  const containers = containersOf(live).map((own) =>
    mergeTrees(own, containersOf(fields).find(({ name }) => name === own['name']) ?? {}),
  );
  return mergeTrees(mergeTrees(live, fields), { spec: { template: { spec: { containers } } } });
}

/** No kind has both fields of a pair. */
export function podCounts(workload: unknown): Readonly<Record<'wanted' | 'ready', unknown>> {
  return {
    wanted: below(workload, 'spec', 'replicas') ?? below(workload, 'status', 'desiredNumberScheduled'),
    ready: below(workload, 'status', 'readyReplicas') ?? below(workload, 'status', 'numberReady') ?? 0,
  };
}

/** Whether a rolling update needs room for one more pod. The controller rounds `maxUnavailable` down. */
export function addsBeforeItDeletes(workload: unknown): boolean {
  const most = below(workload, 'spec', 'strategy', 'rollingUpdate', 'maxUnavailable');
  if (typeof most !== 'string') return most === 0;
  return Number.parseInt(most, 10) * Number(below(workload, 'spec', 'replicas')) < 100;
}
