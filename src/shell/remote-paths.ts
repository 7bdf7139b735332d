/** kubewright's paths on a host. */
export const STATE_DIR = '/var/lib/kubewright';
export const CONFIG_DIR = '/etc/kubewright';
/** A control plane's copy of its settings and versions, for repairs. */
export const APPLIED_COPY = `${CONFIG_DIR}/applied.json`;
/**
 * Files that the API server reads besides its PKI.
 * Its static pod mounts the whole directory, because a single mounted file would never change there.
 */
export const API_SERVER_DIR = `${CONFIG_DIR}/api-server` as const;
export const AUDIT_POLICY = `${API_SERVER_DIR}/audit-policy.yaml` as const;
/** Exists only if kubewright enforces a Pod Security Standard. */
export const ADMISSION_CONFIG = `${API_SERVER_DIR}/admission.yaml` as const;
/** Keys with which API servers encrypt Secrets. */
export const ENCRYPTION_CONFIG = `${API_SERVER_DIR}/encryption.json` as const;
/** One line of JSON about the run that holds the host, or held it last. */
export const RUN_LOCK = `${STATE_DIR}/lock.json`;
export const BLOB_DIR = `${STATE_DIR}/blobs`;
export const LEDGER = `${STATE_DIR}/ledger.jsonl`;
export const BACKUP_DIR = `${STATE_DIR}/backup`;
/** Salt for digests of secrets. It never leaves the machine. */
export const SALT = `${STATE_DIR}/salt`;
/** Snapshots of etcd that a control plane has of its own member. They contain every object of the cluster. */
export const SNAPSHOT_DIR = `${STATE_DIR}/snapshots`;
/** Time and size of the last good snapshot, as JSON. */
export const LAST_SNAPSHOT = `${SNAPSHOT_DIR}/last.json`;
/** `starting`, `ok` or `failed WHY`, while the service for snapshots runs. */
export const SNAPSHOT_STATE = '/run/kubewright-etcd-snapshots/state';
/** The last snapshot that was uploaded, as JSON. */
export const LAST_UPLOAD = `${SNAPSHOT_DIR}/uploaded.json`;
/** Why the last upload failed, as JSON. It is gone after the next successful one. */
export const FAILED_UPLOAD = `${SNAPSHOT_DIR}/upload-failed.json`;
/** The access key for uploads: its ID, then its secret part, each on a line. */
export const UPLOAD_LOGIN = `${CONFIG_DIR}/upload-login`;
/** Copies of original files that a reset could not restore, for the user. */
export const KEPT_DIR = `${STATE_DIR}/kept`;
/** Where development versions kept the snapshots from before an upgrade. */
export const OLD_SNAPSHOT_DIR = `${STATE_DIR}/etcd-snapshots`;
/**
 * Marks that exist from before kubeadm starts until it has succeeded. On a host with such a mark, kubewright may clean
 * up what kubeadm left. Without one, the host may be a member of any cluster, and kubewright does not touch it.
 */
export const INIT_MARK = `${STATE_DIR}/init-begun`;
export const JOIN_MARK = `${STATE_DIR}/join-begun`;
/**
 * Exists from before etcd gets the data of a backup until the whole cluster is restored.
 * It contains the digest of the backup's manifest.
 */
export const RESTORE_MARK = `${STATE_DIR}/restore-begun`;
/** Programs by digest. PATH has links into it, so the target of a link shows the digest. */
export const STORE_DIR = '/usr/local/lib/kubewright/store';
export const RECORD_INPUTS = '/usr/local/lib/kubewright/record-inputs';
export const SNAPSHOT_ETCD = '/usr/local/lib/kubewright/snapshot-etcd';
export const UPLOAD_SNAPSHOTS = '/usr/local/lib/kubewright/upload-snapshots';
/** Not in the PATH, where users may have their own. */
export const AGE = '/usr/local/lib/kubewright/age';
export const APPROVE_KUBELETS = '/usr/local/lib/kubewright/approve-kubelets';
export const RENEW_CERTIFICATES = '/usr/local/lib/kubewright/renew-certificates';
export const END_TRAFFIC = '/usr/local/lib/kubewright/end-traffic';
/** On a tmpfs: the inputs with which each unit's process was started. */
export const INPUTS_DIR = '/run/kubewright/inputs';
/** Where the API proxy answers questions about its upstreams. Only root can ask. */
export const API_PROXY_SOCKET = '/run/kubewright/api-proxy.sock';

/**
 * The old manifests of a control plane during its upgrade. While the directory exists, that upgrade is not finished.
 */
export const UPGRADE_DIR = `${STATE_DIR}/upgrade`;

/** The node has started pods before its upgrade, and none since. Users often reboot such a node before the next run. */
export const UPGRADE_UNPROVEN = `${STATE_DIR}/upgrade-unproven`;

/** What a step needs to undo its change, until it keeps the change. A unit undoes it after a reboot. */
export const ROLLBACK_DIR = `${STATE_DIR}/way-back`;
export const ROLLBACK_UNIT = '/etc/systemd/system/kubewright-way-back.service';
export const ROLLBACK_LINK = '/etc/systemd/system/multi-user.target.wants/kubewright-way-back.service';

export const KUBELET_DROP_IN = '/etc/systemd/system/kubelet.service.d/10-kubeadm.conf';

/**
 * Shell that sets `$kw_kubelet_data` to the folder in which this node's kubelet keeps its pods.
 * Certificates and settings are always in /var/lib/kubelet.
 */
export const KUBELET_DATA_SHELL =
  `kw_kubelet_data=$(sed -n 's/^ExecStart=.* --root-dir=\\([^ ]*\\).*/\\1/p' ${KUBELET_DROP_IN} 2>/dev/null) || :; ` +
  '[ -n "$kw_kubelet_data" ] || kw_kubelet_data=/var/lib/kubelet';

export const KUBELET_CONFIG_FILE = '/var/lib/kubelet/config.yaml';
export const RUNTIME_CONFIG_FILE = '/etc/containerd/config.toml';
export const RUNTIME_DROP_IN = '/etc/containerd/conf.d/10-kubewright.toml';

/** Shell that sets `$kw_runtime_data` to the folder in which containerd keeps images. */
export const RUNTIME_DATA_SHELL = String.raw`kw_runtime_data=$(sed -n 's/^root *= *.\(.*\).$/\1/p' ${RUNTIME_CONFIG_FILE} ${RUNTIME_DROP_IN} 2>/dev/null | tail -n 1)
[ -n "$kw_runtime_data" ] || kw_runtime_data=/var/lib/containerd`;

/** Paths on a host. Tests use their own root. */
export interface HostLayout {
  /** Emptied by a restart: runs, their inputs, locks of `flock`. */
  readonly runDir: string;
  /** Kept over restarts: lock, blobs, ledger. */
  readonly stateDir: string;
  /** `PATH` of every script; a shell started by sshd may lack the `sbin` directories. */
  readonly path: string;
}

export const hostLayout: HostLayout = {
  runDir: '/run/kubewright',
  stateDir: STATE_DIR,
  path: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
};
