import { MEMBER_PATCHES } from '../../actions/kinds/member-patches-shell.ts';
import { TOKEN_DESCRIPTION } from '../../actions/kinds/tokens.ts';
import { whySystemIsUnverified, type HostTraits } from '../../facts/host-traits.ts';
import { API_SERVER_PORT, type NodeContext } from '../../model/cluster.ts';
import { addressesOf } from '../../model/dual-stack.ts';
import { isCandidate } from '../../model/kubernetes-version.ts';
import { RUNTIME_SOCKET } from '../../shell/ledger-shell.ts';
import { CONFIG_DIR } from '../../shell/remote-paths.ts';
import { KUBEADM_API } from './kubeadm-shared.ts';
import { PATCHES_DIR } from './patches.ts';

const CRI_SOCKET = `unix://${RUNTIME_SOCKET}`;
/**
 * kubeadm's own default. Over a slow line, the last node may join hours after the first.
 * The run revokes the token at its end.
 */
const TOKEN_TTL = '24h0m0s';

/** Placeholders in a document, which `withSlots` replaces with slots. */
export const TOKEN_MARK = 'KUBEWRIGHT-SLOT-TOKEN';
export const PIN_MARK = 'KUBEWRIGHT-SLOT-PIN';

/** Comments at the top of a node's document. They explain why it differs from those of other nodes. */
export function nodeRemarks(traits: HostTraits): string {
  const why = whySystemIsUnverified(traits);
  return why === undefined ? '' : `# SystemVerification is ignored: ${why}\n`;
}

function ignoredPreflightErrors(traits: HostTraits): readonly string[] {
  return whySystemIsUnverified(traits) === undefined ? [] : ['SystemVerification'];
}

function nodeRegistration({ node }: NodeContext, facts: HostTraits, alsoIgnored: readonly string[] = []): object {
  return {
    name: node.name,
    criSocket: CRI_SOCKET,
    kubeletExtraArgs: [{ name: 'node-ip', value: addressesOf(node).join(',') }],
    // The images are already on the node, so kubeadm pulls nothing.
    imagePullPolicy: 'Never',
    ignorePreflightErrors: [...ignoredPreflightErrors(facts), ...alsoIgnored],
  };
}

const localEndpoint = ({ node }: NodeContext): object => ({
  advertiseAddress: node.address.openFor(node.name),
  bindPort: API_SERVER_PORT,
});

/** kubeadm's name for its check that etcd has no data yet. */
const EMPTY_ETCD = 'DirAvailable--var-lib-etcd';

/** etcd has its data already, which is empty or from a backup. */
export function initConfiguration(context: NodeContext, facts: HostTraits): object {
  return {
    ...phaseConfiguration(context, facts),
    nodeRegistration: nodeRegistration(context, facts, [EMPTY_ETCD]),
    patches: { directory: MEMBER_PATCHES },
    bootstrapTokens: [{ token: TOKEN_MARK, description: TOKEN_DESCRIPTION, ttl: TOKEN_TTL }],
    skipPhases: ['show-join-command'],
  };
}

/** For a single phase of `kubeadm init` on a node that has joined already. */
export function phaseConfiguration(context: NodeContext, facts: HostTraits): object {
  return {
    apiVersion: KUBEADM_API,
    kind: 'InitConfiguration',
    localAPIEndpoint: localEndpoint(context),
    nodeRegistration: nodeRegistration(context, facts),
    patches: { directory: PATCHES_DIR },
  };
}

export const DISCOVERY_FILE = `${CONFIG_DIR}/discovery.conf`;

/** With a file, kubeadm accepts that it may not read cluster-info (kubeadm discovery/file). */
function discoveryBy(way: 'token' | 'file', { wide: { endpoint } }: NodeContext): object {
  if (way === 'file') return { file: { kubeConfigPath: DISCOVERY_FILE }, tlsBootstrapToken: TOKEN_MARK };
  const apiServerEndpoint = `${endpoint.host}:${endpoint.port}`;
  return { bootstrapToken: { apiServerEndpoint, token: TOKEN_MARK, caCertHashes: [PIN_MARK] } };
}

export function joinConfiguration(context: NodeContext, facts: HostTraits, way: 'token' | 'file' = 'token'): object {
  return {
    apiVersion: KUBEADM_API,
    kind: 'JoinConfiguration',
    discovery: discoveryBy(way, context),
    ...(context.node.role === 'control-plane' && { controlPlane: { localAPIEndpoint: localEndpoint(context) } }),
    nodeRegistration: nodeRegistration(context, facts),
    patches: { directory: PATCHES_DIR },
  };
}

/**
 * For `kubeadm upgrade apply` and `kubeadm upgrade node`.
 * The add-ons have a step of their own, after all control planes.
 */
export function upgradeConfiguration(
  { wide, node }: NodeContext,
  facts: HostTraits,
  ignored: readonly string[] = [],
): object {
  const directory = node.role === 'control-plane' ? MEMBER_PATCHES : PATCHES_DIR;
  const shared = {
    ignorePreflightErrors: [...new Set([...ignoredPreflightErrors(facts), ...ignored])],
    imagePullPolicy: 'Never',
    patches: { directory },
    skipPhases: ['addon'],
    // kubeadm would overwrite the certificates in place, and copy the data of a running etcd. kubewright changes both.
    ...(node.role === 'control-plane' && { certificateRenewal: false, etcdUpgrade: false }),
  };
  return {
    apiVersion: KUBEADM_API,
    kind: 'UpgradeConfiguration',
    apply: {
      kubernetesVersion: `v${wide.kubernetesVersion}`,
      ...(isCandidate(wide.kubernetesVersion) && { allowRCUpgrades: true }),
      ...shared,
    },
    node: shared,
  };
}
