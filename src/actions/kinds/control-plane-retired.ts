import { fileKey, processKey } from '../../facts/keys.ts';
import { CONTROL_PLANE_COMPONENTS, manifestPath } from '../../facts/kubernetes-paths.ts';
import { handOverShell } from '../../shell/etcd-shell.ts';
import { quote } from '../../shell/quote.ts';
import type { Kind } from '../kind.ts';
import { withFile, withHost } from '../predict.ts';
import { API_SERVER_PORT } from '../../model/cluster.ts';

/**
 * A control plane whose API server, controller manager and scheduler have stopped cleanly, and whose etcd member is not
 * the leader. The member still runs, because the API server needs it to remove its address
 * from the service `kubernetes`.
 */
export interface ControlPlaneRetiredAction {
  readonly kind: 'control-plane-retired';
  readonly node: string;
  /** The kubelet may not work, so the script stops it and ends the processes itself. */
  readonly isSilent?: true;
}

const PROGRAMS = CONTROL_PLANE_COMPONENTS.filter((component) => component !== 'etcd');
const SERVED = PROGRAMS.map(manifestPath);
const API_SERVER = manifestPath('kube-apiserver');

const runsKey = processKey('kube-apiserver', (processes) => processes.length > 0, 'runs');

/** An API server with open watches needs 30 s to end, and its pod has 30 s more. */
const ENDED_WITHIN_SECONDS = 90;

/**
 * Waits until the API server no longer needs its etcd. With `shutdown-send-retry-after`, it closes its port after its
 * last request, and then only waits for idle connections.
 * Without it, requests continue until the process ends (apiserver, `server/genericapiserver.go`).
 */
const AWAIT_END = `is_closed() { ports=$(ss -Hltn 'sport = :${API_SERVER_PORT}') && [ -z "$ports" ]; }
is_done() { [ ! -e "/proc/$1/exe" ] || { [ "$closes_last" = true ] && is_closed; }; }
for server in $(kw_pids kube-apiserver); do
  closes_last=$(tr '\\0' '\\n' < "/proc/$server/cmdline" | sed -n 's/^--shutdown-send-retry-after=//p' | tail -n 1)
  kw_pause=0.1 kw_until ${ENDED_WITHIN_SECONDS} 'the API server to stop' is_done "$server"
done`;

/** The kubelet must not send a second signal, because the API server would then end at once. */
const END_WITHOUT_KUBELET = `systemctl stop kubelet.service
for pid in ${PROGRAMS.map((program) => `$(kw_pids ${program})`).join(' ')}; do kill "$pid" 2> /dev/null || :; done`;

export const controlPlaneRetiredKind: Kind<ControlPlaneRetiredAction> = {
  words: ({ node }) =>
    `hand over the leadership of etcd, and stop the API server, controller manager and scheduler of ${node}`,
  effects: { disrupts: () => ['membership'] },
  details: () => ({}),
  probes: () => SERVED.map((path) => ({ probe: 'file', path, text: false }) as const),
  progress: ({ isSilent }, reading) => {
    const fact = reading.read(fileKey(API_SERVER));
    if (fact.state !== 'known') return 'unknown';
    if (fact.value.type !== 'absent') return 'absent';
    // An earlier run may have removed the manifest before the cluster noticed that the kubelet is silent.
    const runs = isSilent === true ? reading.read(runsKey) : undefined;
    return runs?.state === 'known' && runs.value ? 'absent' : 'done';
  },
  lasts: () => ({ mostSeconds: ENDED_WITHIN_SECONDS }),
  script: ({ node, isSilent }) => ({
    // Removes the API server's manifest last, because the next run takes its absence as done.
    shell: `${handOverShell(node)}
${isSilent === true ? END_WITHOUT_KUBELET : ''}
rm -f ${[...SERVED.filter((path) => path !== API_SERVER), API_SERVER].map(quote).join(' ')}
${AWAIT_END}`,
  }),
  predict: (_action, view) =>
    withHost(
      SERVED.reduce((seen, path) => withFile(seen, path, { type: 'absent' }), view),
      ({ processes }) => ({ processes: processes.filter(({ name }) => !PROGRAMS.some((program) => program === name)) }),
    ),
};
