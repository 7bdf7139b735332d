import { etcdAloneKind } from './actions/etcd-alone.ts';
import { etcdCompactedKind, etcdDefragmentedKind } from './actions/etcd-database.ts';

export const backupKinds = {
  'etcd-alone': etcdAloneKind,
  'etcd-compacted': etcdCompactedKind,
  'etcd-defragmented': etcdDefragmentedKind,
};
