import type { Role } from '../../model/cluster.ts';
import { API_ACCESS, apiGet, apiAccessAt } from '../../shell/api-requests.ts';
import { quote } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import { manifestPath } from '../kubernetes-paths.ts';
import { OWN_DIRECTORY, sectionsShell } from '../section-script.ts';
import { MEMBER_LIST } from './member-list.ts';
import { JOB_CHECK, NODE_CHECKS } from './kubeadm-checks.ts';

/** Of a control plane, `kubeadm upgrade` also copies the data of etcd below `/etc/kubernetes`. */
export const PLACES = {
  worker: ['/var/lib'],
  'control-plane': ['/var/lib', '/etc/kubernetes'],
} as const satisfies Record<Role, readonly string[]>;
const METRIC = 'apiserver_requested_deprecated_apis';
/** More clients than a person reads. */
const MOST_CLIENTS = 100;
/** The log of an API server has at most about 1 GB, and the node has other work. */
const LOG_SECONDS = 30;
/** A line that sorts before all clients, if the log was not read to its end. */
export const INCOMPLETE = '!incomplete';

const spaceShell = (role: Role): string => `df -Pk ${PLACES[role].join(' ')} | awk 'NR > 1 { print $4 "|" $6 }'`;

/** All lines of the metric, and the exit code of the request as the last line. */
const APIS = `{ ${apiGet('/metrics')}; echo "exit $?"; } | grep -E '^(${METRIC}\\{|exit )'`;

/**
 * Prints the first value of each of these fields in an audit event.
 * Texts of users in later fields cannot take their place.
 */
const FIELDS = `awk '
function first(name) { return match($0, \
"\\"" name "\\":\\"[^\\"]*\\"") ? substr($0, RSTART + length(name) + 4, RLENGTH - length(name) - 5) : "" }
/^exit / { if ($2 != 0) print "${INCOMPLETE}"; next }
{ print first("username") "\\t" first("userAgent") "\\t" first("requestURI") \
"\\t" substr(first("requestReceivedTimestamp"), 1, 10) }'`;

/**
 * Reads the current log, and the older ones only if the metric shows a resource that will be gone.
 * An API server that restarted has an empty metric.
 */
function clientsShell(minors: readonly string[], root = ''): string {
  const releases = `"(${minors.join('|').replaceAll('.', '\\.')})"`;
  const all = 'cat "$log"; for f in $old; do case $f in *.gz) zcat "$f" ;; *) cat "$f" ;; esac; done';
  return [
    `log=$(sed -n 's/^ *- *"\\{0,1\\}--audit-log-path=\\([^"]*\\)"\\{0,1\\} ` +
      `*$/\\1/p' ${manifestPath('kube-apiserver')} | head -n 1)`,
    ...(root === '' ? [] : [`log=${quote(root)}$log`]),
    `[ -f "$log" ] || { echo 'its API server writes no audit log' >&2; exit 1; }`,
    `old=; if grep -qE ${quote(`removed_release=${releases}`)} "$d/apis"; then ` +
      'old=$(ls -t "${log%.*}"-* 2> /dev/null || :); fi',
    `export log old; { timeout ${limit(LOG_SECONDS)} sh -c ${quote(all)}; echo "exit $?"; } | ` +
      `grep -E ${quote(`"k8s.io/removed-release":${releases}|^exit `)} | ` +
      `${FIELDS} | sort -u | head -n ${MOST_CLIENTS}`,
  ].join('\n');
}

/**
 * The script that reads what an upgrade to this minor release (`1.37`) needs to know about a node. It changes nothing.
 */
export function upgradeScript(role: Role, minor: string): string {
  const space = { name: 'space', shell: spaceShell(role) };
  if (role === 'worker') return [OWN_DIRECTORY, sectionsShell([space, NODE_CHECKS])].join('\n');
  const first = [
    space,
    { name: 'etcd', shell: 'du -sk /var/lib/etcd/member | cut -f 1' },
    { name: 'apis', shell: APIS },
    MEMBER_LIST,
    NODE_CHECKS,
    JOB_CHECK,
  ];
  return [OWN_DIRECTORY, API_ACCESS, sectionsShell(first, [{ name: 'clients', shell: clientsShell([minor]) }])].join(
    '\n',
  );
}

/**
 * Reads only the use of APIs that these minor releases remove, from any API server.
 * Other tools mount the audit log at another path than it has on the node, so it is read through the process.
 */
export function apiUseScript(
  minors: readonly string[],
  { server, pid }: { readonly server: string; readonly pid: number },
): string {
  const clients = { name: 'clients', shell: clientsShell(minors, `/proc/${pid}/root`) };
  return [OWN_DIRECTORY, apiAccessAt(server), sectionsShell([{ name: 'apis', shell: APIS }], [clients])].join('\n');
}
