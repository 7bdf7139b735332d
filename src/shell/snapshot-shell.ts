import { EVICTION_SHELL } from './eviction-shell.ts';
import { OWN_MEMBER, fixedEtcdctl, fixedEtcdctlAt } from './kubectl.ts';
import { quote } from './quote.ts';
import { ENCRYPTION_CONFIG, OLD_SNAPSHOT_DIR, SNAPSHOT_DIR } from './remote-paths.ts';
import { shellFile } from './shell-file.ts';

/** etcd reads its whole database. */
export const SNAPSHOT_SECONDS = 600;
/** CAs and service account keys. */
const PKI_DIR = '/etc/kubernetes/pki';

export const snapshotShell = (server: string): string =>
  shellFile('shell/snapshot.sh', {
    values: { SNAPSHOT_DIR, ENCRYPTION_CONFIG, PKI_DIR },
    shell: {
      EVICTION_SHELL,
      ASK_QUORUM: fixedEtcdctlAt(server, 'get', 'kubewright'),
      ASK_STATUS: fixedEtcdctlAt(server, 'endpoint', 'status', '-w', 'json'),
      SAVE: fixedEtcdctlAt(server, `--command-timeout=${SNAPSHOT_SECONDS}s`, 'snapshot', 'save'),
    },
  });

/** For the member of this control plane. */
export const SNAPSHOT_SHELL = snapshotShell(OWN_MEMBER);

/**
 * `kw_snapshots`: the snapshots that the schedule has taken, the oldest first. After a clock was corrected, some may be
 * from the future. They count as the oldest. Otherwise, they would stay, and every new one would be deleted at once.
 */
export const SNAPSHOT_ORDER_SHELL = `kw_snapshots() {
  find -H ${SNAPSHOT_DIR} -maxdepth 1 -name 'etcd-*.db' \\( -newermt '+1 minute' \
-printf '0 %p\\n' -o -printf '%T@ %p\\n' \\) | sort -n | cut -d ' ' -f 2
}`;

const API_SERVER_MANIFEST = '/etc/kubernetes/manifests/kube-apiserver.yaml';
const longEtcdctl = (...words: readonly string[]): string =>
  fixedEtcdctl(`--command-timeout=${SNAPSHOT_SECONDS}s`, ...words);

/**
 * `kw_witness`: prints what the running member has at its current revision, as a part of the manifest of a backup
 * (`contract/backup.ts`). A snapshot that is taken afterwards must have the same.
 * Prints nothing if the member does not answer.
 */
export const MEMBER_STATE_SHELL = `kw_number() { printf %s "$1" \
| sed -n "s/.*\\"$2\\" *: *\\(-\\{0,1\\}[0-9][0-9]*\\).*/\\1/p" | head -n 1; }
kw_witness() {
  status=$(${fixedEtcdctl('-w', 'json', 'endpoint', 'status')}) && revision=$(kw_number "$status" revision) || return 1
  hash=$(${longEtcdctl('-w', 'json', 'endpoint', 'hashkv')} --rev="$revision") || return 1
  keys=$(${longEtcdctl('-w', 'fields', 'get', '--from-key', '--count-only')} --rev="$revision" '') || return 1
  # The ID has 64 bits without a sign. The shell reads only smaller numbers, but calculates with 64 bits.
  id=$(kw_number "$status" cluster_id); high=\${id%??????????}
  printf '"kubernetes":"%s","etcd":{"node":"%s","version":"%s",\
"clusterId":"%x","revision":%s,"keys":%s,"hash":%s,"compactRevision":%s}\\n' \\
    "$(sed -n 's/^ *image: .*kube-apiserver:v\\([0-9.]*\\(-rc[0-9.]*\\)*\\).*$/\\1/p' \
${API_SERVER_MANIFEST} | head -n 1)" \\
    "$1" "$(printf %s "$status" \
| sed -n 's/.*"version":"\\([0-9.]*\\)".*/\\1/p')" "$((high * 10000000000 + 1\${id#"$high"} - 10000000000))" \\
    "$revision" "$(kw_number "$keys" Count)" "$(kw_number "$hash" hash)" "$(kw_number "$hash" compact_revision)"
}`;

/**
 * Prints the snapshots on this control plane, one a line: path, size in bytes,
 * and the seconds since 1970 when it was complete.
 */
export const LIST_SNAPSHOTS =
  `find -H ${SNAPSHOT_DIR} ${OLD_SNAPSHOT_DIR} -maxdepth 1 -name '*.db' ! ` +
  "-name 'new.*' -printf '%p %s %T@\\n' 2> /dev/null | sort; :";

/** Writes a snapshot on this control plane to `$KW_OUT`. */
export const sendSnapshot = (path: string): string => `cat ${quote(path)} > "$KW_OUT"`;

/**
 * Prints the keys of the cluster as they were when a snapshot was taken, one file a line: its path on a control plane
 * and its content in base64. For snapshots of development versions, which lack them,
 * prints the keys that the node has now.
 */
export function snapshotKeysShell(path: string, names: readonly string[]): string {
  return [
    `base=${quote(path.replace(/\.db$/, ''))}; e=${ENCRYPTION_CONFIG}`,
    `for f in ${names.map(quote).join(' ')}; do`,
    `  printf '%s ' "${PKI_DIR}/$f"; if [ -f "$base.pki.tar" ]; then ` +
      `tar -xOf "$base.pki.tar" "$f"; else cat "${PKI_DIR}/$f"; fi | base64 -w0; echo`,
    'done',
    'for f in "$base.encryption.json" "$e"; do ' +
      `[ ! -f "$f" ] || { printf '%s ' "$e"; base64 -w0 < "$f"; echo; break; }; done`,
  ].join('\n');
}
