import { groupOf } from '../../model/api-object.ts';
import type { ObjectRef } from '../../model/part-lists.ts';
import type { ApiCall } from '../../shell/api-call.ts';
import { resourceOfKind, type ApiWrite } from './api-write.ts';

function collectionOf(ref: ObjectRef): string {
  const api = `${groupOf(ref) === '' ? '/api' : '/apis'}/${ref.apiVersion}`;
  const within = ref.namespace === undefined ? '' : `/namespaces/${encodeURIComponent(ref.namespace)}`;
  return `${api}${within}/${resourceOfKind(ref.kind)}`;
}

const pathOf = (ref: ObjectRef): string => `${collectionOf(ref)}/${encodeURIComponent(ref.name)}`;

export const readCall = (ref: ObjectRef): ApiCall => ({ path: pathOf(ref) });

/** Policies often have other rules for administrators than for the controllers that create pods. */
function controllerOf({ kind }: ObjectRef): string {
  const controller = { DaemonSet: 'daemon-set', StatefulSet: 'statefulset' }[kind] ?? 'replicaset';
  return `system:serviceaccount:kube-system:${controller}-controller`;
}

/** The write as a server-side dry run. For `start`, its body must be the pod. */
export function dryRunCall({ verb, object, body, path = pathOf(object), manager = 'kubewright' }: ApiWrite): ApiCall {
  const post = { method: 'POST', type: 'json', body } as const;
  switch (verb) {
    case 'create':
      return { path: collectionOf(object), dryRun: post };
    case 'start': {
      const pods = collectionOf({ ...object, apiVersion: 'v1', kind: 'Pod' });
      return { path: pods, dryRun: { ...post, asUser: controllerOf(object) } };
    }
    case 'apply': {
      const dryRun = { method: 'PATCH', type: 'apply-patch+yaml', body } as const;
      return { path: `${path}?fieldManager=${manager}&force=true`, dryRun };
    }
    case 'patch': {
      const type = Array.isArray(body) ? 'json-patch+json' : 'strategic-merge-patch+json';
      return { path, dryRun: { method: 'PATCH', type, body } };
    }
    case 'delete':
      return { path, dryRun: { method: 'DELETE' } };
    case 'evict': {
      const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: object.name } };
      return {
        path: `${path}/eviction`,
        dryRun: { ...post, body: { ...eviction, deleteOptions: { dryRun: ['All'] } } },
      };
    }
  }
}
