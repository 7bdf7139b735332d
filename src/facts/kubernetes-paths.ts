import { AUTHORITY_FILE } from '../shell/ledger-shell.ts';
import { KUBELET_CONFIG_FILE } from '../shell/remote-paths.ts';

/** Paths that kubeadm uses (kubeadm/app/constants). */
export const KUBERNETES_DIR = '/etc/kubernetes';
export const PKI_DIR = `${KUBERNETES_DIR}/pki` as const;
export const MANIFESTS_DIR = `${KUBERNETES_DIR}/manifests` as const;
export const CLUSTER_CA = AUTHORITY_FILE;
export const ADMIN_CONF = `${KUBERNETES_DIR}/admin.conf`;
export const SUPER_ADMIN_CONF = `${KUBERNETES_DIR}/super-admin.conf`;
export const KUBELET_CONF = `${KUBERNETES_DIR}/kubelet.conf`;
export const BOOTSTRAP_KUBELET_CONF = `${KUBERNETES_DIR}/bootstrap-kubelet.conf`;
export const KUBELET_CONFIG = KUBELET_CONFIG_FILE;
export const KUBELET_FLAGS = '/var/lib/kubelet/kubeadm-flags.env';
export const ETCD_DATA = '/var/lib/etcd';
export const CONTROL_PLANE_COMPONENTS = [
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'etcd',
] as const;

export function manifestPath(component: (typeof CONTROL_PLANE_COMPONENTS)[number]): string {
  return `${MANIFESTS_DIR}/${component}.yaml`;
}

/**
 * Files that a control plane gets from another one before it joins: the certificate and key of each CA, and the keys
 * for service accounts.
 */
export const SHARED_PKI_FILES = [
  'ca.crt',
  'ca.key',
  'sa.pub',
  'sa.key',
  'front-proxy-ca.crt',
  'front-proxy-ca.key',
  'etcd/ca.crt',
  'etcd/ca.key',
] as const;

/** Files that show how far kubeadm got on a host. */
export const KUBEADM_TRACES = [
  ...CONTROL_PLANE_COMPONENTS.map(manifestPath),
  KUBELET_CONF,
  BOOTSTRAP_KUBELET_CONF,
  ADMIN_CONF,
  KUBELET_CONFIG,
] as const;

/** The client certificate and key with which a kubelet connects to the API server. The kubelet renews them. */
export const KUBELET_CLIENT_CERTIFICATE = '/var/lib/kubelet/pki/kubelet-client-current.pem';

export const VIRTUAL_ADDRESS_UNIT = 'kubewright-virtual-address.service';

export const HOSTS_FILE = '/etc/hosts';

/** Static pods of a control plane. Each needs those before it. */
export const STATIC_PODS = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;

export type StaticPod = (typeof STATIC_PODS)[number];

/** Exists on every control plane while the service account key is rotated. */
export const SA_ROTATION_DIR = `${PKI_DIR}/sa-key-rotation`;
