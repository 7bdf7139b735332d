import type { Action } from '../../../actions/action.ts';

export const etcdExamples: readonly Action[] = [
  { kind: 'etcd-alone', node: 'cp-1', others: ['cp-2', 'cp-3'], directory: '/var/lib/kubewright/kept/etcd-3-42' },
  { kind: 'etcd-compacted' },
  { kind: 'etcd-defragmented', node: 'cp-2' },
];
