import type { ImageRole } from '../catalogue/release.ts';
import type { BinaryName, ImageArchiveName } from './artifact.ts';
import type { ImageDefinition } from './image-definition.ts';

const PROGRAMS = 'usr/local/bin';
/** Go programs and libraries need `/tmp`, which upstream's base images also have. */
const withTmp = { tmp: 0o1777 } as const;
const OWNER_OF_NOTHING = '65535:65535';

function controlPlane(role: ImageRole & BinaryName): ImageDefinition {
  return { role, files: { [`${PROGRAMS}/${role}`]: role }, directories: withTmp, entrypoint: [role] };
}

const pause: ImageDefinition = {
  role: 'pause',
  files: { pause: 'pause' },
  entrypoint: ['/pause'],
  user: OWNER_OF_NOTHING,
};

const etcd: ImageDefinition = {
  role: 'etcd',
  files: { [`${PROGRAMS}/etcd`]: 'etcd', [`${PROGRAMS}/etcdctl`]: 'etcdctl', [`${PROGRAMS}/etcdutl`]: 'etcdutl' },
  directories: withTmp,
  entrypoint: ['etcd'],
};

/** Runs only until kubeadm upgrades etcd, so it needs none of the tools. */
const etcdBridge: ImageDefinition = {
  role: 'etcd-bridge',
  files: { [`${PROGRAMS}/etcd`]: 'etcd-bridge' },
  directories: withTmp,
  entrypoint: ['etcd'],
};

const kubeProxy: ImageDefinition = {
  role: 'kube-proxy',
  base: 'image-base',
  files: { [`${PROGRAMS}/kube-proxy`]: 'kube-proxy' },
  entrypoint: ['kube-proxy'],
};

const flannel: ImageDefinition = {
  role: 'flannel',
  base: 'image-base',
  files: { 'opt/bin/flanneld': 'flanneld' },
  entrypoint: ['/opt/bin/flanneld'],
};

/**
 * Uses the same base as flannel, because the manifest copies the plugin with `cp`. Hosts store that layer only once.
 */
const flannelCniPlugin: ImageDefinition = {
  role: 'flannel-cni-plugin',
  base: 'image-base',
  files: { flannel: 'cni-flannel' },
  entrypoint: ['/flannel'],
};

const kubeRouter: ImageDefinition = {
  role: 'kube-router',
  base: 'image-base',
  tools: 'image-ipset',
  files: { [`${PROGRAMS}/kube-router`]: 'kube-router' },
  entrypoint: [`/${PROGRAMS}/kube-router`],
};

const coredns: ImageDefinition = {
  role: 'coredns',
  files: { coredns: 'coredns' },
  directories: withTmp,
  entrypoint: ['/coredns'],
};

const metricsServer: ImageDefinition = {
  role: 'metrics-server',
  files: { 'metrics-server': 'metrics-server' },
  directories: withTmp,
  entrypoint: ['/metrics-server'],
};

const agnhost: ImageDefinition = {
  role: 'agnhost',
  files: { agnhost: 'agnhost' },
  directories: { ...withTmp, uploads: 0o755 },
  entrypoint: ['/agnhost'],
  command: ['pause'],
};

/**
 * The images as kubewright 0.1.0 assembled them. Its locks hold clusters to these bytes, so nothing in this file may
 * change. They get only what they need to start, and differ from upstream's in users and entry points.
 */
export const firstArchiveImages: Readonly<Partial<Record<ImageArchiveName, readonly ImageDefinition[]>>> = {
  'images-control-plane': [
    pause,
    controlPlane('kube-apiserver'),
    controlPlane('kube-controller-manager'),
    controlPlane('kube-scheduler'),
    etcd,
  ],
  'images-node': [pause, kubeProxy, flannel, flannelCniPlugin, coredns, metricsServer, agnhost],
  'images-policy': [kubeRouter],
  'images-etcd-bridge': [etcdBridge],
};
