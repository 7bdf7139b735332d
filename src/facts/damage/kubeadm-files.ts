import type { Role } from '../../model/cluster.ts';
import { ENCRYPTION_CONFIG } from '../../shell/remote-paths.ts';
import { KUBELET_SERVING_CERTIFICATE } from '../kubelet-addresses.ts';
import {
  CLUSTER_CA,
  KUBELET_CLIENT_CERTIFICATE,
  KUBELET_CONF,
  KUBELET_CONFIG,
  KUBELET_FLAGS,
  KUBERNETES_DIR,
  PKI_DIR,
  SHARED_PKI_FILES,
  manifestPath,
} from '../kubernetes-paths.ts';

/** A file that kubeadm or the kubelet makes on a node. kubewright's own files are in the ledger. */
export interface KubeadmFile {
  readonly path: string;
  readonly isOnWorkers?: true;
  readonly origin: Origin;
}

/** Where a lost file comes from. */
export type Origin =
  /** All control planes have the same one. Nothing may generate it. */
  | { readonly from: 'copy' }
  /** A phase of `kubeadm init` writes `paths`, if none of them exists. */
  | { readonly from: 'phase'; readonly phase: string; readonly paths: readonly string[] }
  /** A control plane signs it. */
  | { readonly from: 'signature' }
  /** It has only the CA, the server and the path of the kubelet's certificate. */
  | { readonly from: 'text' }
  /** The kubelet requests it if there is none. */
  | { readonly from: 'kubelet' };

/** Certificates of a control plane by their names in `PKI_DIR`, each with its CA. */
export const SIGNED_BY = {
  apiserver: 'ca',
  'apiserver-kubelet-client': 'ca',
  'front-proxy-client': 'front-proxy-ca',
  'apiserver-etcd-client': 'etcd/ca',
  'etcd/server': 'etcd/ca',
  'etcd/peer': 'etcd/ca',
  'etcd/healthcheck-client': 'etcd/ca',
} as const;

export const SIGNED_KUBECONFIGS = ['admin', 'controller-manager', 'scheduler'] as const;

export const MANIFEST_PHASES = {
  'kube-apiserver': 'control-plane apiserver',
  'kube-controller-manager': 'control-plane controller-manager',
  'kube-scheduler': 'control-plane scheduler',
  etcd: 'etcd local',
} as const;

export const KUBELET_PHASE = 'kubelet-start';

const ofPhase = (phase: string, ...paths: readonly string[]): readonly KubeadmFile[] =>
  paths.map((path) => ({ path, origin: { from: 'phase', phase, paths } }));

const COPY = { from: 'copy' } as const;

const OF_EVERY_NODE: readonly KubeadmFile[] = [
  { path: CLUSTER_CA, origin: COPY },
  { path: KUBELET_CONF, origin: { from: 'text' } },
  { path: KUBELET_CLIENT_CERTIFICATE, origin: { from: 'signature' } },
  { path: KUBELET_SERVING_CERTIFICATE, origin: { from: 'kubelet' } },
  ...ofPhase(KUBELET_PHASE, KUBELET_CONFIG),
  ...ofPhase(KUBELET_PHASE, KUBELET_FLAGS),
];

/** Not of kubeadm, but all control planes share it like a CA. */
export const ENCRYPTION_KEYS = ENCRYPTION_CONFIG;

const SHARED = [...SHARED_PKI_FILES.map((name) => `${PKI_DIR}/${name}`), ENCRYPTION_KEYS];

/** In the order in which they can be made. */
export const KUBEADM_FILES: readonly KubeadmFile[] = [
  ...SHARED.filter((path) => path !== CLUSTER_CA).map((path) => ({ path, origin: COPY })),
  ...OF_EVERY_NODE.map((file) => ({ ...file, isOnWorkers: true as const })),
  ...Object.keys(SIGNED_BY).flatMap((name) =>
    ofPhase(`certs ${name.replace('/', '-')}`, `${PKI_DIR}/${name}.crt`, `${PKI_DIR}/${name}.key`),
  ),
  ...SIGNED_KUBECONFIGS.flatMap((name) => ofPhase(`kubeconfig ${name}`, `${KUBERNETES_DIR}/${name}.conf`)),
  ...Object.entries(MANIFEST_PHASES).flatMap(([component, phase]) =>
    ofPhase(phase, manifestPath(component as keyof typeof MANIFEST_PHASES)),
  ),
];

export const kubeadmFilesOf = (role: Role): readonly KubeadmFile[] =>
  role === 'worker' ? KUBEADM_FILES.filter(({ isOnWorkers }) => isOnWorkers) : KUBEADM_FILES;

export const originOf = (path: string): Origin | undefined => KUBEADM_FILES.find((file) => file.path === path)?.origin;
