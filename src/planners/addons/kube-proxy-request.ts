import type { Action } from '../../actions/action.ts';
import { KUBEADM_ADDONS } from '../../facts/kubeadm-addons.ts';
import { sharedDocument } from '../../model/scope.ts';
import type { SharedDocument } from '../../model/scope.ts';
import type { Planned } from '../../plan/plan.ts';
import type { Scene } from '../scene.ts';
import { objectsAction } from './objects-action.ts';

/**
 * kubeadm's kube-proxy requests no processor time, so on a busy node it gets almost none. Its rules then still lead to pods that have ended, such as the replica of CoreDNS that
 * a drain has moved.
 */
const REQUEST = sharedDocument({
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  metadata: { name: 'kube-proxy', namespace: 'kube-system' },
  spec: { template: { spec: { containers: [{ name: 'kube-proxy', resources: { requests: { cpu: '100m' } } }] } } },
});

/**
 * kubewright's changes to kubeadm's kube-proxy. Clusters with older defaults get none, because on a full node the request would push out another pod. With another network plugin,
 * kube-proxy may not exist.
 */
export function kubeProxyChanges({ wide, defaults }: Pick<Scene, 'wide' | 'defaults'>): readonly SharedDocument[] {
  return defaults >= 4 && wide.network.plugin !== 'none' ? [REQUEST] : [];
}

/** The goal that applies these changes, if there are any. */
export function kubeProxyRequest(scene: Scene): readonly Planned<Action>[] {
  const changes = kubeProxyChanges(scene);
  return changes.length === 0 ? [] : [objectsAction(scene, 'the CPU request of kube-proxy', changes, KUBEADM_ADDONS['kube-proxy'].workload)];
}
