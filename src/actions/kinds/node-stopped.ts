import { ledgerKey } from '../../facts/keys.ts';
import { holdsContainers, losesRuntime, type LedgerFacts, type LedgerItem } from '../../facts/ledger/ledger-facts.ts';
import { CONTAINERS_SHELL, RUNTIME_SOCKET, TASKS_DIR } from '../../shell/ledger-shell.ts';
import { command, quote } from '../../shell/quote.ts';
import { KUBELET_DATA_SHELL } from '../../shell/remote-paths.ts';
import { limit } from '../../shell/time-limit.ts';
import { doneIf, DRIFTED_EXIT, type Kind } from '../kind.ts';
import { withHost } from '../predict.ts';
import { asPlanned } from './as-planned.ts';
import { ETCD_DATA } from '../../facts/kubernetes-paths.ts';

/**
 * Stops everything of a cluster on the host: the kubelet, all containers, and kubewright's runtime.
 * It ignores etcd's membership, because the whole cluster ends.
 */
export interface NodeStoppedAction {
  readonly kind: 'node-stopped';
  /** Units of the ledger, in the order in which they stop. Units that start containers come first. */
  readonly units: readonly string[];
  /**
   * Paths that are restored afterwards. If a file among them differs from what the plan saw,
   * the script fails before it stops anything.
   */
  readonly items: readonly LedgerItem[];
  /**
   * Other software's containers, as `NAMESPACE/ID`. They end with the runtime, because its directories are removed.
   * If the host has more of them, the script fails before it stops anything.
   */
  readonly others: readonly string[];
}

const CRICTL = ['crictl', '--runtime-endpoint', `unix://${RUNTIME_SOCKET}`];
const REMOVE_PODS = [...CRICTL, 'rmp', '--force', '--all'];
const PODS_SECONDS = 180;
const ASKED_SECONDS = 30;
const ENDED_SECONDS = 30;

/**
 * Everything below these is mounted by the kubelet, or by the runtime for its containers.
 * Other software's containers are in other namespaces of containerd.
 */
const MOUNTED_BELOW = ['/var/lib/kubelet', `${TASKS_DIR}/k8s.io`, '/run/containerd/io.containerd.grpc.v1.cri'];

/**
 * `kw_networks`: names of the pods' network namespaces. They come from the configuration of the containers and, if it
 * answers, from the runtime. Only the runtime knows those of pods whose containers have ended.
 * Other users of CNI plugins have similar names in the same directory. `kw_remove_networks NAME...` deletes them.
 * It deletes the interface first, because a socket that still waits for its peer keeps a namespace for minutes.
 */
export const NETWORKS = `
kw_networks() {
  set -- /run/netns/cni-*; [ -e "$1" ] || return 0
  {
    cat ${TASKS_DIR}/k8s.io/*/config.json 2>/dev/null || :
    if [ -S ${RUNTIME_SOCKET} ] && command -v crictl > /dev/null; then
      pods=$(timeout ${limit(ASKED_SECONDS)} ${command(...CRICTL)} pods -q 2>/dev/null) && [ -n "$pods" ] \
&& timeout ${limit(ASKED_SECONDS)} ${command(...CRICTL)} inspectp $pods 2>/dev/null || :
    fi
  } | grep -oE '/netns/cni-[A-Za-z0-9-]+"' | sed 's|^/netns/||; s|"$||' | sort -u
}
kw_remove_networks() {
  for network; do
    pod=/run/netns/$network
    ip -n "$network" link delete eth0 2>/dev/null || :
    [ ! -e "$pod" ] || { umount "$pod" 2>/dev/null || umount -l "$pod" 2>/dev/null || :; rm -f "$pod"; }
  done
}`.trim();

/**
 * Fails as drifted if other software has started a container since the plan was made, because no `--allow` covers it.
 */
function noMoreOf(others: readonly string[]): string {
  const come = `printf '%s: a container of other software that is not in the plan\\n' "$one"; exit ${DRIFTED_EXIT}`;
  return (
    'for one in $(kw_others); do ' + `case ${quote(` ${others.join(' ')} `)} in *" $one "*) ;; *) ${come} ;; esac; done`
  );
}

/**
 * `kw_is_contained`: whether `kw_contained` finds all containers of Kubernetes.
 * With `cgroupRoot`, the kubelet puts them elsewhere.
 */
const IS_CONTAINED = `
kw_is_contained() {
  inside=" $(kw_contained | tr '\\n' ' ')"
  for task in ${TASKS_DIR}/k8s.io/*/init.pid; do
    pid=; read -r pid 2>/dev/null < "$task" || :
    [ -z "$pid" ] || [ ! -e "/proc/$pid/cgroup" ] || case $inside in *" $pid "*) ;; *) return 1 ;; esac
  done
}`.trim();

/**
 * Through the runtime, the network plugin gets the addresses of pods back, and the runtime forgets them. Neither is
 * needed if all pods use the host's network and the runtime's directories are removed.
 * The script then ends the processes itself, if it finds all of them.
 */
function removePods(givenBack: readonly LedgerItem[]): string {
  const isNeeded = losesRuntime(givenBack) ? '{ [ -n "$networks" ] || ! kw_is_contained; } && ' : '';
  const remove =
    `timeout ${limit(PODS_SECONDS)} ${command(...REMOVE_PODS)} > /dev/null || ` +
    "printf 'the container runtime could not remove all pods. kubewright kills their processes\\n'";
  return `${IS_CONTAINED}\nif ${isNeeded}[ -S ${RUNTIME_SOCKET} ] && command -v crictl > /dev/null; then ${remove}; fi`;
}

/** Pattern for the namespaces of these containers. */
const namespacesOf = (others: readonly string[]): string =>
  [...new Set(others.map((one) => one.split('/')[0] ?? ''))].map((name) => name.replaceAll('.', '\\.')).join('|');

const isStopped = ({ items, containers, others: left }: LedgerFacts, { units, others }: NodeStoppedAction): boolean =>
  containers === 0 &&
  !others.some((one) => left.includes(one)) &&
  items.every(({ what, path, now }) => what !== 'unit' || !units.includes(path) || now.endsWith(' inactive'));

/** runc freezes a container while it starts it. With cgroup v1, a frozen process does not die. */
const THAW =
  'find /sys/fs/cgroup/freezer/kubepods* -name freezer.state ' +
  `-exec sh -c 'for f; do echo THAWED > "$f"; done' sh {} + 2>/dev/null`;

export const nodeStoppedKind: Kind<NodeStoppedAction> = {
  words: ({ units, others }) =>
    'stop ' +
    [...units, 'every container of Kubernetes', ...others.map((one) => `container ${one} of other software`)].join(
      ', ',
    ),
  effects: {
    unguarded: 'the node has left, has not joined, or is reset',
    interrupts: 'node',
    // The ledger lists the data of etcd only where it is.
    members: ({ items }) => (items.some(({ path }) => path === ETCD_DATA) ? -1 : 0),
  },
  details: ({ units }) => ({
    command: [...units.map((unit) => command('systemctl', 'stop', unit)), command(...REMOVE_PODS)].join('\n'),
  }),
  probes: () => [{ probe: 'ledger' }],
  progress: (action, reading) => doneIf(reading.read(ledgerKey), (value) => isStopped(value, action)),
  script: ({ units: [first = '', ...later], items: givenBack, others }) => ({
    shell: [
      asPlanned(givenBack),
      CONTAINERS_SHELL,
      ...(givenBack.some(holdsContainers) ? [noMoreOf(others)] : []),
      // A unit may already be gone, if this run continues one that died.
      `stop() { systemctl stop "$1" 2>/dev/null || ! systemctl is-active -q "$1"; }`,
      command('stop', first),
      // Reads the names while there are still pods, but the kubelet starts no more.
      NETWORKS,
      'networks=$(kw_networks)',
      removePods(givenBack),
      ...later.map((unit) => command('stop', unit)),
      // Containers keep running when containerd or the kubelet stops.
      `left() { ${command('kw_shims', namespacesOf(others))}; kw_contained; ${command('kw_inits', ...others)}; }`,
      `ended() { for p in $(left); do kill -9 "$p" 2>/dev/null; done; [ -z "$(left)" ] || { ${THAW}; false; }; }`,
      `kw_pause=0.05 kw_until ${ENDED_SECONDS} 'every container has ended' ended`,
      `systemctl stop kubepods.slice 2>/dev/null || :`,
      KUBELET_DATA_SHELL,
      `for below in ${command(...MOUNTED_BELOW)} "$kw_kubelet_data"; do kw_unmount "$below"; done`,
      'kw_remove_networks $networks',
    ].join('\n'),
  }),
  predict: ({ units, others }, view) =>
    withHost(view, ({ ledger }) => {
      if (ledger === undefined) return {};
      const items = ledger.items.map((item) =>
        item.what === 'unit' && units.includes(item.path)
          ? { ...item, now: `${item.now.split(' ')[0] ?? ''} inactive` }
          : item,
      );
      return {
        ledger: { ...ledger, items, containers: 0, others: ledger.others.filter((one) => !others.includes(one)) },
      };
    }),
};
