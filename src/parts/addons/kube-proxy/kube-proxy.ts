import { sharedDocument } from '../../../model/scope.ts';
import { objectRefs } from '../../object-refs.ts';
import type { AppliedPart } from '../../part.ts';

/**
 * kubeadm's kube-proxy requests no processor time, so on a busy node it gets almost none. Its rules then still lead to pods that have ended, such as the replica of CoreDNS that
 * a drain has moved. Older clusters get no request unasked, because on a full node it would push out another pod.
 */
const REQUEST = sharedDocument({
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  metadata: { name: 'kube-proxy', namespace: 'kube-system' },
  spec: { template: { spec: { containers: [{ name: 'kube-proxy', resources: { requests: { cpu: '100m' } } }] } } },
});

/** kubeadm creates it. The documents are kubewright's changes. */
export const kubeProxy: AppliedPart = {
  name: 'kube-proxy',
  owner: 'kubewright',
  title: 'the CPU request of kube-proxy',
  artifacts: { nodeImages: ['kube-proxy'] },
  ports: [
    { port: 10249, protocol: 'tcp', owner: "kube-proxy's figures", on: 'all', from: 'itself' },
    { port: 10256, protocol: 'tcp', owner: "kube-proxy's health", on: 'all', from: 'itself' },
  ],
  objects: objectRefs('kube-system', [['DaemonSet', 'kube-proxy']]),
  workloads: [{ name: 'kube-system/DaemonSet/kube-proxy', check: 'kubeadm', isOfNetwork: true }],
  leftovers: { links: ['kube-ipvs0'], chains: ['KUBE-FORWARD', 'KUBE-SERVICES'] },
  documents: ({ defaults }) => (defaults.has('kube-proxy-cpu-request') ? [REQUEST] : []),
};

/** The user's own network plugin may replace kube-proxy, so the user decides about it after kubeadm has created it. */
export const usersKubeProxy: AppliedPart = { ...kubeProxy, owner: 'user', documents: () => [] };
