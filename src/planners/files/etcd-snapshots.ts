import { ETCD_SNAPSHOTS_UNIT } from '../../facts/etcd-snapshots.ts';
import type { SnapshotSchedule } from '../../model/cluster.ts';
import { fixedEtcdctl } from '../../shell/kubectl.ts';
import { PIDS_SHELL } from '../../shell/pod-processes.ts';
import { LAST_SNAPSHOT, SNAPSHOT_DIR, SNAPSHOT_ETCD, SNAPSHOT_STATE } from '../../shell/remote-paths.ts';
import { SNAPSHOT_ORDER_SHELL, SNAPSHOT_SHELL, MEMBER_STATE_SHELL } from '../../shell/snapshot-shell.ts';
import type { NodeFile } from '../documents/patches.ts';
import { quietService } from './quiet-service.ts';
import { shellFile } from '../../shell/shell-file.ts';

const UNIT_PATH = `/etc/systemd/system/${ETCD_SNAPSHOTS_UNIT}`;

/** The files that the service is started with. */
export const ETCD_SNAPSHOTS_INPUTS: readonly string[] = [SNAPSHOT_ETCD, UNIT_PATH];

const BINDINGS = '/registry/clusterrolebindings';
const firstKey = (...words: readonly string[]): string => fixedEtcdctl('get', '--keys-only', '--limit=1', ...words);

/**
 * `is_empty`: 0 if etcd has started without the data of the cluster, 1 if it has the data, 2 if it does not answer.
 * Such a member has no key at all, or `cluster-admin`, which every API server creates, and nothing of kubeadm.
 * An adopted cluster may lack kubeadm's bindings or its ConfigMap, or have another prefix than `/registry`.
 */
const IS_EMPTY = `is_empty() {
  key=$(${firstKey('--prefix', `${BINDINGS}/kubeadm:`)}) || return 2
  [ -n "$key" ] || key=$(${firstKey('/registry/configmaps/kube-system/kubeadm-config')}) || return 2
  [ -z "$key" ] || return 1
  key=$(${firstKey(`${BINDINGS}/cluster-admin`)}) || return 2
  [ -z "$key" ] || return 0
  key=$(${firstKey('--from-key', '')}) || return 2
  [ -z "$key" ]
}`;

/**
 * A service with its own clock instead of a systemd timer. It makes up for a snapshot that was due while the machine
 * was off, and tries again after a failure. Like all units of kubewright, it shows with which settings it has started.
 */
const scriptOf = ({ reservePercent = 0 }: SnapshotSchedule): string =>
  shellFile('planners/files/snapshot-etcd.sh', {
    values: { SNAPSHOT_DIR, LAST_SNAPSHOT, SNAPSHOT_STATE, RESERVE_PERCENT: reservePercent },
    shell: { PIDS_SHELL, SNAPSHOT_SHELL, SNAPSHOT_ORDER_SHELL, MEMBER_STATE_SHELL, IS_EMPTY },
  });

/** systemd removes the folder of the state when the service ends. */
const STATE_FOLDER = `RuntimeDirectory=${SNAPSHOT_STATE.split('/').at(-2)}\n`;

const unitText = ({ everyHours, keep, upload }: SnapshotSchedule, node: string): string =>
  quietService({
    unit: ETCD_SNAPSHOTS_UNIT,
    inputs: ETCD_SNAPSHOTS_INPUTS,
    description: 'Takes snapshots of etcd on this control plane',
    settings: { everyHours, keep },
    more: STATE_FOLDER,
    start: `${SNAPSHOT_ETCD} ${everyHours} ${keep}${upload === undefined ? '' : ` ${node}`}`,
  });

export function etcdSnapshotFiles(schedule: SnapshotSchedule, node: string): readonly NodeFile[] {
  return [
    { path: SNAPSHOT_ETCD, mode: '755', text: scriptOf(schedule) },
    { path: UNIT_PATH, mode: '644', text: unitText(schedule, node) },
  ];
}
