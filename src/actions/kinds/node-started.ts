import { HOSTS_FILE, type StaticPod } from '../../facts/kubernetes-paths.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import { HOST_NETWORK_HEADER } from '../../facts/observe/host-script.ts';
import { criAnswers, REFUSAL_SHELL, STATIC_POD_SHELL, WORKS_SHELL } from '../../shell/component-shell.ts';
import { quote } from '../../shell/quote.ts';
import { KUBELET_DATA_SHELL } from '../../shell/remote-paths.ts';
import { limit } from '../../shell/time-limit.ts';
import type { MeansKind } from '../kind.ts';
import { shellFile } from '../../shell/shell-file.ts';

/**
 * Starts the parts of a node that do not work, and waits until each works.
 * It fails as soon as one ends again, with its own last error.
 */
export interface NodeStartedAction {
  readonly kind: 'node-started';
  readonly node: string;
  /** In the order in which they need each other. */
  readonly pods: readonly StaticPod[];
  /** Units and static pods that restart even if they work, because they read a new file only at their start. */
  readonly readers: readonly string[];
  /** Components that failed when the plan was made. No other static pod that runs is stopped. */
  readonly failing?: readonly string[];
  /** Pods on the network of the host get the node's hosts file again. */
  readonly hasNewHosts?: true;
}

const [UNIT_SECONDS, POD_SECONDS] = [60, 180];

/** `start_unit UNIT CHECK...`: a unit works if its check passes twice, with the same process. */
const START_UNIT = `fail() { printf '%s does not work. It says: %s\\n' "$1" "$2"; exit 1; }
is_reader() { case " $readers " in *" $1 "*) ;; *) return 1 ;; esac; }
main_pid() { systemctl show -p MainPID --value "$unit"; }
stays() {
  case $(systemctl show -p SubState --value "$unit") in
    failed | auto-restart*) fail "$unit" "$(kw_unit_error "$unit")" ;;
    dead) printf 'systemd does not start %s: %s%s\\n' "$unit" "$(kw_unit_refusal "$unit")" "\${said:+ ($said)}"; exit 1 ;;
  esac
  first=$(main_pid); "$@" && sleep 2 && "$@" && [ "$first" != 0 ] && [ "$(main_pid)" = "$first" ]
}
start_unit() {
  unit=$1; shift
  if ! is_reader "$unit" && systemctl -q is-active "$unit" && "$@"; then return 0; fi
  systemctl reset-failed "$unit" 2> /dev/null || :
  said=$(systemctl restart "$unit" 2>&1) || :
  kw_until ${UNIT_SECONDS} "$unit to work" stays "$@" || fail "$unit" "$(kw_unit_error "$unit")"
}
runtime_works() { ${criAnswers(limit(10))} 2>&1; }`;

/** The kubelet copies the file only for a new container. Running ones see a change in place. */
const NEW_HOSTS = `${KUBELET_DATA_SHELL}
for copy in "$kw_kubelet_data"/pods/*/etc-hosts; do
  [ ! -L "$copy" ] && grep -qsF ${quote(HOST_NETWORK_HEADER)} "$copy" || continue
  { echo ${quote(`${HOST_NETWORK_HEADER}.`)}; cat ${HOSTS_FILE}; } > "$copy"
done`;

function startedShell({ pods, readers, failing = [], hasNewHosts }: NodeStartedAction): string {
  const { containerd, kubelet, 'the API proxy': proxy } = NODE_SERVICES;
  return shellFile('actions/kinds/node-started.sh', {
    values: {
      READERS: readers.join(' '),
      FAILING: failing.join(' '),
      CONTAINERD: containerd,
      API_PROXY: proxy,
      KUBELET: kubelet,
      PODS: pods.join(' '),
      POD_SECONDS,
    },
    shell: {
      FUNCTIONS: [WORKS_SHELL, STATIC_POD_SHELL, REFUSAL_SHELL, START_UNIT].join('\n'),
      NEW_HOSTS: hasNewHosts ? NEW_HOSTS : '',
    },
  });
}

export const nodeStartedKind: MeansKind<NodeStartedAction> = {
  words: ({ node }) => `start the components of ${node}, and wait until they work`,
  effects: {
    restarts: ({ readers, failing = [] }) => [...readers, ...failing].filter((name) => name.endsWith('.service')),
  },
  details: ({ readers, failing = [] }) => {
    const restarts = [...new Set([...readers, ...failing])].join(', ').replaceAll('.service', '');
    return restarts === '' ? {} : { restarts };
  },
  advice: () => 'follow the advice at the end of this output',
  lasts: ({ pods }) => ({ usualSeconds: pods.length === 0 ? 5 : 20, mostSeconds: 3 * UNIT_SECONDS + 2 * POD_SECONDS }),
  script: (action) => ({ shell: startedShell(action) }),
};
