import { EVICTION_SHELL } from '../../../shell/eviction-shell.ts';
import { etcdctl } from '../../../shell/kubectl.ts';
import { quote } from '../../../shell/quote.ts';
import { ENCRYPTION_CONFIG } from '../../../shell/remote-paths.ts';
import { timeFlag } from '../../../shell/time-limit.ts';
import { EXIT_ON_SIGNAL } from '../../../shell/signals.ts';

const PKI = '/etc/kubernetes/pki';
const API_SERVER_MANIFEST = '/etc/kubernetes/manifests/kube-apiserver.yaml';
/** etcd reads its whole database for a hash or a snapshot. */
const WHOLE_DATABASE_SECONDS = 600;

/** Runs etcdctl and prints its last line after `name`, or after `failed` if it fails. */
const answerOf = (name: string, call: string): string =>
  `if a=$(${call} 2>&1); then printf '${name} %s\\n' "$(printf '%s' "$a" | tail -n 1)"; ` +
  `else printf 'failed %s\\n' "$(printf '%s' "$a" | tail -n 1)"; fi`;

/**
 * Prints the state of the etcd member on this node, the digest of the cluster's CA, the version of the API server, and
 * the free kilobytes where a snapshot is written, with those below which the kubelet evicts pods.
 */
export const MEMBER_SHELL = [
  answerOf('status', etcdctl('-w', 'json', 'endpoint', 'status')),
  `printf 'authority %s\\n' "$(sha256sum < ${PKI}/ca.crt | cut -c1-64)"`,
  `printf 'kubernetes %s\\n' "$(sed ` +
    `-n 's/^ *image: .*kube-apiserver:v\\([0-9.]*\\(-rc[0-9.]*\\)*\\).*$/\\1/p' ` +
    `${API_SERVER_MANIFEST} 2>/dev/null | head -n 1)"`,
  `printf 'free %s\\n' "$(df -Pk /var/lib | awk 'NR == 2 { print $4 }')"`,
  EVICTION_SHELL,
  `printf 'eviction %s\\n' "$(kw_eviction_limit /var/lib)"`,
].join('\n');

/** Prints what the member has at this revision: a hash of all keys, and their number. */
export function revisionShell(revision: number): string {
  const long = timeFlag('--command-timeout', WHOLE_DATABASE_SECONDS);
  return [
    answerOf('hash', etcdctl(long, '-w', 'json', 'endpoint', 'hashkv', `--rev=${revision}`)),
    answerOf('keys', etcdctl(long, '-w', 'fields', 'get', '--from-key', '--count-only', `--rev=${revision}`, '')),
  ].join('\n');
}

/** Prints the PersistentVolumes that the member has at this revision. That needs no API server. */
export const volumesShell = (revision: number): string =>
  etcdctl('-w', 'json', 'get', '--prefix', `--rev=${revision}`, '/registry/persistentvolumes/');

/**
 * Prints files of a control plane, one line each: its path and its content in base64. The last ones are files with keys
 * that encrypt Secrets: the one that the API server's manifest names, and kubewright's own, in case the manifest is
 * gone. Nothing is written to the node.
 */
export function keyFilesShell(names: readonly string[]): string {
  return [
    `e=$(sed -n 's/^ *- *"\\{0,1\\}--encryption-provider-config=\\([^"]*\\)"\\{0,1\\} ` +
      `*$/\\1/p' ${API_SERVER_MANIFEST} | head -n 1)`,
    `k=${ENCRYPTION_CONFIG}; if [ "$k" = "$e" ] || [ ! -e "$k" ]; then k=; fi`,
    `for f in ${names.map((name) => quote(`${PKI}/${name}`)).join(' ')} \${e:+"$e"} \${k:+"$k"}; do`,
    '  printf \'%s \' "$f"; base64 -w0 < "$f" || exit 1; echo',
    'done',
  ].join('\n');
}

/**
 * Writes a snapshot of the member on this node to `$KW_OUT`. etcdctl writes to `NAME.part` and renames that, so
 * `NAME.part` is a link to `$KW_OUT`. The directory contains nothing else.
 */
export const DOWNLOAD_SNAPSHOT = [
  `d=$(mktemp -d) || exit 1; trap 'rm -rf "$d"' EXIT; ${EXIT_ON_SIGNAL}`,
  'ln -s "$KW_OUT" "$d/db.part" || exit 1',
  `${etcdctl(timeFlag('--command-timeout', WHOLE_DATABASE_SECONDS), 'snapshot', 'save')} "$d/db"`,
].join('\n');

/** Maximum time for `DOWNLOAD_SNAPSHOT` and `revisionShell`. */
export const BACKUP_TIMEOUT_MS = (WHOLE_DATABASE_SECONDS + 30) * 1000;
