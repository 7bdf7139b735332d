import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { initMarkKey } from '../../facts/founding-record.ts';
import { initState, joinProbes } from '../../facts/join-state.ts';
import { SUPER_ADMIN_CONF } from '../../facts/kubernetes-paths.ts';
import { STARTED_LATER } from '../../facts/unit-inputs.ts';
import { known } from '../../plan/fact.ts';
import { toHostId, type Content } from '../../plan/plan.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { TOKEN_DESCRIPTION } from './tokens.ts';
import { INIT_MARK } from '../../shell/remote-paths.ts';
import { inputsOf, type Kind } from '../kind.ts';
import { withHost } from '../predict.ts';
import { firstKubeProxyShell } from './first-kube-proxy-shell.ts';
import { COMMIT_FOUNDER_SHELL } from './founding-shell.ts';
import { MEMBER_PATCHES, memberPatchesShell } from './member-patches-shell.ts';
import { kubeadmLine, unpackMeanwhile, kubeadmRun } from './kubeadm-shell.ts';
import { progressOf, LATER, joinedHost, joinedCluster } from './joined-facts.ts';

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

/** A founder has passed `preflight` in its preparation. Those checks fail once kubeadm has written files. */
const SKIPPED_BY = {
  early: '--skip-phases=preflight,show-join-command',
  // kubeadm would store that the cluster has no kube-proxy, so the settings follow in a command of their own.
  'early with patch': '--skip-phases=preflight,upload-config,addon/kube-proxy,show-join-command',
  late: '--skip-phases=preflight,upload-config,bootstrap-token,addon,show-join-command',
} as const;

const COMMANDS = {
  early: kubeadmLine(`init CONFIG --skip-token-print ${SKIPPED_BY.early}`),
  'early with patch':
    `${kubeadmLine(`init CONFIG --skip-token-print ${SKIPPED_BY['early with patch']}`)}\n` +
    kubeadmLine('init phase upload-config all CONFIG'),
  late: kubeadmLine(`init CONFIG --skip-token-print ${SKIPPED_BY.late}`),
  init: kubeadmLine('init CONFIG --skip-token-print'),
  // With the phase skipped, kubeadm stores that the cluster has no CoreDNS (cmd/init.go).
  // The second command corrects that.
  'init without DNS':
    `${kubeadmLine('init CONFIG --skip-token-print --skip-phases=show-join-command,addon/coredns')}\n` +
    kubeadmLine('init phase upload-config kubeadm CONFIG'),
} as const;

const PRINT_KUBE_PROXY = kubeadmLine('init phase addon kube-proxy --print-manifest CONFIG');

const SKIPPED_PHASES_SHOWN = [
  'kubeadm init phase upload-config all --config kubeadm.yaml',
  "kubeadm init phase addon kube-proxy --print-manifest --config kubeadm.yaml   # applied with kubewright's defaults",
];

const founderForm = ({ founder, kubeProxyPatch }: KubeadmInitAction): keyof typeof SKIPPED_BY | undefined =>
  kubeProxyPatch === undefined ? founder : 'early with patch';

/** The next step creates a CoreDNS that the backup lacks. */
const setDnsImage = (image: string): string =>
  `[ -z "$(${kubectl('-n', 'kube-system', 'get', 'deployment/coredns', '--ignore-not-found', '-o', 'name')})" ] || ` +
  kubectl('-n', 'kube-system', 'set', 'image', 'deployment/coredns', `coredns=${image}`);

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
    const form = founderForm(action);
    const { shell, inputs } = kubeadmRun(config, {
      mark: INIT_MARK,
      begin: form && COMMIT_FOUNDER_SHELL,
      kubeadm: COMMANDS[form ?? (keepsDns ? 'init without DNS' : 'init')],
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
