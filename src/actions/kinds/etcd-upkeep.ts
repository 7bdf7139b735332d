import { clusterKey, fileKey } from '../../facts/keys.ts';
import { ETCD_DATA } from '../../facts/kubernetes-paths.ts';
import { DISARM_SHELL, handOverShell } from '../../shell/etcd-shell.ts';
import { fixedEtcdctlAt, OWN_MEMBER } from '../../shell/kubectl.ts';
import { command, quote } from '../../shell/quote.ts';
import { OLD_SNAPSHOT_DIR, SNAPSHOT_DIR } from '../../shell/remote-paths.ts';
import { setMode } from '../../shell/set-mode.ts';
import { SNAPSHOT_SECONDS, snapshotShell } from '../../shell/snapshot-shell.ts';
import { sha256 } from '../../util/sha256.ts';
import { doneIf, type Kind, type MeansKind } from '../kind.ts';
import { withFile, withHost, withMembers } from '../predict.ts';

/** No member of etcd has the alarm NOSPACE. */
export interface EtcdAlarmAbsentAction {
  readonly kind: 'etcd-alarm-absent';
}

export const etcdAlarmAbsentKind: Kind<EtcdAlarmAbsentAction> = {
  words: () => 'disarm the alarm NOSPACE of etcd, so that it accepts changes again',
  effects: 'none',
  details: () => ({ command: 'etcdctl alarm disarm' }),
  progress: (_action, reading) => {
    const fact = reading.read(
      clusterKey(
        'alarm NOSPACE of etcd',
        ({ etcdMembers }) =>
          etcdMembers.state === 'known'
            ? etcdMembers.value.some(({ alarms = [] }) => alarms.includes('NOSPACE'))
              ? 'yes'
              : 'no'
            : 'unknown',
        String,
      ),
    );
    if (fact.state !== 'known' || fact.value === 'unknown') return 'unknown';
    return fact.value === 'yes' ? 'absent' : 'done';
  },
  script: () => ({ shell: DISARM_SHELL }),
  predict: (_action, view) =>
    withMembers(view, ({ alarms = [], ...member }) => {
      const others = alarms.filter((alarm) => alarm !== 'NOSPACE');
      return { ...member, ...(others.length > 0 && { alarms: others }) };
    }),
};

/** `/var/lib/etcd` is a link to another folder, so kubeadm, backups and `reset` need no other path. */
export interface EtcdFolderAction {
  readonly kind: 'etcd-folder';
  readonly folder: string;
  /** The member of this node runs in that folder already. */
  readonly hasMember: boolean;
}

export const etcdFolderKind: Kind<EtcdFolderAction> = {
  words: ({ folder }) => `make ${ETCD_DATA} a link to ${folder}`,
  effects: 'none',
  details: ({ folder }) => ({ command: command('ln', '-sT', folder, ETCD_DATA) }),
  probes: () => [{ probe: 'file', path: ETCD_DATA, text: false }],
  progress: ({ folder }, reading) =>
    doneIf(reading.read(fileKey(ETCD_DATA)), (value) => value.type === 'link' && value.target === folder),
  // `reset` empties the folder, and kubeadm joins only with an empty one.
  script: ({ folder, hasMember }) => ({
    shell: `kw_ground; folder=${quote(folder)}
mkdir -p "$folder"; rmdir "$folder/lost+found" 2> /dev/null || :
other=$(find "$folder/" -mindepth 1 -maxdepth 1${hasMember ? ' ! -name member' : ''} | head -n 1)
[ -z "$other" ] || { printf 'etcd needs a folder of its own. Move %s away\\n' "$other"; exit 1; }
${setMode(folder, '700')}
if [ -d ${ETCD_DATA} ] && [ ! -L ${ETCD_DATA} ]; then
  kw_ledger ${ETCD_DATA} tree ${sha256(folder)}
  rmdir ${ETCD_DATA} ||
    { echo '${ETCD_DATA} has a disk or files. Move them away, or leave out controlPlane.etcd.dataDir'; exit 1; }
fi
ln -sfT "$folder" ${ETCD_DATA}; sync "$(dirname ${ETCD_DATA})"`,
  }),
  predict: ({ folder, hasMember }, view) =>
    withHost(withFile(view, ETCD_DATA, { type: 'link', target: folder, targetSizeBytes: undefined }), () => ({
      hasEtcdData: hasMember,
    })),
};

/** Another member leads etcd, if one can. Otherwise all writes would wait for an election when this one stops. */
export interface EtcdHandedOverAction {
  readonly kind: 'etcd-handed-over';
  readonly node: string;
}

export const etcdHandedOverKind: MeansKind<EtcdHandedOverAction> = {
  words: ({ node }) => `hand over the leadership of etcd, if ${node} has it`,
  effects: 'none',
  details: () => ({ command: 'etcdctl move-leader ID' }),
  script: ({ node }) => ({ shell: handOverShell(node) }),
};

/** A snapshot of etcd on the disk of a control plane, before something that only a snapshot can undo. */
export interface EtcdSavedAction {
  readonly kind: 'etcd-saved';
  readonly node: string;
  /** Of the file, without its ending. */
  readonly name: string;
  /** Removes the snapshots from before upgrades, except those whose names begin with this. */
  readonly keepsOnly?: string;
  /** No outage depends on this run, so it fails if the kubelet would evict pods because of the snapshot. */
  readonly canWait?: true;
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
  effects: 'none',
  details: (action) => ({ command: fixedEtcdctlAt(action.server ?? OWN_MEMBER, 'snapshot', 'save', pathOf(action)) }),
  lasts: () => ({ mostSeconds: SNAPSHOT_SECONDS }),
  script: ({ name, keepsOnly, canWait, server = OWN_MEMBER }) => ({
    shell: [
      'umask 077',
      snapshotShell(server),
      `kw_snapshot ${quote(name)}${canWait ? ' can-wait' : ''}`,
      ...(keepsOnly === undefined ? [] : [removeOthers(keepsOnly)]),
    ].join('\n'),
  }),
};
