import * as fc from 'fast-check';
import { node, path, type AnyFields } from '../../../actions/testing/any-values.ts';
import type { backupKinds } from '../kinds.ts';

export const anyBackupFields: AnyFields<keyof typeof backupKinds> = {
  'etcd-alone': fc.record({ node, others: fc.subarray(['cp-2', 'cp-3']), directory: path }),
  'etcd-compacted': fc.constant({}),
  'etcd-defragmented': fc.record({ node }),
};
