import { NODE_PRESSURES } from '../cluster-facts.ts';
import { KUBELET_PORT } from '../../model/node-ports.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { limit, timeFlag } from '../../shell/time-limit.ts';
import type { ScriptSection } from '../section-script.ts';
import { AVAILABLE, METRICS_API } from './sickness.ts';
import type { ApiQuestion } from '../api/api-questions.ts';
import { NODES_PATH } from '../probes/cluster-overview.ts';
import { USE_ENDPOINT, curlAsAdmin, urlOf } from '../../shell/api-requests.ts';
import { AUTHORITY_FILE } from '../../shell/ledger-shell.ts';
import { IN_TIME } from './take-namespace.ts';
import { shellFile } from '../../shell/shell-file.ts';

/** How long a control plane may wait for results from all nodes. For probe pods, it counts from the last progress. */
export interface PodViewPatience {
  /** Limit for running probe pods and metrics on every node. */
  readonly seconds: number;
  /** The same limit if a node is not Ready and may have neither. */
  readonly secondsUnready: number;
}

/** Limit for TCP and TLS. A running machine answers in milliseconds. */
const KUBELET_CONNECT_SECONDS = 2;
const NODES_AT_ONCE = 64;

/** Every node with its name, its addresses, whether it is Ready, and all conditions that are True. */
export const NODES: ApiQuestion = {
  name: 'nodes',
  paths: [NODES_PATH],
  form: [
    '.metadata.name',
    '.status.addresses[type=InternalIP].address+.status.addresses[type=ExternalIP].address',
    '.status.conditions[type=Ready].status',
    '.status.conditions[status=True].type',
  ],
};

/**
 * Writes to `$d/silent` the nodes whose kubelet accepts no connection. It runs after `NODES`. If a machine is off, its
 * Node stays Ready for 40 s. The script waits neither for those nodes nor for `unable` ones,
 * on which no container starts or ends.
 */
export const silentSection = (unable: readonly string[]): ScriptSection => ({
  name: 'silent',
  shell: `n=0; batch=
${unable.length === 0 ? '' : `printf '%s\\n' ${unable.map(quote).join(' ')}`}
while IFS='|' read -r node addresses rest; do
  case ${quote(` ${unable.join(' ')} `)} in *" $node "*) continue ;; esac
  ( curl -sk --noproxy '*' -o /dev/null --connect-timeout ${limit(KUBELET_CONNECT_SECONDS)} \
--max-time ${limit(KUBELET_CONNECT_SECONDS * 2)} "https://\${addresses%% *}:${KUBELET_PORT}/healthz" \
|| echo "$node" ) & batch="$batch $!"
  n=$((n + 1)); [ $((n % ${NODES_AT_ONCE})) -ne 0 ] || { wait $batch; batch=; }
done < "$d/nodes"
wait $batch`,
});

/**
 * Shell functions.
 * - `has_others`: whether its input has the name of a node that is not `leftOut`.
 * - `seconds_to_wait`: prints the time limit.
 */
export function waitingFunctions(
  { seconds, secondsUnready }: PodViewPatience,
  leftOut: readonly string[] = [],
): string {
  return `has_others() { grep -qvxF -e ${quote(['', ...leftOut].join('\n'))}; }
seconds_to_wait() { if grep -v '|True|' "$d/nodes" | cut -d'|' -f1 | has_others; then
  echo ${limit(secondsUnready)}; else echo ${limit(seconds)}; fi; }`;
}

/** Shell function `clock`: sets `$now` to whole seconds, without a process. */
export const CLOCK = `clock() { read -r now _ < /proc/uptime; now=\${now%.*}; }`;

/** A pod that is never created has no event, so a watch ends after this time. */
const WATCH_SECONDS = 3;

/** Reasons why a container waits that do not go away by themselves, because the images must already be on the nodes. */
const NEVER_STARTS = ['ErrImagePull', 'ImagePullBackOff', 'ErrImageNeverPull', 'InvalidImageName'];

/**
 * Shell that ends as soon as `$missing` more pods have started or failed to, since the list in `$d/probes`.
 * `path` is shell. A server can end a watch at once, also with the status 200, such as for a version that is too old.
 * Only such a watch is followed by a pause, which spares the API server.
 */
export function watchProbes(path: string): string {
  const query = `"&watch=1&timeoutSeconds=${WATCH_SECONDS}&resourceVersion=$version"`;
  return `${CLOCK}
version=; read -r version < "$d/probes.version"
[ -p "$d/events" ] || mkfifo "$d/events"
clock; watched=$now
( set -- -fN ${urlOf(path)}${query}; exec ${curlAsAdmin(AUTHORITY_FILE)} ) > "$d/events" & watch=$!
if [ "$(grep -cE -m "$missing" '"ready":true|${NEVER_STARTS.join('|')}' < "$d/events")" -ge "$missing" ]
then kill "$watch"; wait "$watch"
else wait "$watch"; clock; [ $((now - watched)) -ge ${WATCH_SECONDS} ] || sleep 1; fi`;
}

/** Shell for the parts of the wait. */
interface ProbeWait {
  /** Writes the pods to `$d/probes` as `NODE|POD|ADDRESS|READY|WAITING`, or fails. */
  readonly list: string;
  /** Ends when another list is worth it. */
  readonly watch: string;
  /** Prints why no pod could be created. */
  readonly events: string;
  /** Runs once if the pods are late. */
  readonly meanwhile: string;
  readonly mostSeconds: number;
}

export function awaitProbes({ list, watch, events, meanwhile, mostSeconds }: ProbeWait): string {
  return shellFile('facts/pod-view/await-probes.sh', {
    // A kubelet under pressure ends new pods at once.
    values: { NEVER_STARTS: NEVER_STARTS.join('|'), PRESSURES: NODE_PRESSURES.join('|'), MOST_SECONDS: mostSeconds },
    shell: { CLOCK, LIST: list, USE_ENDPOINT, EVENTS: events, MEANWHILE: meanwhile, WATCH: watch },
  });
}

/** The API of a metrics-server that has just become ready answers within this time. */
const DEAD_API_SECONDS = 15;

/**
 * Waits until metrics-server has metrics of `nodes` nodes, or of all that have a Node and are not silent, and prints
 * them. Metrics exist after two scrapes of a new node, 15 s apart (metrics-server).
 * With a silent node that is not left out, the wait ends when the pods have answered, because metrics-server may have
 * run there.
 * It also ends then if the API server has stopped answering, or the network has failed.
 * The metrics API has no watch.
 */
export function awaitMetrics(nodes: number): string {
  return `${CLOCK}
clock; begun=$now; most=$(seconds_to_wait); wanted=${nodes}
answering=$(cut -d'|' -f1 "$d/nodes" | grep -cvxFf "$d/silent")
[ ! -s "$d/silent" ] && [ "$answering" -ge "$wanted" ] || wanted=$answering
while :; do
  out=$(${kubectl(timeFlag('--request-timeout', 5), 'top', 'nodes', '--no-headers')} 2>&1); code=$?
  [ "$code" -eq 0 ] && [ "$(printf '%s\\n' "$out" | sed '/<unknown>/d; s/ .*//' \
| grep -cvxFf "$d/silent")" -ge "$wanted" ] && break
  [ -e "$d/asked.exit" ] && { has_others < "$d/silent" || [ -s "$d/probes.error" ] ||
    grep -qsrE 'tcp.*(timeout|unreachable|no route)|Client.Timeout|^curl: [(]' --include='body.*' "$d"; } && break
  clock
  [ "$code" -ne 0 ] && [ $((now - begun)) -ge ${limit(DEAD_API_SECONDS)} ] && [ \
"$(${kubectl(IN_TIME, 'get', 'apiservice', METRICS_API, '--output', `jsonpath={${AVAILABLE}.status}`)} 2>&1)" \
!= True ] && break
  [ $((now - begun)) -lt "$most" ] || break
  sleep 1
done
printf '%s\\n' "$out"; [ "$code" -eq 0 ] || { printf '%s\\n' "$out" >&2; exit "$code"; }`;
}
