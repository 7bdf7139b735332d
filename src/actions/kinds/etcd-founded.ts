import { ETCD_DATA } from '../../facts/kubernetes-paths.ts';
import { command } from '../../shell/quote.ts';
import { INIT_MARK, STATE_DIR } from '../../shell/remote-paths.ts';
import { DRIFTED_EXIT, type MeansKind } from '../kind.ts';
import {
  askEtcd,
  memberFlags,
  MOVE_DATA_SHELL,
  openWorkShell,
  restoreSnapshotShell,
  startEtcdShell,
  STOP_ETCD_SHELL,
  WORK_DIR,
  type FirstMember,
} from './etcd-data-shell.ts';

/**
 * Makes the data of one member of an empty etcd cluster, without a connection to the others.
 * So all members can start together, and no manifest ever has to allow a start without data.
 */
export interface EtcdFoundedAction extends FirstMember {
  readonly kind: 'etcd-founded';
  /** All members as `NAME=PEER_URL`, with this one. etcd derives its IDs from this list. */
  readonly members: readonly string[];
}

/** Replaces kubeadm's check. It comes before the mark, which allows a later run to delete the data. */
const EXPECT_EMPTY = `for entry in ${ETCD_DATA}/*; do
  case $entry in ${WORK_DIR} | */lost+found) continue ;; esac
  [ ! -e "$entry" ] || { echo '${ETCD_DATA} is not empty'; exit ${DRIFTED_EXIT}; }
done`;

/** A single member elects itself at its next tick. */
const QUICK_ELECTION = ['--heartbeat-interval', '10', '--election-timeout', '100'];

/**
 * etcd writes its versions a moment after its start. All members must have them, because a leader that has them never
 * sends them again.
 */
const AWAIT_VERSIONS = `has_versions() { ${askEtcd('endpoint', 'status', '-w', 'json')} | grep -q '"storageVersion":"[0-9]'; }
kw_pause=0.1 kw_until 60 'etcd records its version' has_versions`;

export const etcdFoundedKind: MeansKind<EtcdFoundedAction> = {
  words: ({ node }) => `create the data of a new etcd cluster on ${node}`,
  effects: 'none',
  details: ({ members }) => ({
    command: command('etcdutl', 'snapshot', 'restore', 'EMPTY_SNAPSHOT', '--initial-cluster', members.join(',')),
  }),
  script: (action) => ({
    shell: [
      EXPECT_EMPTY,
      `${command('kw_ledger', INIT_MARK, 'mark')}; : > ${INIT_MARK}; sync ${INIT_MARK} ${STATE_DIR}`,
      openWorkShell(action),
      startEtcdShell([...memberFlags(action), ...QUICK_ELECTION]),
      AWAIT_VERSIONS,
      `${askEtcd('snapshot', 'save', 'snapshot.db')} > save.log 2>&1 || { tail -n 3 save.log; exit 1; }`,
      STOP_ETCD_SHELL,
      'rm -rf data',
      restoreSnapshotShell(memberFlags(action, action.members)),
      // etcdutl does not write all of it through to the disk.
      'find data -exec sync {} +',
      MOVE_DATA_SHELL,
    ].join('\n'),
  }),
};
