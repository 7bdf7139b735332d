import { ETCD_DATA } from '../../facts/kubernetes-paths.ts';
import { command } from '../../shell/quote.ts';
import { INIT_MARK, STATE_DIR } from '../../shell/remote-paths.ts';
import { DRIFTED_EXIT, type MeansKind } from '../kind.ts';
import {
  memberFlags,
  openWorkShell,
  PLACE_DATA_SHELL,
  startEtcdShell,
  WORK_DIR,
  type FirstMember,
} from './etcd-data-shell.ts';

/**
 * Makes the data of an empty etcd cluster, with a process of this script.
 * So no manifest ever has to allow a start without data, and etcd needs no restart after `kubeadm init`.
 */
export interface EtcdFoundedAction extends FirstMember {
  readonly kind: 'etcd-founded';
}

/** Replaces kubeadm's check. It comes before the mark, which allows a later run to delete the data. */
const EXPECT_EMPTY = `for entry in ${ETCD_DATA}/*; do
  case $entry in ${WORK_DIR} | */lost+found) continue ;; esac
  [ ! -e "$entry" ] || { echo '${ETCD_DATA} is not empty'; exit ${DRIFTED_EXIT}; }
done`;

export const etcdFoundedKind: MeansKind<EtcdFoundedAction> = {
  words: ({ node }) => `create the data of a new etcd cluster on ${node}`,
  effects: 'none',
  details: ({ node, peerURL }) => ({ command: command('etcd', '--initial-cluster', `${node}=${peerURL}`) }),
  script: (action) => ({
    shell: [
      EXPECT_EMPTY,
      `${command('kw_ledger', INIT_MARK, 'mark')}; : > ${INIT_MARK}; sync ${INIT_MARK} ${STATE_DIR}`,
      openWorkShell(action),
      startEtcdShell(memberFlags(action)),
      PLACE_DATA_SHELL,
    ].join('\n'),
  }),
};
