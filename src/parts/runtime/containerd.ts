import type { Part } from '../part.ts';

export const containerd: Part = {
  name: 'containerd',
  owner: 'kubewright',
  kernelFeatures: { overlay: 'file systems of containers' },
  artifacts: { programs: ['containerd', 'containerd-shim-runc-v2', 'ctr', 'runc'], nodeImages: ['pause'] },
  leftovers: { directories: ['/opt/containerd', '/run/containerd', '/run/nri', '/var/lib/containerd'] },
};
