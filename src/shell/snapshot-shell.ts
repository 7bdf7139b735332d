import { OWN_MEMBER, fixedEtcdctl, fixedEtcdctlAt } from './kubectl.ts';
import { quote } from './quote.ts';
import { ENCRYPTION_CONFIG, OLD_SNAPSHOT_DIR, SNAPSHOT_DIR } from './remote-paths.ts';

/** Stays free on the disk, because the data of etcd is usually there too. */
const SPARE_KIBIBYTES = 524_288;
/** etcd reads its whole database. */
export const SNAPSHOT_SECONDS = 600;
/** CAs and service account keys. */
const PKI_DIR = '/etc/kubernetes/pki';
/** Path of the program in the images of etcd. It checks every page of the database. */
const TOOL = 'usr/local/bin/etcdutl';

/**
 * `kw_snapshot NAME`: saves the etcd member at this URL in `NAME.db`.
 * Prints the reason if that fails, and then replaces nothing. This is how all snapshots that stay on nodes are made.
 *
 * A file gets its final name when it is complete and checked. The keys of the cluster are next to it, because a
 * rotation or a restore removes old ones from the node. Needs `umask 077` and `kw_pids`.
 */
export const snapshotShell = (server: string): string => `kw_is_whole() {
  [ "$(head -c -32 "$1" | sha256sum | cut -c 1-64)" = "$(tail -c 32 "$1" | od -An -v -tx1 | tr -d ' \\n')" ] || return 1
  for p in $(kw_pids etcd); do
    [ ! -x "/proc/$p/root/${TOOL}" ] || { "/proc/$p/root/${TOOL}" snapshot status "$1" > /dev/null; return; }
  done
}
kw_snapshot() {
  mkdir -p ${SNAPSHOT_DIR}
  # The schedule and an upgrade may want one at the same time.
  (flock 9; kw_save "$1") 9> ${SNAPSHOT_DIR}/.lock
}
kw_save() {
  dir=${SNAPSHOT_DIR}
  # A run that died may have left a part.
  rm -f "$dir"/new.*
  # A member without a quorum may have old data.
  ${fixedEtcdctlAt(server, 'get', 'kubewright')} > /dev/null \
|| { echo 'no snapshot: etcd has no quorum, or does not answer'; return 1; }
  size=$(${fixedEtcdctlAt(server, 'endpoint', 'status', '-w', 'json')} | sed -n 's/.*"dbSize":\\([0-9]*\\).*/\\1/p')
  free=$(df -Pk "$dir" | awk 'NR == 2 { print $4 }')
  needed=$((\${size:-0} / 1024 + ${SPARE_KIBIBYTES}))
  [ "$free" -ge "$needed" ] || { echo "no snapshot: it needs $needed KiB in $dir, and $free KiB are free"; return 1; }
  if [ -f ${ENCRYPTION_CONFIG} ]; then cp ${ENCRYPTION_CONFIG} "$dir/new.json" || return 1; fi
  (cd ${PKI_DIR} && tar -cf "$dir/new.tar" ca.* sa.* front-proxy-ca.* etcd/ca.*) || return 1
  ${fixedEtcdctlAt(server, `--command-timeout=${SNAPSHOT_SECONDS}s`, 'snapshot', 'save')} "$dir/new.db" \
> "$dir/new.log" 2>&1 || { tail -n 1 "$dir/new.log"; return 1; }
  kw_is_whole "$dir/new.db" || { rm -f "$dir"/new.*; echo 'no snapshot: what etcd wrote is damaged'; return 1; }
  sync "$dir/new.db"
  [ ! -f "$dir/new.json" ] || mv -f "$dir/new.json" "$dir/$1.encryption.json"
  mv -f "$dir/new.tar" "$dir/$1.pki.tar"
  mv -f "$dir/new.db" "$dir/$1.db"
  rm -f "$dir/new.log"
}`;

/** For the member of this control plane. */
export const SNAPSHOT_SHELL = snapshotShell(OWN_MEMBER);

/**
 * `kw_snapshots`: the snapshots that the schedule has taken, the oldest first. After a clock was corrected, some may be
 * from the future. They count as the oldest. Otherwise, they would stay, and every new one would be deleted at once.
 */
export const SNAPSHOT_ORDER_SHELL = `kw_snapshots() {
  find ${SNAPSHOT_DIR} -maxdepth 1 -name 'etcd-*.db' \\( -newermt '+1 minute' \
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
  `find ${SNAPSHOT_DIR} ${OLD_SNAPSHOT_DIR} -maxdepth 1 -name '*.db' ! ` +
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
