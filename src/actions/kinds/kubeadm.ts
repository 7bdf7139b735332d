import { CLUSTER_LINKS, RUNTIME_SOCKET } from '../../shell/ledger-shell.ts';
import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import type { FileFact, HostFacts } from '../../facts/host-facts.ts';
import { initMarkKey } from '../../facts/founding-record.ts';
import { hostTraces, initState, joinProbes, joinState, type JoinState } from '../../facts/join-state.ts';
import { KUBELET_SERVING_CERTIFICATE } from '../../facts/kubelet-addresses.ts';
import {
  ADMIN_CONF,
  BOOTSTRAP_KUBELET_CONF,
  CLUSTER_CA,
  CONTROL_PLANE_COMPONENTS,
  KUBEADM_TRACES,
  KUBELET_CONF,
  KUBELET_CONFIG,
  KUBELET_FLAGS,
  KUBERNETES_DIR,
  MANIFESTS_DIR,
  SUPER_ADMIN_CONF,
  manifestPath,
} from '../../facts/kubernetes-paths.ts';
import { STARTED_LATER } from '../../facts/unit-inputs.ts';
import { API_SERVER_PORT } from '../../model/cluster.ts';
import { known, unknown } from '../../plan/fact.ts';
import { toHostId, type Content } from '../../plan/plan.ts';
import { CONTROLLER_KUBECONFIG, kubectl } from '../../shell/kubectl.ts';
import { command, quote } from '../../shell/quote.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { TOKEN_DESCRIPTION } from './tokens.ts';
import { INIT_MARK, JOIN_MARK } from '../../shell/remote-paths.ts';
import { DRIFTED_EXIT, inputsOf, type Kind, type Progress } from '../kind.ts';
import { predictedNode, withHost } from '../predict.ts';
import { AWAIT_SIGNATURE } from './await-signature-shell.ts';
import { firstKubeProxyShell } from './first-kube-proxy-shell.ts';
import { COMMIT_FOUNDER_SHELL, EXPECT_UNSTARTED_SHELL, syncShell } from './founding-shell.ts';
import { joinPatchesShell, MEMBER_PATCHES, memberPatchesShell } from './member-patches-shell.ts';
import { kubeadmConfigShell } from './kubeadm-config-shell.ts';
import { repeatJoin } from './repeat-join-shell.ts';
import { limit, timeFlag } from '../../shell/time-limit.ts';
import { CALICO_ROUTES_AWAY } from './plugin-leftovers.ts';
import { unpackImagesShell } from './unpack-images-shell.ts';
import { recordWith } from '../../util/record-with.ts';
import { CA_CHAIN } from '../../model/ca-chain.ts';
import { joinWrites } from '../writes/other-senders.ts';

/** Shell that unpacks images next to kubeadm, which mostly waits. The action waits for the end. */
function unpackMeanwhile(images: readonly string[]): string {
  return `${unpackImagesShell(images)} &
unpacker=$!
trap 'wait "$unpacker" || :' EXIT`;
}

/**
 * Shell that runs next to `kubeadm join` on a control plane. It restarts the kubelet once, when the node's own API
 * server is ready. It ends with the action, which waits for a restart that has begun. The kubelet talks only to that
 * API server, but starts before it, and doubles its pause after each failed request.
 * So it can get its certificate and its pods half a minute late. Containers keep running.
 */
const WAKE_KUBELET = `{
  until [ -e ${manifestPath('etcd')} ] \
&& ${kubectl(timeFlag('--request-timeout', 20), 'get', '--raw', '/readyz')}; do sleep 0.5; done
  trap '' TERM
  systemctl try-restart kubelet.service
} > /dev/null 2>&1 &
waker=$!
trap 'end_detourer; { kill "$waker" && wait "$waker"; } 2> /dev/null || :' EXIT`;

const detourShell = (node: string): string =>
  shellFile('actions/kinds/join-detour.sh', {
    values: {
      JOINING_NODE: node,
      KUBELET_CONF,
      BOOTSTRAP_KUBELET_CONF,
      CONTROLLER_KUBECONFIG,
      ETCD_MANIFEST: manifestPath('etcd'),
      API_SERVER_PORT,
      DETOUR_AFTER_SECONDS: 15,
      WEBHOOK_SECONDS: 180,
    },
    shell: { KUBECTL: kubectl(timeFlag('--request-timeout', 40)) },
  });

/** `kubeadm init` with this configuration: the cluster exists and this node is its control plane. */
export interface KubeadmInitAction {
  readonly kind: 'kubeadm-init';
  readonly node: string;
  /**
   * The node is one of the prepared control planes that start a new cluster together. Each `early` one writes the same
   * shared objects. A `late` one finds them, and leaves them as they are.
   */
  readonly founder?: 'early' | 'late';
  /** Imported images that the first pods need. */
  readonly firstImages?: readonly string[];
  /** etcd has the data of a backup. kubeadm must not replace its CoreDNS. */
  readonly keepsDns?: true;
  /**
   * The image that this CoreDNS gets. A backup from the middle of an upgrade has an older one, which new machines lack.
   */
  readonly dnsImage?: string;
  /** Replaces kubeadm's. */
  readonly etcdImage?: string;
  readonly config: Content;
  /** The configuration disables kube-proxy. */
  readonly lacksKubeProxy?: true;
  /** An `early` founder creates the DaemonSet of kube-proxy with this patch. */
  readonly kubeProxyPatch?: Content;
}

/** `kubeadm join` with this configuration: the node is a member of the cluster. */
export interface KubeadmJoinAction {
  readonly kind: 'kubeadm-join';
  readonly node: string;
  readonly role: 'control-plane' | 'worker';
  readonly config: Content;
  /** Imported images that the first pods of a worker need. */
  readonly firstImages?: readonly string[];
  /** Replaces kubeadm's. The configuration must then name `MEMBER_PATCHES`. */
  readonly etcdImage?: string;
}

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

const progressOf: Record<JoinState, Progress> = {
  absent: 'absent',
  partial: 'partial',
  joined: 'done',
  foreign: 'unknown',
  unknown: 'unknown',
};

const LATER: FileFact = { type: 'later', after: 'kubeadm' };
const ABSENT: FileFact = { type: 'absent' };
const MARKS_GONE = { [INIT_MARK]: ABSENT, [JOIN_MARK]: ABSENT };

/** kubeadm copies the proxy variables of its shell into shared objects (kubeadm util/env.go), so it gets none. */
export const CLEAN_ENVIRONMENT = 'env -i PATH="$PATH" HOME=/root LC_ALL=C';

const KUBEADM_SECONDS = 15 * 60;

/**
 * kubeadm for an action that follows progress, whose step would let it hang for days with the node's lock.
 * `--foreground` keeps it in the process group of the script, so that it ends with the script.
 */
export const TIMED_KUBEADM = `${CLEAN_ENVIRONMENT} timeout --foreground -v -k 10 ${limit(KUBEADM_SECONDS)} kubeadm`;

const RUN = (words: string, kubeadm = `${CLEAN_ENVIRONMENT} kubeadm`): string =>
  `${kubeadm} ${words.replace('CONFIG', '--config "$KW_IN/kubeadm.yaml"')}`;

/** A founder has passed `preflight` in its preparation. Those checks fail once kubeadm has written files. */
const SKIPPED_BY = {
  early: '--skip-phases=preflight,show-join-command',
  // kubeadm would store that the cluster has no kube-proxy, so the settings follow in a command of their own.
  'early with patch': '--skip-phases=preflight,upload-config,addon/kube-proxy,show-join-command',
  late: '--skip-phases=preflight,upload-config,bootstrap-token,addon,show-join-command',
} as const;

const COMMANDS = {
  early: RUN(`init CONFIG --skip-token-print ${SKIPPED_BY.early}`),
  'early with patch':
    `${RUN(`init CONFIG --skip-token-print ${SKIPPED_BY['early with patch']}`)}\n` +
    RUN('init phase upload-config all CONFIG'),
  late: RUN(`init CONFIG --skip-token-print ${SKIPPED_BY.late}`),
  init: RUN('init CONFIG --skip-token-print'),
  // With the phase skipped, kubeadm stores that the cluster has no CoreDNS (cmd/init.go).
  // The second command corrects that.
  'init without DNS':
    `${RUN('init CONFIG --skip-token-print --skip-phases=show-join-command,addon/coredns')}\n` +
    RUN('init phase upload-config kubeadm CONFIG'),
  join: repeatJoin(RUN('join CONFIG', TIMED_KUBEADM)),
} as const;

const PRINT_KUBE_PROXY = RUN('init phase addon kube-proxy --print-manifest CONFIG');

const SKIPPED_PHASES_SHOWN = [
  'kubeadm init phase upload-config all --config kubeadm.yaml',
  "kubeadm init phase addon kube-proxy --print-manifest --config kubeadm.yaml   # applied with kubewright's defaults",
];

const founderForm = ({ founder, kubeProxyPatch }: KubeadmInitAction): keyof typeof SKIPPED_BY | undefined =>
  kubeProxyPatch === undefined ? founder : 'early with patch';

/** Shell that starts before kubeadm, and shell that follows it. */
interface Around {
  readonly meanwhile?: readonly string[];
  readonly after?: readonly string[];
}

/** The next step creates a CoreDNS that the backup lacks. */
const setDnsImage = (image: string): string =>
  `[ -z "$(${kubectl('-n', 'kube-system', 'get', 'deployment/coredns', '--ignore-not-found', '-o', 'name')})" ] || ` +
  kubectl('-n', 'kube-system', 'set', 'image', 'deployment/coredns', `coredns=${image}`);

/** The mark is on the disk before kubeadm changes anything. After a power cut, it identifies half-done work. */
const markShell = (mark: string): string =>
  `${command('kw_ledger', mark, 'mark')}\n: > ${mark}\nsync ${mark} ${mark.slice(0, mark.lastIndexOf('/'))}`;

/** kubeadm syncs nothing. After a power cut, a node without the mark could have empty manifests and certificates. */
const SYNC_RESULTS = syncShell(KUBERNETES_DIR, KUBELET_FLAGS, '/var/lib/kubelet/*.yaml', '/var/lib/kubelet/pki');

function kubeadmScript(
  verb: keyof typeof COMMANDS,
  config: Content,
  { meanwhile = [], after = [] }: Around,
): { readonly shell: string; readonly inputs: ReturnType<typeof inputsOf> } {
  const mark = verb === 'join' ? JOIN_MARK : INIT_MARK;
  return {
    shell: [
      kubeadmConfigShell(config),
      verb in SKIPPED_BY ? COMMIT_FOUNDER_SHELL : markShell(mark),
      ...meanwhile,
      COMMANDS[verb],
      ...after,
      SYNC_RESULTS,
      // From now on, the ledger identifies the cluster by its CA.
      'kw_claim',
      `rm -f ${mark}\nsync ${mark.slice(0, mark.lastIndexOf('/'))}`,
    ].join('\n'),
    inputs: inputsOf(config),
  };
}

function nextToJoin({ node, role, firstImages = [], etcdImage }: KubeadmJoinAction): readonly string[] {
  if (role === 'control-plane')
    return [...(etcdImage === undefined ? [] : [joinPatchesShell(etcdImage)]), detourShell(node), WAKE_KUBELET];
  // kubeadm makes this directory only on control planes. Without it, the kubelet logs an error every second.
  return [
    command('mkdir', '-p', '-m', '700', MANIFESTS_DIR),
    ...(firstImages.length === 0 ? [] : [unpackMeanwhile(firstImages)]),
  ];
}

function filesAfter(role: 'control-plane' | 'worker', files: HostFacts['files']): HostFacts['files'] {
  const ofControlPlane = role === 'worker' ? [] : [...CONTROL_PLANE_COMPONENTS.map(manifestPath), ADMIN_CONF];
  const written = [...ofControlPlane, KUBELET_CONF, KUBELET_CONFIG, KUBELET_FLAGS, CLUSTER_CA];
  return {
    ...files,
    ...Object.fromEntries(written.map((path) => [path, LATER])),
    [BOOTSTRAP_KUBELET_CONF]: ABSENT,
    ...MARKS_GONE,
  };
}

function joinedHost({ files, units }: HostFacts, role: 'control-plane' | 'worker'): Partial<HostFacts> {
  const kubelet = {
    load: 'loaded',
    enabled: 'enabled',
    mainPid: 0,
    ...units['kubelet.service'],
    active: 'active',
    startedWith: STARTED_LATER,
  };
  return {
    files: filesAfter(role, files),
    units: { ...units, 'kubelet.service': kubelet },
    ...(role === 'control-plane' && { hasEtcdData: true }),
  };
}

function joinedCluster(cluster: ClusterFacts, node: string, role: 'control-plane' | 'worker'): ClusterFacts {
  const nodes = recordWith(cluster.nodes, node, predictedNode(node, { isControlPlane: role === 'control-plane' }));
  const workloads = withoutPodsOfNewNode(cluster.workloads);
  if (role === 'worker' || cluster.etcdMembers.state !== 'known') return { ...cluster, nodes, workloads };
  const member = {
    id: '',
    name: node,
    peerURLs: [],
    clientURLs: [],
    isLearner: false,
    isHealthy: true,
    isLeader: false,
  };
  return {
    ...cluster,
    nodes,
    workloads,
    etcdMembers: known([...cluster.etcdMembers.value.filter(({ name }) => name !== node), member]),
  };
}

/** Each DaemonSet needs one more pod. The node can be Ready before that pod is. */
function withoutPodsOfNewNode(workloads: ClusterFacts['workloads']): ClusterFacts['workloads'] {
  return Object.fromEntries(
    Object.entries(workloads).map(([name, fact]) => [
      name,
      name.includes('/DaemonSet/') ? { ...fact, isRolledOut: false } : fact,
    ]),
  );
}

const workload = { annotations: {}, desired: 0, ready: 0, isRolledOut: false, podNodes: [] };

type OfKubeProxy = Pick<ClusterFacts, 'configMaps' | 'workloads'>;
const WITH_KUBE_PROXY: OfKubeProxy = {
  configMaps: { 'kube-system/kube-proxy': {} },
  workloads: { 'kube-system/DaemonSet/kube-proxy': workload },
};
const WITHOUT_KUBE_PROXY: OfKubeProxy = { configMaps: {}, workloads: {} };

/** The cluster that init creates, with the facts that later steps read. */
function initialCluster({ node, lacksKubeProxy }: KubeadmInitAction): ClusterFacts {
  const ofProxy = lacksKubeProxy === true ? WITHOUT_KUBE_PROXY : WITH_KUBE_PROXY;
  const empty: ClusterFacts = {
    via: toHostId(node),
    uid: STARTED_LATER,
    version: STARTED_LATER,
    nodes: {},
    configMaps: {
      'kube-public/cluster-info': {},
      'kube-system/coredns': {},
      'kube-system/kubeadm-config': {},
      ...ofProxy.configMaps,
    },
    apiEndpoints: [],
    etcdMembers: known([]),
    workloads: { ...ofProxy.workloads, 'kube-system/Deployment/coredns': workload },
    bootstrapTokens: [{ id: STARTED_LATER, description: TOKEN_DESCRIPTION }],
  };
  return joinedCluster(empty, node, 'control-plane');
}

export const kubeadmInitKind: Kind<KubeadmInitAction> = {
  words: ({ node }) => `create the cluster on ${node} with kubeadm init`,
  effects: {
    nodes: ({ node }) => [{ does: 'founds', node }],
    members: () => 1,
    untriedWrites: 'the cluster does not run yet',
  },
  details: (action) => {
    const form = founderForm(action);
    return {
      command: [
        `kubeadm init --config kubeadm.yaml --skip-token-print${form ? ` ${SKIPPED_BY[form]}` : ''}`,
        ...(action.kubeProxyPatch === undefined ? [] : SKIPPED_PHASES_SHOWN),
      ].join('\n'),
      file: { path: 'kubeadm.yaml', mode: '0600', owner: 'root:root', content: action.config },
    };
  },
  probes: () => [...joinProbes, { probe: 'file', path: SUPER_ADMIN_CONF, text: false }],
  progress: ({ node, founder }, reading) => {
    // The shared objects may be those of another founder, so only the mark shows whether this one has finished.
    const mark = founder && reading.read(initMarkKey);
    return mark?.state === 'known' && mark.value !== '' ? 'partial' : progressOf[initState(node, reading)];
  },
  script: (action) => {
    const { config, firstImages = [], keepsDns, dnsImage, etcdImage, kubeProxyPatch } = action;
    const { shell, inputs } = kubeadmScript(founderForm(action) ?? (keepsDns ? 'init without DNS' : 'init'), config, {
      meanwhile: [memberPatchesShell(etcdImage), ...(firstImages.length === 0 ? [] : [unpackMeanwhile(firstImages)])],
      after: [
        ...(kubeProxyPatch === undefined ? [] : [firstKubeProxyShell(PRINT_KUBE_PROXY, kubeProxyPatch)]),
        `rm -rf ${MEMBER_PATCHES}`,
        ...(dnsImage === undefined ? [] : [setDnsImage(dnsImage)]),
      ],
    });
    return { shell, inputs: [...inputs, ...inputsOf(kubeProxyPatch ?? [])] };
  },
  predict: (action, view) => {
    const { host } = withHost(view, (facts) =>
      joinedHost({ ...facts, files: { ...facts.files, [SUPER_ADMIN_CONF]: LATER } }, 'control-plane'),
    );
    const { cluster } = view;
    const isOfOtherFounder =
      action.founder !== undefined && cluster.state === 'known' && cluster.value.uid === STARTED_LATER;
    const after = isOfOtherFounder
      ? joinedCluster(cluster.value, action.node, 'control-plane')
      : initialCluster(action);
    return { host, cluster: known(after) };
  },
};

export const kubeadmJoinKind: Kind<KubeadmJoinAction> = {
  words: ({ node, role }) => `join ${node} as ${role === 'worker' ? 'a worker' : 'a control plane'} with kubeadm join`,
  effects: {
    nodes: ({ node }) => [{ does: 'joins', node }],
    members: ({ role }) => (role === 'control-plane' ? 1 : 0),
    disrupts: ({ role }) => (role === 'control-plane' ? ['membership'] : []),
    writes: ({ node }) => [joinWrites(node)],
    cures: () => ['no-answer'],
  },
  details: ({ config }) => ({
    command: 'kubeadm join --config kubeadm.yaml',
    file: { path: 'kubeadm.yaml', mode: '0600', owner: 'root:root', content: config },
  }),
  probes: () => joinProbes,
  progress: ({ node, role }, reading) => progressOf[joinState(node, role, reading)],
  lasts: ({ role }) => (role === 'control-plane' ? { followsProgress: true } : {}),
  script: (action) =>
    kubeadmScript('join', action.config, {
      meanwhile: [...nextToJoin(action), AWAIT_SIGNATURE],
      after: action.role === 'control-plane' ? ['end_detour'] : [],
    }),
  predict: ({ node, role }, view) => ({
    ...withHost(view, (facts) => joinedHost(facts, role)),
    cluster: view.cluster.state === 'known' ? known(joinedCluster(view.cluster.value, node, role)) : view.cluster,
  }),
};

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
