import { etcdAloneKind } from './actions/etcd-alone.ts';
import { etcdAlarmAbsentKind, etcdCompactedKind, etcdDefragmentedKind } from './actions/etcd-database.ts';

export const backupKinds = {
  'etcd-alarm-absent': etcdAlarmAbsentKind,
  'etcd-alone': etcdAloneKind,
  'etcd-compacted': etcdCompactedKind,
  'etcd-defragmented': etcdDefragmentedKind,
};
