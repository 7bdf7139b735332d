import { kubectl } from '../../shell/kubectl.ts';
import { markerFunctions } from '../../shell/markers.ts';
import { quote } from '../../shell/quote.ts';
import {
  CLOCK,
  NODES,
  awaitMetrics,
  awaitProbes,
  silentSection,
  waitingFunctions,
  type PodViewPatience,
  watchProbes,
} from './await-probes.ts';
import { encodeDnsQuery } from './dns-query.ts';
import { PROBE_NAMESPACE, PROBE_PORT, PROBE_SELECTOR, RUN_LABEL, type ProbeRun } from './probe-manifest.ts';
import {
  DELETE_QUICKLY,
  OWN_NAMESPACE,
  createFrom,
  createQuickly,
  deleteNamespaceOf,
  takeNamespace,
  IN_TIME,
} from './take-namespace.ts';
import { OWN_DIRECTORY, printSections, runSection } from '../section-script.ts';
import { createIPv6Service, ipv6Lists, ipv6Questions } from './ipv6-questions.ts';
import { OF_ADMISSION, WITHOUT_WARNINGS } from './rejection.ts';
import { SICKNESS_SECTIONS } from './sickness.ts';
import { API_ACCESS, USE_ENDPOINT, urlOf } from '../../shell/api-requests.ts';
import { ASK_FUNCTION, askShell, type ApiQuestion } from '../api/api-questions.ts';
import { AWK_BASE64 } from '../probes/awk-program.ts';
import { limit } from '../../shell/time-limit.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { EXIT_ON_SIGNAL } from '../../shell/signals.ts';

/** Input file of the script with the manifest of the probe. */
export const PROBE_MANIFEST_INPUT = 'probe.json';
/** The slot in which the script returns its answer. */
export const INSIDE_SLOT = 'inside';

export interface PodViewRequest {
  readonly dnsDomain: string;
  /** The number of nodes in the cluster file. The time limits grow with it. */
  readonly nodes?: number;
  /** The pods ask each of these directly, because their resolver hides which one has failed. */
  readonly clusterDNS?: readonly string[] | undefined;
  /** Number of nodes from which metrics are expected. 0 if the cluster has no metrics-server. */
  readonly nodesWithMetrics: number;
  readonly patience: PodViewPatience;
  /** Nodes on which no container starts. The script does not wait for their pods. */
  readonly unable?: readonly string[];
  /** Nodes that are known to be down. They also do not shorten the wait for the others. */
  readonly leftOut?: readonly string[];
  /** The pods also ask each other and a service over IPv6. */
  readonly isDualStack?: boolean;
}

/**
 * Number of other nodes that each node asks in a larger cluster.
 * The questions then grow with the nodes and not with their square.
 */
const PEERS_PER_NODE = 8;
/** The same for CoreDNS pods, of which an autoscaler starts more with the nodes. Each of them is asked by some. */
const DNS_PODS_PER_NODE = 8;
const NODES_AT_ONCE = 16;
/** For the questions that have begun, the answer, and the removal of the pods. */
const ENDING_SECONDS = 60;

/** In a large cluster, each node adds a second. Even if all questions time out, they need half of that. */
const extraSeconds = ({ nodes = 0 }: PodViewRequest): number => Math.max(0, nodes - NODES_AT_ONCE);

/** The script has ended by then. If its time runs out, it answers with what it has. */
export const podViewSeconds = (request: PodViewRequest): number => 240 + extraSeconds(request);

const inNamespace = (...words: readonly string[]): string => kubectl(IN_TIME, '--namespace', OWN_NAMESPACE, ...words);
const FORWARD = kubectl('--namespace', OWN_NAMESPACE, 'port-forward', '--address', '127.0.0.1');
/** The section that takes the namespace runs in a shell of its own. */
const READ_NAMESPACE = `ns=$(cat "$d/namespace" 2> /dev/null) || ns=${PROBE_NAMESPACE}`;
const POD_COLUMNS = [
  '.spec.nodeName',
  '.metadata.name',
  '.status.podIP',
  '.status.conditions[type=Ready].status',
  '.status.containerStatuses.0.state.waiting.reason',
];

/** The MTU of the route to a probe pod. Offloading hides a small link from TCP, so the full packet is UDP. */
const POD_MTU = `route=$(ip -4 route get "$(awk -F'|' '$4 == "True" { print $3; exit }' "$d/probes")"); mtu=0
case $route in
  *' mtu '[0-9]*) mtu=\${route##* mtu } ;;
  *' dev '*) route=\${route#* dev }; read -r mtu < "/sys/class/net/\${route%% *}/mtu" ;;
esac`;

/**
 * Writes the questions for each ready probe pod, but none about silent nodes.
 * A line has a query for `/dial` and the words of the question.
 */
const QUESTIONS = `${POD_MTU}
awk -F'|' -v d="$d" -v service="$(cat "$d/service")" -v name="$1" -v query="$2" -v servers="$3" -v mtu="$mtu" '
BEGIN { dns = 0; pods = 0; while ((getline silent < (d "/silent")) > 0) away[silent] = 1 }
$4 != "True" || $1 in away { next }
FILENAME ~ /dnspods$/ { dnsnode[dns] = $1; dnspod[dns] = $2; dnsaddress[dns++] = $3; next }
{ node[pods] = $1; pod[pods] = $2; address[pods++] = $3 }
END {
  for (full = "hostname"; length(full) < mtu - 28 && length(full) < 9000;) full = full "+"
  for (i = 0; i < pods; i++) {
    out = d "/ask." pod[i]
    print "host=" name "&port=443&request=readyz|name" > out
    print "host=" service "&port=443&request=readyz|service" > out
    for (j = split(servers, server, " "); j > 0; j--)
      print "host=" server[j] "&port=53&protocol=udp&request=" query "|server " server[j] > out
    for (k = 0; k < dns && (k < ${DNS_PODS_PER_NODE} || k * pods < dns); k++) { j = turn++ % dns; \
print "host=" dnsaddress[j] "&port=53&protocol=udp&request=" query "|dns " dnspod[j] " " dnsnode[j] > out }
    for (k = 1; k < pods && k <= ${PEERS_PER_NODE}; k++) { j = (i + k) % pods; \
print "host=" address[j] "&port=${PROBE_PORT}&request=hostname|peer " node[j] > out }
    j = (i + 1) % pods
    if (j != i && mtu + 0 > 0) print "host=" address[j] "&port=${PROBE_PORT}&protocol=udp&request=" full "|full " node[j] > out
    close(out)
  }
}' "$d/dnspods" "$d/probes"`;

const ASK_FROM = shellFile('facts/pod-view/ask-from.sh', {
  values: { PROBE_PORT },
  shell: { FORWARD, AWK_BASE64: quote(AWK_BASE64) },
});

/** The nodes are dealt to lanes, so that a slow one delays only its own lane. No question begins after `$last`. */
const ASK_ALL = `n=0
while IFS='|' read -r node pod _; do
  [ ! -f "$d/ask.$pod" ] || { echo "$node|$pod" >> "$d/lane.$((n % ${NODES_AT_ONCE}))"; n=$((n + 1)); }
done < "$d/probes"
for lane in "$d"/lane.*; do
  while IFS='|' read -r node pod; do
    clock; [ "$now" -lt "$last" ] || break
    ask_from "$node" "$pod" < /dev/null
  done < "$lane" &
done 2> /dev/null
wait
cat "$d"/answer.* 2>/dev/null || :`;

/**
 * Removes everything of this run, however the script ends. The namespace goes first, so that it accepts no new pods.
 * Its controller empties it only after some seconds, so the script deletes the pods itself. They have no grace period,
 * so the API drops them at once, even on a silent node (kubernetes, registry/core/pod/strategy.go).
 */
function clean({ runId }: ProbeRun): string {
  const selector = `${RUN_LABEL}=${runId}`;
  const urls = ['/apis/apps/v1/namespaces/$ns/daemonsets', '/api/v1/namespaces/$ns/pods'].map(
    (path) => `"${urlOf(path)}"${quote(`?labelSelector=${selector}`)}`,
  );
  // kubectl deletes the pods one by one, but it also reaches the other API servers.
  return `clean() {
  trap - EXIT
  ${READ_NAMESPACE}
  { ${DELETE_QUICKLY} || ${deleteNamespaceOf(quote(runId), '--wait=false')}; } >/dev/null 2>&1
  api -f --fail-early -X DELETE ${urls.join(' ')} >/dev/null 2>&1 ||
    ${inNamespace('delete', 'daemonsets,pods', '--selector', selector, '--wait=false')} >/dev/null 2>&1
  rm -rf "$d" ${pidFile(runId)}
}
trap clean EXIT
${EXIT_ON_SIGNAL}
{ read -r self _ < /proc/self/stat && echo "$self" > ${pidFile(runId)}; } 2> /dev/null || :`;
}

const pidFile = (runId: string): string => quote(`/run/kubewright-${runId}.pid`);

/**
 * Ends the script of this run, which then removes its pods. A closed connection would end it only at its next output.
 * A shell handles a signal only after its command has ended, so all its descendants get one too.
 */
export function stopPodViewScript({ runId }: ProbeRun): string {
  return `read -r root 2> /dev/null < ${pidFile(runId)} || exit 0
kill -TERM $(cat /proc/[0-9]*/stat 2> /dev/null | awk -v root="$root" '{ p = $1; sub(/^.*\\) /, ""); up[p] = $2 }
  END { for (p in up) { for (q = p; q + 0 > 1 && q != root; q = up[q]); if (q == root) print p } }') 2> /dev/null
echo stopped`;
}

const PROBES_PATH = `"/api/v1/namespaces/$ns/pods?labelSelector=${encodeURIComponent(PROBE_SELECTOR)}"`;
const PROBES: ApiQuestion = {
  name: 'probes',
  paths: [{ shell: PROBES_PATH }],
  form: POD_COLUMNS,
  filter: "sort -t'|' -k1,1",
};
/** Errors that the controller of the probe got when it created pods, each as one line. */
const REJECTIONS = `${inNamespace(
  'get',
  'events',
  '--field-selector',
  'involvedObject.kind=DaemonSet,reason=FailedCreate',
  '--output',
  'jsonpath={range .items[*]}{.message}{"\\r"}{end}',
)} | tr '\\n\\r' ' \\n'`;
/** If admission has rejected the namespace or the DaemonSet, the checks that need no pod still run. */
const IS_NOT_ADMITTED = `{ ${WITHOUT_WARNINGS}; } < "$d/create.error" > "$d/rejected"
grep -qE ${quote(OF_ADMISSION)} "$d/rejected"`;
/** Why pods do not start, as `POD|MESSAGE`. The newest comes last. */
const WARNINGS = inNamespace(
  'get',
  'events',
  '--field-selector',
  'involvedObject.kind=Pod,type=Warning',
  '--sort-by',
  '.lastTimestamp',
  '--output',
  'jsonpath={range .items[*]}{.involvedObject.name}{"|"}{.message}{"\\n"}{end}',
);
const LAST_WARNING = `${WARNINGS} | sed -n '/Readiness probe/d; s/^[^|]*|/a probe pod has not started yet: /p' | tail -n 1`;
/** The list that ends the wait also has all else that the questions need. */
const LISTS: readonly ApiQuestion[] = [
  PROBES,
  {
    name: 'dnspods',
    paths: ['/api/v1/namespaces/kube-system/pods?labelSelector=k8s-app%3Dkube-dns'],
    form: POD_COLUMNS,
  },
  {
    name: 'service',
    paths: ['/api/v1/namespaces/default/services?fieldSelector=metadata.name%3Dkubernetes'],
    form: ['.spec.clusterIP'],
  },
  ...SICKNESS_SECTIONS,
];

/** The view is unknown without these lists. If the node's own API server fails for one, the endpoint is asked. */
export const NEEDED_LISTS: readonly string[] = [NODES.name, PROBES.name, 'dnspods', 'service'];

/** Shell that fails if a needed list has no answer. */
function askForNeeded(questions: readonly ApiQuestion[]): string {
  const needed = questions.filter(({ name }) => NEEDED_LISTS.includes(name));
  return `${askShell(questions)}\n${needed.map(({ name }) => `[ ! -s "$d/${name}.error" ]`).join(' && ')}`;
}

/** The namespace is new, so a DaemonSet that exists is the one whose answer came too late. */
const CREATE_PROBE = `{ ${createQuickly(PROBE_MANIFEST_INPUT, '/apis/apps/v1/namespaces/$ns/daemonsets')} > /dev/null ||
  ${createFrom(PROBE_MANIFEST_INPUT)} || grep -qF '(AlreadyExists)' "$d/create.error"; }`;

const ASK_NODES = `{ ${askForNeeded([NODES])}; } || { ${USE_ENDPOINT}; ${askShell([NODES])}; }`;
const ROLLOUT = {
  list: askForNeeded(LISTS),
  watch: watchProbes(PROBES_PATH),
  events: REJECTIONS,
  meanwhile: `${LAST_WARNING} >&7`,
};

/**
 * The script that tests the cluster from inside. It runs in the shell of one healthy control plane.
 * It removes leftovers of a killed run, starts a probe pod on every node, opens one connection to each, and asks all
 * questions. It returns the answer in a slot and removes everything.
 * Its exit code is 0 unless it is stopped. If another verification is running, it makes nothing,
 * and its answer says so.
 */
export function podViewScript(request: PodViewRequest, run: ProbeRun): string {
  const { dnsDomain, clusterDNS = [], nodesWithMetrics, unable = [], leftOut = [], isDualStack = false } = request;
  const name = `kubernetes.default.svc.${dnsDomain}`;
  const workSeconds = podViewSeconds(request) - ENDING_SECONDS;
  const withMetrics = nodesWithMetrics > 0;
  const lists = isDualStack ? ipv6Lists(inNamespace) : [];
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
    ...[...LISTS, ...lists].map((list) => list.name),
    'asked',
    ...(withMetrics ? ['top'] : []),
  ];
  const give = (sections: readonly string[]): string => `{ ${printSections(sections)}\n} | kw_slot ${INSIDE_SLOT}`;
  return [
    OWN_DIRECTORY,
    API_ACCESS,
    ASK_FUNCTION,
    markerFunctions,
    clean(run),
    waitingFunctions(request.patience, leftOut),
    ASK_FROM,
    `${CLOCK}\nclock; last=$((now + ${limit(workSeconds)}))`,
    `set -- ${quote(name)} ${quote(encodeDnsQuery(name))} ${quote(clusterDNS.join(' '))}`,
    "echo 'starting a probe pod on every node'",
    `{ ${ASK_NODES}; ${runSection(silentSection([...unable, ...leftOut]))}; } & silent=$!`,
    runSection({
      name: 'create',
      shell: `${takeNamespace(run, extraSeconds(request))}\necho "$ns" > "$d/namespace"\n${CREATE_PROBE}${service}`,
    }),
    READ_NAMESPACE,
    `if [ "$(cat "$d/create.exit")" -ne 0 ]; then ${IS_NOT_ADMITTED} || { ${give(['create'])}; exit 0; }; fi`,
    'wait "$silent"',
    withMetrics ? `${runSection({ name: 'top', shell: awaitMetrics(nodesWithMetrics) })} & top=$!` : 'top=',
    `${runSection({ name: 'rollout', shell: awaitProbes({ ...ROLLOUT, mostSeconds: Math.floor(workSeconds / 2) }) })} 7>&1`,
    runSection({ name: 'rejection', shell: '[ ! -e "$d/rejected" ] || cat "$d/rejected"' }),
    runSection({ name: 'warnings', shell: `! grep -qvF '|True|' "$d/probes" || ${WARNINGS}` }),
    ...lists.map(runSection),
    "echo 'asking from inside the cluster'",
    runSection({ name: 'asked', shell: `${questions}\n${ASK_ALL}` }),
    '[ -z "$top" ] || wait "$top"',
    give(names),
    "echo 'removing the probe pods'",
    'clean',
  ].join('\n');
}
