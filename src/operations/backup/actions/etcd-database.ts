import type { Kind, MeansKind } from '../../../actions/kind.ts';
import { withMembers } from '../../../actions/predict.ts';
import { clusterKey } from '../../../facts/keys.ts';
import { isWorthDefragmenting } from '../../../model/etcd.ts';
import { COMPACT_SHELL, defragShell, WHOLE_DATABASE_SECONDS } from '../../../shell/etcd-shell.ts';

/** The database of this node's etcd member has few free pages. */
export interface EtcdDefragmentedAction {
  readonly kind: 'etcd-defragmented';
  readonly node: string;
}

/** etcd has no old revisions. The API server removes them every five minutes, but cannot while there is an alarm. */
export interface EtcdCompactedAction {
  readonly kind: 'etcd-compacted';
}

/** The gate, the handover and the wait for the member need time too. */
const MORE_SECONDS = 180;

export const etcdDefragmentedKind: Kind<EtcdDefragmentedAction> = {
  words: ({ node }) => `defragment the etcd database of ${node}`,
  effects: {
    interrupts: 'service',
    disrupts: () => ['etcd'],
  },
  details: () => ({ command: 'etcdctl defrag' }),
  progress: ({ node }, reading) => {
    const fact = reading.read(
      clusterKey(
        `whether the etcd database of ${node} is fragmented`,
        ({ etcdMembers }) => {
          if (etcdMembers.state !== 'known') return 'unknown';
          const database = etcdMembers.value.find(({ name }) => name === node)?.database;
          return database !== undefined && isWorthDefragmenting(database) ? 'yes' : 'no';
        },
        String,
      ),
    );
    if (fact.state !== 'known' || fact.value === 'unknown') return 'unknown';
    return fact.value === 'yes' ? 'absent' : 'done';
  },
  lasts: () => ({ mostSeconds: WHOLE_DATABASE_SECONDS + MORE_SECONDS }),
  script: ({ node }) => ({ shell: defragShell(node) }),
  predict: ({ node }, view) =>
    withMembers(view, (member) =>
      member.name === node && member.database !== undefined
        ? { ...member, database: { ...member.database, sizeBytes: member.database.usedBytes } }
        : member,
    ),
};

export const etcdCompactedKind: MeansKind<EtcdCompactedAction> = {
  words: () => 'remove old revisions from etcd',
  effects: 'none',
  details: () => ({ command: 'etcdctl compact REVISION' }),
  lasts: () => ({ mostSeconds: WHOLE_DATABASE_SECONDS + MORE_SECONDS }),
  script: () => ({ shell: COMPACT_SHELL }),
  // How much is left is not known before, so every member is defragmented afterwards.
  predict: (_action, view) =>
    withMembers(view, (member) =>
      member.database === undefined ? member : { ...member, database: { ...member.database, usedBytes: 0 } },
    ),
};
