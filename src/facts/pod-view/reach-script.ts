import { command } from '../../shell/quote.ts';
import { CLUSTER_CA, ADMIN_CONF } from '../kubernetes-paths.ts';
import { OWN_DIRECTORY, sectionsShell } from '../section-script.ts';
import { API_PROXY_SOCKET } from '../../shell/remote-paths.ts';
import { limit, limitWord } from '../../shell/time-limit.ts';
import { API_ACCESS, urlOf } from '../../shell/api-requests.ts';

/** Servers that a host must ask. */
export interface ReachTargets {
  /** The name in every API server's certificate. */
  readonly endpointHost: string;
  readonly apiPort: number;
  readonly virtualAddress?: string | undefined;
  readonly controlPlanes: readonly { readonly name: string; readonly address: string }[];
  /** Names of the nodes whose kubelets each API server must reach. */
  readonly kubelets?: readonly string[];
}

const API_TIMEOUT_SECONDS = 8;
/** Limit for TCP and TLS. If the machine of an API server is off, there is no answer. */
const API_CONNECT_SECONDS = 5;
/**
 * Number of tries, 250 ms apart, while a proxy has not finished its first checks.
 * That is 8 s, because a worker's checks come every 5 s.
 */
const FIRST_CHECK_TRIES = 32;

/**
 * The name resolves to the address only for this question.
 * The certificate is therefore verified as for any client of the endpoint.
 */
function readyz({ endpointHost, apiPort }: ReachTargets, address: string): string {
  return command(
    'curl',
    '-sS',
    '--noproxy',
    '*',
    '--connect-timeout',
    limitWord(API_CONNECT_SECONDS),
    '--max-time',
    limitWord(API_TIMEOUT_SECONDS),
    '--cacert',
    CLUSTER_CA,
    '--resolve',
    `${endpointHost}:${apiPort}:${address}`,
    '-w',
    '\\n%{http_code}',
    `https://${endpointHost}:${apiPort}/readyz`,
  );
}

/** Right after a start or reload, HAProxy reports servers as up that it has not checked yet (`INI`). */
const PROXY = `n=0
while :; do
  out=$(printf 'show stat\\n' \
| ${command('socat', '-t', limitWord(2), '-', `UNIX-CONNECT:${API_PROXY_SOCKET}`)}) || exit $?
  case "$out" in *INI,*) ;; *) break ;; esac
  n=$((n + 1)); [ "$n" -lt ${limit(FIRST_CHECK_TRIES)} ] || break
  sleep 0.25
done
printf '%s\\n' "$out"`;

/** The probe pods reach all kubelets, but through one API server, and without its HTTP proxy. */
const MOST_KUBELETS = 32;
const KUBELET_SECONDS = 3;

/**
 * A control plane prints `NODE:ANSWER` for the path that `kubectl logs` takes, and only `NODE` if there is no answer.
 * The retries outlast a kubelet's restart.
 */
function kubeletsShell(names: readonly string[]): string {
  const targets = names.flatMap((name) => ['-o', `./${name}`, urlOf(`/api/v1/nodes/${name}/proxy/healthz`)]);
  const limits = [
    '--max-time',
    limitWord(KUBELET_SECONDS),
    '--retry',
    '2',
    '--retry-max-time',
    limitWord(KUBELET_SECONDS),
  ];
  return `[ -f ${ADMIN_CONF} ] && mkdir "$d/of-kubelets" && cd "$d/of-kubelets" || exit 0
${API_ACCESS}
${command('api', '--parallel', ...limits, ...targets)}
grep -H . -- *
for node in ${command(...names)}; do [ -s "./$node" ] || echo "$node"; done`;
}

/** No node can have this name. */
export const VIRTUAL = 'virtual_address';

export function apiSection(name: string): string {
  return `api.${name}`;
}

/** The script with which a host reports the servers that it reaches. It takes one round trip and changes nothing. */
export function reachScript(targets: ReachTargets): string {
  const { controlPlanes, virtualAddress, kubelets = [] } = targets;
  const shared = virtualAddress === undefined ? [] : [{ name: VIRTUAL, address: virtualAddress }];
  const apis = [...controlPlanes, ...shared].map(({ name, address }) => ({
    name: apiSection(name),
    shell: readyz(targets, address),
  }));
  const ofKubelets =
    kubelets.length === 0 ? [] : [{ name: 'kubelets', shell: kubeletsShell(kubelets.slice(-MOST_KUBELETS)) }];
  return `${OWN_DIRECTORY}\n${sectionsShell([...apis, ...ofKubelets, { name: 'proxy', shell: PROXY }])}`;
}
