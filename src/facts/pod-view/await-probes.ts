import { NODE_PRESSURES } from '../cluster-facts.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { limit, timeFlag } from '../../shell/time-limit.ts';
import type { ScriptSection } from '../section-script.ts';
import { AVAILABLE, METRICS_API } from './sickness.ts';

/** How long a control plane may wait for results from all nodes. */
export interface PodViewPatience {
  /** Limit for running probe pods and metrics on every node. */
  readonly seconds: number;
  /** The same limit if a node is not Ready and may have neither. */
  readonly secondsUnready: number;
}

const KUBELET_PORT = 10_250;
/** Limit for TCP and TLS. A running machine answers in milliseconds. */
const KUBELET_CONNECT_SECONDS = 2;
const NODES_AT_ONCE = 64;
const LOOKS_PER_SECOND = 2;

const NODE_LINE =
  'jsonpath={range .items[*]}{.metadata.name}{"|"}{.status.addresses[?(@.type=="InternalIP")].address}' +
  '{range .status.addresses[?(@.type=="ExternalIP")]}{" "}{.address}{end}{"|' +
  '"}{.status.conditions[?(@.type=="Ready")].status}{"|"}{.status.conditions[?(@.status=="True")].type}{"\\n"}{end}';

/** Every node with its name, its addresses, whether it is Ready, and all conditions that are True. */
export const NODES: ScriptSection = { name: 'nodes', shell: kubectl('get', 'nodes', '--output', NODE_LINE) };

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
  addresses=\${addresses# }
  ( curl -sk --noproxy '*' -o /dev/null --connect-timeout ${limit(KUBELET_CONNECT_SECONDS)} \
--max-time ${limit(KUBELET_CONNECT_SECONDS * 2)} "https://\${addresses%% *}:${KUBELET_PORT}/healthz" \
|| echo "$node" ) & batch="$batch $!"
  n=$((n + 1)); [ $((n % ${NODES_AT_ONCE})) -ne 0 ] || { wait $batch; batch=; }
done < "$d/nodes"
wait $batch`,
});

/**
 * Shell functions.
 * - `is_silent NODE`
 * - `takes_none CONDITIONS`: whether the kubelet of a node with these conditions ends new pods at once.
 * - `seconds_to_wait`: prints the time limit.
 */
export function waitingFunctions({ seconds, secondsUnready }: PodViewPatience): string {
  return `is_silent() { grep -qxF -- "$1" "$d/silent"; }
takes_none() { case "$1" in ${NODE_PRESSURES.map((pressure) => `*${pressure}*`).join('|')}) ;; *) return 1 ;; esac; }
seconds_to_wait() { if grep -qv '|True|' "$d/nodes"; then
  echo ${limit(secondsUnready)}; else echo ${limit(seconds)}; fi; }`;
}

/**
 * Number of looks before the script asks why there are no pods at all.
 * The controller normally creates them within a second.
 */
const LOOKS_BEFORE_EVENTS = 3;
const LOOKS_BEFORE_NEWS = 15;

/** Reasons why a container waits that do not go away by themselves, because the images must already be on the nodes. */
const NEVER_STARTS = ['ErrImagePull', 'ImagePullBackOff', 'ErrImageNeverPull', 'InvalidImageName'];

/**
 * Waits until every node has a ready probe pod, except silent nodes and nodes that accept no pods. `pods` prints the
 * pods as `NODE|POD|ADDRESS|READY|WAITING`. `events` prints why no pod could be created.
 * In that case the wait ends, and `$d/rejected` has the last reason.
 * `meanwhile` runs once if the pods are late.
 */
export function awaitProbes(pods: string, events: string, meanwhile = ':'): string {
  return `all_ready() {
  ${pods} > "$d/ready" || return 1
  while IFS='|' read -r node _ _ conditions; do is_silent "$node" || takes_none "$conditions" \
|| grep -qE "^$node[|].*[|](True([|]|$)|${NEVER_STARTS.join('|')})" "$d/ready" || return 1; done < "$d/nodes"
}
is_rejected() {
  [ "$n" -ge ${LOOKS_BEFORE_EVENTS} ] && [ ! -s "$d/ready" ] || return 1
  ${events} | grep -v 'error looking up service account' | tail -n 1 > "$d/rejected"
  [ -s "$d/rejected" ]
}
n=0; most=$(($(seconds_to_wait) * ${LOOKS_PER_SECOND}))
until all_ready; do
  ! is_rejected || exit 1
  n=$((n + 1)); [ "$n" -lt "$most" ] || exit 1
  [ "$n" -ne ${LOOKS_BEFORE_NEWS} ] || { ${meanwhile}; }
  sleep ${1 / LOOKS_PER_SECOND}
done`;
}

/** The API of a metrics-server that has just become ready answers within these. */
const LOOKS_AT_DEAD_API = 10;

/**
 * Waits until metrics-server has metrics of `nodes` nodes, or of all that are not silent, and prints them. Metrics
 * exist after two scrapes of a new node, 15 s apart (metrics-server).
 * With a silent node, the wait ends when the pods have answered, because metrics-server may have run there.
 */
export function awaitMetrics(nodes: number): string {
  return `n=0; most=$(seconds_to_wait); wanted=${nodes}
[ ! -s "$d/silent" ] || wanted=$(cut -d'|' -f1 "$d/nodes" | grep -cvxFf "$d/silent")
while :; do
  out=$(${kubectl(timeFlag('--request-timeout', 5), 'top', 'nodes', '--no-headers')} 2>&1); code=$?
  [ "$code" -eq 0 ] && [ "$(printf '%s\\n' "$out" | sed '/<unknown>/d; s/ .*//' \
| grep -cvxFf "$d/silent")" -ge "$wanted" ] && break
  [ -s "$d/silent" ] && [ -e "$d/asked.exit" ] && break
  [ "$code" -ne 0 ] && [ "$n" -ge ${limit(LOOKS_AT_DEAD_API)} ] && [ \
"$(${kubectl('get', 'apiservice', METRICS_API, '--output', `jsonpath={${AVAILABLE}.status}`)} 2>&1)" != True ] && break
  n=$((n + 1)); [ "$n" -lt "$most" ] || break
  sleep 1
done
printf '%s\\n' "$out"; [ "$code" -eq 0 ] || { printf '%s\\n' "$out" >&2; exit "$code"; }`;
}
