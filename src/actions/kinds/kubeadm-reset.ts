import { CLUSTER_LINKS, RUNTIME_SOCKET } from '../../shell/ledger-shell.ts';
import { hostTraces, joinProbes } from '../../facts/join-state.ts';
import { KUBELET_SERVING_CERTIFICATE } from '../../facts/kubelet-addresses.ts';
import { CLUSTER_CA, KUBEADM_TRACES, MANIFESTS_DIR, SUPER_ADMIN_CONF } from '../../facts/kubernetes-paths.ts';
import { unknown } from '../../plan/fact.ts';
import { quote } from '../../shell/quote.ts';
import { INIT_MARK, JOIN_MARK } from '../../shell/remote-paths.ts';
import { DRIFTED_EXIT, type Kind, type Progress } from '../kind.ts';
import { withHost } from '../predict.ts';
import { EXPECT_UNSTARTED_SHELL } from './founding-shell.ts';
import { CALICO_ROUTES_AWAY } from './plugin-leftovers.ts';
import { CA_CHAIN } from '../../model/ca-chain.ts';
import { CLEAN_ENVIRONMENT } from './kubeadm-shell.ts';

/**
 * Removes everything of a cluster from the host.
 * It does not change etcd's membership: an earlier step removes the member through another one.
 */
export interface KubeadmResetAction {
  readonly kind: 'kubeadm-reset';
  readonly node: string;
  /** No founder of the cluster has started, or it has only this node, whose `kubeadm init` died. */
  readonly endsCluster: boolean;
}

/**
 * Files that reset leaves and that a new join must not find. The first is named in the last lines that `kubeadm reset`
 * prints. With the last one, pods would get addresses from the range that the node had before.
 */
const LEFT_BY_RESET = [
  '/etc/cni/net.d/*',
  '/etc/kubernetes/*.conf',
  '/etc/kubernetes/pki',
  '/var/lib/etcd/member',
  '/run/flannel',
];

/** The bridge plugin keeps the address of an existing bridge, which does not fit the node's new range. */
const REMOVE_LINKS =
  'for link in /sys/class/net/*; do ' +
  `case ${'$'}{link##*/} in ${CLUSTER_LINKS}) ip link delete "${'$'}{link##*/}" 2> /dev/null || : ;; esac; done`;

const RESET_PROGRESS = { none: 'done', some: 'absent', unknown: 'unknown' } as const satisfies Record<string, Progress>;

export const kubeadmResetKind: Kind<KubeadmResetAction> = {
  words: ({ node }) => `remove what kubeadm has left on ${node}`,
  effects: { unguarded: 'the node has left, has not joined, or is reset' },
  details: () => ({ command: 'kubeadm reset --force --skip-phases=remove-etcd-member' }),
  probes: () => joinProbes,
  progress: (_action, reading) => RESET_PROGRESS[hostTraces(reading)],
  script: ({ node, endsCluster }) => ({
    shell: [
      // The plan may be old, because somebody was asked before the run.
      // The script cleans only half-done work of kubewright.
      `[ -e ${INIT_MARK} ] || [ -e ${JOIN_MARK} ] || ` +
        `{ printf '%s has joined since the plan was made\\n' ${quote(node)}; exit ${DRIFTED_EXIT}; }`,
      ...(endsCluster ? [EXPECT_UNSTARTED_SHELL] : []),
      // No etcd member depends on this data any more. An earlier step removed the member and checked that it is gone.
      `${CLEAN_ENVIRONMENT} kubeadm reset --force ` +
        `--skip-phases=remove-etcd-member --cri-socket unix://${RUNTIME_SOCKET}`,
      `rm -rf ${LEFT_BY_RESET.join(' ')}`,
      REMOVE_LINKS,
      `if [ -d /var/lib/calico ]; then\n${CALICO_ROUTES_AWAY}\nfi`,
      `rm -f ${INIT_MARK} ${JOIN_MARK}`,
    ].join('\n'),
  }),
  predict: ({ endsCluster }, view) => ({
    cluster: endsCluster ? unknown('there is no cluster yet') : view.cluster,
    host: withHost(view, ({ files, certificates }) => ({
      hasEtcdData: false,
      certificates: Object.fromEntries(
        Object.entries(certificates).filter(([path]) => path !== KUBELET_SERVING_CERTIFICATE),
      ),
      files: {
        ...files,
        ...Object.fromEntries(
          [
            ...KUBEADM_TRACES,
            ...Object.keys(files).filter((path) => path.startsWith(`${MANIFESTS_DIR}/`)),
            CLUSTER_CA,
            CA_CHAIN,
            SUPER_ADMIN_CONF,
            INIT_MARK,
            JOIN_MARK,
          ].map((path) => [path, { type: 'absent' }]),
        ),
      },
    })).host,
  }),
};
