import type { ObjectRef } from '../model/part-lists.ts';

/** An object of the API as plain data. */
export interface PlainObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
}

export const refOf = ({ apiVersion, kind, metadata: { name, namespace } }: PlainObject): ObjectRef => ({
  apiVersion,
  kind,
  name,
  ...(namespace !== undefined && { namespace }),
});

const RBAC = 'rbac.authorization.k8s.io';
const SYSTEM = 'kube-system';

const group = (name: string): object => ({ apiGroup: RBAC, kind: 'Group', name });
const account = (name: string): object => ({ kind: 'ServiceAccount', name, namespace: SYSTEM });
const [JOINING, NODES] = [group('system:bootstrappers:kubeadm:default-node-token'), group('system:nodes')];

function object(kind: string, metadata: PlainObject['metadata'], fields: object = {}): PlainObject {
  return { apiVersion: kind.includes('Role') ? `${RBAC}/v1` : 'v1', kind, metadata, ...fields };
}

const clusterRole = (name: string, ...rules: readonly object[]): PlainObject =>
  object('ClusterRole', { name }, { rules });

const clusterBinding = (name: string, role: string, ...subjects: readonly object[]): PlainObject =>
  object('ClusterRoleBinding', { name }, { roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: role }, subjects });

function readerOf(configMap: string, name: string, namespace = SYSTEM): PlainObject {
  const rule = { apiGroups: [''], resourceNames: [configMap], resources: ['configmaps'], verbs: ['get'] };
  return object('Role', { name, namespace }, { rules: [rule] });
}

/** A role that reads one ConfigMap, and its binding. */
const readersOf = (configMap: string, name: string, ...subjects: readonly object[]): readonly PlainObject[] => [
  readerOf(configMap, name),
  object('RoleBinding', { name, namespace: SYSTEM }, { roleRef: { apiGroup: RBAC, kind: 'Role', name }, subjects }),
];

const REQUESTS = 'system:certificates.k8s.io:certificatesigningrequests';
const WATCH = ['list', 'watch'];

/** It gives people their rights, so only a user who asks for it gets it back. */
export const ADMIN_BINDING = clusterBinding('kubeadm:cluster-admins', 'cluster-admin', group('kubeadm:cluster-admins'));

/** kubeadm makes it if the certificate of API servers for kubelets is not in the group of administrators. */
export const KUBELET_CLIENT_BINDING = clusterBinding('kubeadm:apiserver-kubelet-client', 'system:kubelet-api-admin', {
  apiGroup: RBAC,
  kind: 'User',
  name: 'kube-apiserver-kubelet-client',
});

/**
 * What the phases `upload-config` and `bootstrap-token` of kubeadm create for nodes, without the token and without the
 * binding for anonymous readers of cluster-info.
 */
export const OBJECTS_OF_NODES: readonly PlainObject[] = [
  ...readersOf('kubeadm-config', 'kubeadm:nodes-kubeadm-config', JOINING, NODES),
  ...readersOf('kubelet-config', 'kubeadm:kubelet-config', NODES, JOINING),
  readerOf('cluster-info', 'kubeadm:bootstrap-signer-clusterinfo', 'kube-public'),
  clusterRole('kubeadm:get-nodes', { apiGroups: [''], resources: ['nodes'], verbs: ['get'] }),
  clusterBinding('kubeadm:get-nodes', 'kubeadm:get-nodes', JOINING),
  clusterBinding('kubeadm:kubelet-bootstrap', 'system:node-bootstrapper', JOINING),
  clusterBinding('kubeadm:node-autoapprove-bootstrap', `${REQUESTS}:nodeclient`, JOINING),
  clusterBinding('kubeadm:node-autoapprove-certificate-rotation', `${REQUESTS}:selfnodeclient`, NODES),
];

export const OBJECTS_OF_KUBE_PROXY: readonly PlainObject[] = [
  object('ServiceAccount', { name: 'kube-proxy', namespace: SYSTEM }),
  clusterBinding('kubeadm:node-proxier', 'system:node-proxier', account('kube-proxy')),
  ...readersOf('kube-proxy', 'kube-proxy', JOINING),
];

const dnsPort = (name: string, protocol: string, port = 53): object => ({ name, protocol, port, targetPort: port });

export const OBJECTS_OF_COREDNS: readonly PlainObject[] = [
  object('ServiceAccount', { name: 'coredns', namespace: SYSTEM }),
  clusterRole(
    'system:coredns',
    { apiGroups: [''], resources: ['endpoints', 'services', 'pods', 'namespaces'], verbs: WATCH },
    { apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'], verbs: WATCH },
  ),
  clusterBinding('system:coredns', 'system:coredns', account('coredns')),
  object(
    'Service',
    { name: 'kube-dns', namespace: SYSTEM },
    { spec: { selector: { 'k8s-app': 'kube-dns' }, ports: [dnsPort('dns', 'UDP'), dnsPort('dns-tcp', 'TCP')] } },
  ),
];

export const KUBEADM_OBJECTS: readonly PlainObject[] = [
  ...OBJECTS_OF_NODES,
  KUBELET_CLIENT_BINDING,
  ...OBJECTS_OF_KUBE_PROXY,
  ...OBJECTS_OF_COREDNS,
];
