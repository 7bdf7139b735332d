import { kubectl } from '../../shell/kubectl.ts';
import { markerFunctions } from '../../shell/markers.ts';
import { quote } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import {
  NODES,
  awaitMetrics,
  awaitProbes,
  silentSection,
  waitingFunctions,
  type PodViewPatience,
} from './await-probes.ts';
import { encodeDnsQuery } from './dns-query.ts';
import { PROBE_NAMESPACE, PROBE_PORT, PROBE_SELECTOR, RUN_LABEL, type ProbeRun } from './probe-manifest.ts';
import { AT_WORK_EXIT, OWN_NAMESPACE, createFrom, deleteNamespaceOf, takeNamespace } from './take-namespace.ts';
import { OWN_DIRECTORY, printSections, runSection } from '../section-script.ts';
import { createIPv6Service, ipv6Lists, ipv6Questions } from './ipv6-questions.ts';
import { SICKNESS_SECTIONS } from './sickness.ts';

/** Input file of the script with the manifest of the probe. */
export const PROBE_MANIFEST_INPUT = 'probe.json';
/** The slot in which the script returns its answer. */
export const INSIDE_SLOT = 'inside';

export interface PodViewRequest {
  readonly dnsDomain: string;
  /** Number of nodes from which metrics are expected. 0 if the cluster has no metrics-server. */
  readonly nodesWithMetrics: number;
  readonly patience: PodViewPatience;
  /** Nodes on which no container starts. The script does not wait for their pods. */
  readonly unable?: readonly string[];
  /** The pods also ask each other and a service over IPv6. */
  readonly isDualStack?: boolean;
}

/**
 * Number of other nodes that each node asks in a larger cluster.
 * The questions then grow with the nodes and not with their square.
 */
const PEERS_PER_NODE = 8;
const NODES_AT_ONCE = 16;
const ANSWER_SECONDS = 8;
/**
 * Shorter limit if a node is silent. For a while, its API server stays an endpoint of the service, and connections to
 * it get no answer.
 */
const ANSWER_SECONDS_SILENT = 4;

const inNamespace = (...words: readonly string[]): string => kubectl('--namespace', OWN_NAMESPACE, ...words);
/** The section that takes the namespace runs in a shell of its own. */
const READ_NAMESPACE = `ns=$(cat "$d/namespace" 2> /dev/null) || ns=${PROBE_NAMESPACE}`;
const POD_LINE =
  'jsonpath={range .items[*]}{.spec.nodeName}{"|"}{.metadata.name}{"|' +
  '"}{.status.podIP}{"|"}{.status.conditions[?(@.type=="Ready")].status}{"|' +
  '"}{.status.containerStatuses[0].state.waiting.reason}{"\\n"}{end}';

/**
 * Writes the questions for each ready probe pod, but none about silent nodes.
 * A line has a query for `/dial` and the words of the question.
 */
const QUESTIONS = `awk -F'|' -v d="$d" -v service="$(cat "$d/service")" -v name="$1" -v query="$2" '
BEGIN { dns = 0; pods = 0; while ((getline silent < (d "/silent")) > 0) away[silent] = 1 }
$4 != "True" || $1 in away { next }
FILENAME ~ /dnspods$/ { dnsnode[dns] = $1; dnspod[dns] = $2; dnsaddress[dns++] = $3; next }
{ node[pods] = $1; pod[pods] = $2; address[pods++] = $3 }
END {
  for (i = 0; i < pods; i++) {
    out = d "/ask." pod[i]
    print "host=" name "&port=443&request=readyz|name" > out
    print "host=" service "&port=443&request=readyz|service" > out
    for (j = 0; j < dns; \
j++) print "host=" dnsaddress[j] "&port=53&protocol=udp&request=" query "|dns " dnspod[j] " " dnsnode[j] > out
    for (k = 1; k < pods && k <= ${PEERS_PER_NODE}; k++) { j = (i + k) % pods; \
print "host=" address[j] "&port=${PROBE_PORT}&request=hostname|peer " node[j] > out }
    close(out)
  }
}' "$d/dnspods" "$d/probes"`;

/**
 * `ask_from NODE POD`: opens one connection to the pod through its kubelet and sends all questions at once. This also
 * works if pods cannot reach one another. The first line of the named pipe has the local port,
 * or says that kubectl ended.
 */
const ASK_FROM = `ask_from() {
  mkfifo "$d/forward.$2"; exec 3<> "$d/forward.$2"
  ( trap 'kill "$k"' TERM; ${inNamespace('port-forward', '--address', '127.0.0.1')} "pod/$2" :${PROBE_PORT} >&3 \
2> "$d/forward.$2.error" & k=$!; wait "$k"; echo ended >&3 ) & forward=$!
  line=$(timeout ${limit(10)} head -n 1 <&3)
  port=\${line#*127.0.0.1:}; port=\${port%% *}
  case "$port" in
    ''|*[!0-9]*) printf '%s|forward|1|%s\\n' "$1" "$(tail -n 1 "$d/forward.$2.error" \
| base64 -w0)"; kill "$forward" 2>/dev/null; return ;;
  esac
  if [ -s "$d/silent" ]; then seconds=${limit(ANSWER_SECONDS_SILENT)}; else seconds=${limit(ANSWER_SECONDS)}; fi
  n=0; asked=
  while IFS='|' read -r query question; do
    n=$((n + 1))
    ( body=$(curl -sS --noproxy '*' --max-time "$seconds" "http://127.0.0.1:$port/dial?$query" 2>&1); code=$?
      printf '%s|%s|%s|%s\\n' "$1" "$question" "$code" "$(printf '%s' "$body" \
| base64 -w0)" > "$d/got.$2.$n" ) & asked="$asked $!"
  done < "$d/ask.$2"
  wait $asked
  kill "$forward" 2>/dev/null
  cat "$d/got.$2."*
}`;

const ASK_ALL = `n=0; batch=
while IFS='|' read -r node pod address ready; do
  [ -f "$d/ask.$pod" ] || continue
  ask_from "$node" "$pod" > "$d/answer.$pod" 2>/dev/null & batch="$batch $!"
  n=$((n + 1)); [ $((n % ${NODES_AT_ONCE})) -ne 0 ] || { wait $batch; batch=; }
done < "$d/probes"
wait $batch
cat "$d"/answer.* 2>/dev/null || :`;

/**
 * Removes everything of this run, however the script ends. The namespace goes first, so that it accepts no new pods.
 * Its controller empties it only after some seconds, so the script deletes the pods itself. They have no grace period,
 * so the API drops them at once, even on a silent node (kubernetes, registry/core/pod/strategy.go).
 */
function clean({ runId }: ProbeRun): string {
  return `clean() {
  trap - EXIT
  ${READ_NAMESPACE}
  ${deleteNamespaceOf(quote(runId), '--wait=false')} >/dev/null 2>&1
  ${inNamespace('delete', 'daemonsets,pods', '--selector', `${RUN_LABEL}=${runId}`, '--wait=false')} >/dev/null 2>&1
  rm -rf "$d"
}
trap clean EXIT
trap 'exit 1' HUP INT TERM PIPE`;
}

/** Questions to the API before the pods are asked. */
const PROBE_PODS = inNamespace(
  'get',
  'pods',
  '--selector',
  PROBE_SELECTOR,
  '--sort-by',
  '.spec.nodeName',
  '--output',
  POD_LINE,
);
/** Errors that the controller of the probe got when it created pods. */
const REJECTIONS = inNamespace(
  'get',
  'events',
  '--field-selector',
  'involvedObject.kind=DaemonSet,reason=FailedCreate',
  '--output',
  'jsonpath={range .items[*]}{.message}{"\\n"}{end}',
);
/** Why pods do not start, as `POD|MESSAGE`. The newest comes last. */
const WARNINGS = inNamespace(
  ...['get', 'events', '--field-selector', 'involvedObject.kind=Pod,type=Warning', '--sort-by', '.lastTimestamp'],
  ...['--output', 'jsonpath={range .items[*]}{.involvedObject.name}{"|"}{.message}{"\\n"}{end}'],
);
const LAST_WARNING = `${WARNINGS} | sed -n 's/^[^|]*|/a probe pod has not started yet: /p' | tail -n 1`;
const LISTS = [
  { name: 'probes', shell: PROBE_PODS },
  {
    name: 'dnspods',
    shell: kubectl('--namespace', 'kube-system', 'get', 'pods', '--selector', 'k8s-app=kube-dns', '--output', POD_LINE),
  },
  {
    name: 'service',
    shell: kubectl('--namespace', 'default', 'get', 'service', 'kubernetes', '--output', 'jsonpath={.spec.clusterIP}'),
  },
  ...SICKNESS_SECTIONS,
];

/**
 * The script that tests the cluster from inside. It runs in the shell of one healthy control plane.
 * It removes leftovers of a killed run, starts a probe pod on every node, opens one connection to each, and asks all
 * questions. It returns the answer in a slot and removes everything.
 * Its exit code is 0 unless it is stopped. If another verification is running, it makes nothing,
 * and its answer says so.
 */
export function podViewScript(
  { dnsDomain, nodesWithMetrics, patience, unable = [], isDualStack = false }: PodViewRequest,
  run: ProbeRun,
): string {
  const name = `kubernetes.default.svc.${dnsDomain}`;
  const withMetrics = nodesWithMetrics > 0;
  const lists = [...LISTS, ...(isDualStack ? ipv6Lists(inNamespace) : [])];
  const [service, questions] = isDualStack
    ? [` && ${createIPv6Service(inNamespace)}`, `${QUESTIONS}\n${ipv6Questions(PEERS_PER_NODE)}`]
    : ['', QUESTIONS];
  const names = [
    'create',
    NODES.name,
    'silent',
    'rollout',
    'rejection',
    'warnings',
    ...lists.map((list) => list.name),
    'asked',
    ...(withMetrics ? ['top'] : []),
  ];
  const give = (sections: readonly string[]): string => `{ ${printSections(sections)}\n} | kw_slot ${INSIDE_SLOT}`;
  return [
    OWN_DIRECTORY,
    markerFunctions,
    clean(run),
    waitingFunctions(patience),
    ASK_FROM,
    `set -- ${quote(name)} ${quote(encodeDnsQuery(name))}`,
    "echo 'starting a probe pod on every node'",
    `{ ${runSection(NODES)}; ${runSection(silentSection(unable))}; } & silent=$!`,
    runSection({
      name: 'create',
      shell: `${takeNamespace(run)}\necho "$ns" > "$d/namespace"\n${createFrom(PROBE_MANIFEST_INPUT)}${service}`,
    }),
    READ_NAMESPACE,
    `if [ "$(cat "$d/create.exit")" -eq ${AT_WORK_EXIT} ]; then ${give(['create'])}; exit 0; fi`,
    'wait "$silent"',
    withMetrics ? `${runSection({ name: 'top', shell: awaitMetrics(nodesWithMetrics) })} & top=$!` : 'top=',
    `${runSection({ name: 'rollout', shell: awaitProbes(PROBE_PODS, REJECTIONS, `${LAST_WARNING} >&7`) })} 7>&1`,
    runSection({ name: 'rejection', shell: '[ ! -e "$d/rejected" ] || cat "$d/rejected"' }),
    runSection({ name: 'warnings', shell: `! grep -qvF '|True|' "$d/ready" || ${WARNINGS}` }),
    'lists=',
    ...lists.map((list) => `${runSection(list)} & lists="$lists $!"`),
    'wait $lists',
    "echo 'asking from inside the cluster'",
    runSection({ name: 'asked', shell: `${questions}\n${ASK_ALL}` }),
    '[ -z "$top" ] || wait "$top"',
    give(names),
    "echo 'removing the probe pods'",
    'clean',
  ].join('\n');
}
