import { OWN_MEMBER, fixedEtcdctlAt } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { OLD_SNAPSHOT_DIR, SNAPSHOT_DIR } from '../../shell/remote-paths.ts';
import { SNAPSHOT_SECONDS, snapshotShell } from '../../shell/snapshot-shell.ts';
import type { MeansKind } from '../kind.ts';

/** A snapshot of etcd on the disk of a control plane, before something that only a snapshot can undo. */
export interface EtcdSavedAction {
  readonly kind: 'etcd-saved';
  readonly node: string;
  /** Of the file, without its ending. */
  readonly name: string;
  /** Removes the snapshots from before upgrades, except those whose names begin with this. */
  readonly keepsOnly?: string;
  /** The URL of a member, for a control plane that has none yet. */
  readonly server?: string;
}

const pathOf = ({ name }: EtcdSavedAction): string => `${SNAPSHOT_DIR}/${name}.db`;

/** Names that begin with `before-` and a version. */
const removeOthers = (start: string): string => `for old in ${SNAPSHOT_DIR}/before-[0-9]* ${OLD_SNAPSHOT_DIR}/*; do
  case \${old##*/} in ${quote(start)}*) ;; *) rm -f "$old" ;; esac
done
rmdir ${OLD_SNAPSHOT_DIR} 2> /dev/null || :`;

export const etcdSavedKind: MeansKind<EtcdSavedAction> = {
  words: (action) => `save etcd in ${pathOf(action)} on ${action.node}, and check the snapshot`,
  details: (action) => ({ command: fixedEtcdctlAt(action.server ?? OWN_MEMBER, 'snapshot', 'save', pathOf(action)) }),
  probes: () => [],
  lasts: () => ({ mostSeconds: SNAPSHOT_SECONDS }),
  script: ({ name, keepsOnly, server = OWN_MEMBER }) => ({
    shell: [
      'umask 077',
      snapshotShell(server),
      `kw_snapshot ${quote(name)}`,
      ...(keepsOnly === undefined ? [] : [removeOthers(keepsOnly)]),
    ].join('\n'),
    inputs: [],
  }),
};
