import type { Part } from '../part.ts';

/** One member on every control plane, as a static pod. */
export const stackedEtcd: Part = {
  name: 'etcd',
  owner: 'kubewright',
  artifacts: { programs: ['etcdctl'] },
  ports: [
    { port: 2379, protocol: 'tcp', owner: 'etcd, for its clients', on: 'control-plane', from: 'control-plane' },
    { port: 2380, protocol: 'tcp', owner: 'etcd, for its members', on: 'control-plane', from: 'control-plane' },
    { port: 2381, protocol: 'tcp', owner: 'etcd, for its figures', on: 'control-plane', from: 'itself' },
  ],
  leftovers: { directories: ['/var/lib/etcd'] },
};
