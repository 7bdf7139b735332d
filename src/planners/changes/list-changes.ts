import type { Release } from '../../catalogue/release.ts';
import { adoptionStateKey } from '../../facts/adoption/adoption-state.ts';
import { clusterKey } from '../../facts/keys.ts';
import { configuredModeKey } from '../../facts/kube-proxy-state.ts';
import { unreadableWords } from '../../facts/shared-names.ts';
import { daysOfPeriod, USUAL_KEY_TYPE } from '../../model/certificates.ts';
import { PROVIDED_ADDRESSES } from '../../model/cloud-provider.ts';
import type { Cluster, ClusterWide, SharedSettings } from '../../model/cluster.ts';
import { DNS_INDEX } from '../../model/dns.ts';
import { recordOf, withAsked, without, type Features } from '../../model/features.ts';
import { NODE_IPV6_PREFIX } from '../../model/ipv6.ts';
import { rangesOf } from '../../model/dual-stack.ts';
import { kubeProxyModeOf } from '../../model/kube-proxy-mode.ts';
import { addressInRange, NODE_POD_RANGE_PREFIX } from '../../model/ranges.ts';
import { mainWorkloadOf, type Part } from '../../parts/part.ts';
import { networkPlugins, partsOf } from '../../parts/parts-of.ts';
import { canonicalJson, compareStrings } from '../../util/canonical-json.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { isOwnKey } from '../built-ins/part-actions.ts';
import type { AppliedSettings } from '../documents/applied-settings.ts';
import { featuresOfFlags, NODE_IPV6_MASK_FLAG, NODE_MASK_FLAG } from '../documents/default-flags.ts';
import { settingsTree } from '../documents/shared-text.ts';
import type { Change, ClusterChange } from './change.ts';
import {
  appliedSettings,
  brokenRecords,
  defaultsOfCluster,
  heldConfiguration,
  lostDefaults,
  wantedDefaults,
} from './cluster-record.ts';
import {
  heldFlags,
  nodeSettingChanges,
  sharedFlagChanges,
  shownSetting,
  type Compared,
  type HeldComponents,
} from './component-changes.ts';
import { nodeChanges, nodesOfBeginning } from './node-changes.ts';
import { sansOfNodes } from './sans-of-nodes.ts';
import { versionChange } from './version-change.ts';
import { isOfHeld } from './held-changes.ts';

interface Listing {
  readonly isRunning: boolean;
  readonly held?: ReadonlySet<string>;
  /** Nodes that the user has named for a removal. */
  readonly removed?: ReadonlySet<string>;
  /** That of the file. Without it, a change of the version is not judged as a rollback. */
  readonly release?: Release;
}

/** Lists every difference between the file and the cluster. Before the cluster exists, only its machines can differ. */
export function listChanges(
  cluster: Cluster,
  board: DraftBoard,
  { isRunning, held = new Set(), removed, release }: Listing,
): readonly Change[] {
  if (!isRunning) return nodesOfBeginning(cluster, board);
  const applied = appliedSettings(board);
  const changes = [
    ...brokenRecords(board).map(unreadable),
    ...configurationChanges(cluster.wide, board),
    ...(applied === undefined ? [] : settingChanges(cluster.wide, applied)),
    ...dnsAddressChange(cluster.wide, applied, board),
    ...pluginChange(cluster.wide, applied?.networkPlugin ?? pluginInstalled(board), board),
    ...cloudProviderChange(cluster.wide, board),
    ...defaultsChange(cluster.wide, board),
    ...kubeProxyModeChange(cluster.wide, board),
    ...sansOfNodes(cluster.wide, board),
    ...nodeChanges(cluster, board, removed),
    ...builtInChanges(cluster.wide, board),
    ...nodeSettingChanges(cluster, board),
  ].filter((change) => !isOfHeld(change, held));
  // Nobody has edited the file for lost defaults, so they must not hold up an upgrade or a rollback.
  const found = defaultsOfCluster(board);
  const isOnlyLoss = (change: Change): boolean =>
    change.change === 'setting' &&
    change.field === DEFAULTS &&
    isSame(found, without(wantedDefaults(board, cluster.wide), lostDefaults(board)));
  const edits = changes.filter((change) => !isOnlyLoss(change));
  return [...versionChange(cluster, board, edits, release), ...changes];
}

function unreadable({ configMap, entry }: { readonly configMap: string; readonly entry: string }): ClusterChange {
  return broken(configMap, 'readable', unreadableWords({ configMap, key: entry }));
}

function broken(configMap: string, wanted: string, why: string): ClusterChange {
  return { change: 'setting', field: configMap, wanted, found: undefined, why, isBroken: true };
}

const presenceKey = clusterKey(
  'presence of kube-system/kubeadm-config',
  ({ configMaps }) => 'kube-system/kubeadm-config' in configMaps,
  String,
);

function configurationChanges(wide: ClusterWide, board: DraftBoard): readonly ClusterChange[] {
  const now = heldConfiguration(board);
  if (board.read(undefined, presenceKey) === false)
    return [
      broken(
        'kube-system/kubeadm-config',
        'present',
        'it is missing. kubewright, kubeadm upgrade and every join need it. Create it from a backup, or with kubeadm init phase upload-config kubeadm --config FILE',
      ),
    ];
  if (now === undefined) return [];
  const compared: readonly Compared[] = [
    ['metadata.name', wide.name, now.clusterName, 'the name of a cluster never changes'],
    [
      'spec.endpoint',
      `${wide.endpoint.host}:${wide.endpoint.port}`,
      now.controlPlaneEndpoint,
      'the endpoint of a cluster never changes',
    ],
    [
      'spec.network.podCIDR',
      rangesOf(wide.network, 'podCIDR'),
      now.networking?.podSubnet,
      'the CIDRs of a running cluster cannot change',
    ],
    [
      'spec.network.serviceCIDR',
      rangesOf(wide.network, 'serviceCIDR'),
      now.networking?.serviceSubnet,
      'the CIDRs of a running cluster cannot change',
    ],
    ...nodePrefixes(wide.network, now.controllerManager?.extraArgs ?? []),
    [
      'spec.dns.domain',
      wide.network.dnsDomain,
      now.networking?.dnsDomain,
      'the DNS domain of a running cluster cannot change, because services and certificates contain it',
    ],
    ['spec.controlPlane.certSANs', [...wide.certSANs].sort(), [...(now.apiServer?.certSANs ?? [])].sort()],
    ['spec.controlPlane.keyType', wide.keyType ?? USUAL_KEY_TYPE, now.encryptionAlgorithm ?? USUAL_KEY_TYPE],
    [
      'spec.controlPlane.certificateLifetimeDays',
      daysOfPeriod(wide.validityPeriod),
      daysOfPeriod(now.certificateValidityPeriod),
    ],
    ...sharedFlagChanges(wide, now, defaultsOfFlags(now, board)),
  ];
  return compared.flatMap(([field, wanted, found, why]) => {
    if (canonicalJson(wanted) === canonicalJson(found ?? null)) return [];
    const refusal = why && `the file has ${shownSetting(wanted)}, the cluster has ${shownSetting(found)}: ${why}`;
    return [setting(field, wanted, found, refusal)];
  });
}

/** A default that only the record has lost still has its flags, and nobody has removed those from the file. */
function defaultsOfFlags(held: HeldComponents, board: DraftBoard): Features {
  const shown = featuresOfFlags(heldFlags(held));
  return withAsked(
    defaultsOfCluster(board),
    [...lostDefaults(board)].filter((name) => shown.has(name)),
  );
}

/** Compares in both directions: a setting that was removed from the file is a change too. */
function settingChanges(wide: ClusterWide, applied: AppliedSettings): readonly ClusterChange[] {
  return [
    ...fieldChanges('spec.kubelet.config', wide.kubeletConfig, applied.kubelet),
    ...fieldChanges('spec.kubeProxy.config', wide.kubeProxyConfig, applied.kubeProxy ?? {}),
  ];
}

/**
 * Running pods keep the address in their resolv.conf.
 * If the user runs the DNS servers, the address is only a default for new pods.
 */
function dnsAddressChange(
  { network, dns }: ClusterWide,
  applied: AppliedSettings | undefined,
  board: DraftBoard,
): readonly ClusterChange[] {
  if (
    applied === undefined ||
    dns?.provider === 'none' ||
    heldConfiguration(board)?.networking?.serviceSubnet?.split(',')[0] !== network.serviceCIDR
  )
    return [];
  const found = applied.dnsAddress ?? addressInRange(network.serviceCIDR, DNS_INDEX);
  const why = `the file has ${network.dnsAddress}, the cluster has ${found}: the DNS address of a running cluster cannot change, because running pods use it`;
  return found === network.dnsAddress ? [] : [setting('spec.dns.address', network.dnsAddress, found, why)];
}

/** If a run died before it recorded the settings, the cluster shows only a plugin that kubewright installed. */
function pluginInstalled(board: DraftBoard): string | undefined {
  return Object.values(networkPlugins).find(
    (plugin) => plugin.owner === 'kubewright' && plugin.isEntry !== true && isInstalled(board, plugin),
  )?.name;
}

function pluginChange(
  { network: { plugin } }: ClusterWide,
  found: string | undefined,
  board: DraftBoard,
): readonly ClusterChange[] {
  if (found === undefined || found === plugin) return [];
  // A hand-over. The plan of the add-ons checks that the entry is the running plugin.
  if (found === 'none' && plugin === 'addon' && board.read(undefined, adoptionStateKey) === 'finished') return [];
  const why = `the file has ${plugin}, but the cluster was created with ${found}. The network plugin of a running cluster cannot change`;
  return [setting('spec.network.plugin', plugin, found, why)];
}

function kubeProxyModeChange(wide: ClusterWide, board: DraftBoard): readonly ClusterChange[] {
  const [wanted, found] = [kubeProxyModeOf(wide), board.read(undefined, configuredModeKey)];
  return found === undefined || found === wanted ? [] : [setting('spec.kubeProxy.mode', wanted, found)];
}

function fieldChanges(
  under: string,
  settings: SharedSettings,
  applied: Readonly<Record<string, unknown>>,
): readonly ClusterChange[] {
  const wanted = settingsTree(settings) as unknown as Record<string, unknown>;
  return [...new Set([...Object.keys(wanted), ...Object.keys(applied)])]
    .sort(compareStrings)
    .filter((field) => shownSetting(wanted[field]) !== shownSetting(applied[field]))
    .map((field) => setting(`${under}.${field}`, wanted[field], applied[field]));
}

const DEFAULTS = 'spec.defaults';

const isSame = (a: Features, b: Features): boolean => a.size === b.size && without(a, b).size === 0;

function defaultsChange(wide: ClusterWide, board: DraftBoard): readonly ClusterChange[] {
  const { defaults } = wide;
  const found = defaultsOfCluster(board);
  const wanted = wantedDefaults(board, wide);
  if (isSame(found, wanted)) return [];
  return [
    typeof defaults === 'number' && isSame(wanted, withAsked(found, defaults))
      ? setting(DEFAULTS, defaults, recordOf(found).defaults ?? 1)
      : setting(DEFAULTS, [...wanted], [...found]),
  ];
}

const workloadKey = (workload: string) =>
  clusterKey(`presence of ${workload}`, ({ workloads }) => workload in workloads, String);

const isInstalled = (board: DraftBoard, part: Part): boolean =>
  board.read(undefined, workloadKey(mainWorkloadOf(part))) === true;

function builtInChanges(wide: ClusterWide, board: DraftBoard): readonly ClusterChange[] {
  const { unwanted } = partsOf({ wide, defaults: wantedDefaults(board, wide) });
  return unwanted.flatMap((addon) =>
    addon.key !== undefined &&
    isInstalled(board, addon) &&
    board.read(undefined, isOwnKey(mainWorkloadOf(addon))) === true
      ? [setting(`spec.addons.${addon.key}.enabled`, false, true)]
      : [],
  );
}

const setting = (field: string, wanted: unknown, found: unknown, why?: string): ClusterChange => ({
  change: 'setting',
  field,
  wanted,
  found,
  ...(why !== undefined && { why }),
});

function nodePrefixes(
  { nodePodPrefix, ipv6 }: ClusterWide['network'],
  flags: readonly { readonly name: string; readonly value?: unknown }[],
): readonly Compared[] {
  const held = (...names: readonly string[]): unknown => flags.findLast(({ name }) => names.includes(name))?.value;
  const ofIpv4 = Number(held(NODE_MASK_FLAG, 'node-cidr-mask-size') ?? NODE_POD_RANGE_PREFIX);
  const ofIpv6 = Number(held(NODE_IPV6_MASK_FLAG) ?? NODE_IPV6_PREFIX);
  const why = 'the CIDRs of a running cluster cannot change';
  return [
    ['spec.network.nodePodPrefix', nodePodPrefix ?? NODE_POD_RANGE_PREFIX, ofIpv4, why],
    ['spec.network.ipv6.nodePodPrefix', ipv6?.nodePodPrefix ?? NODE_IPV6_PREFIX, ofIpv6, why],
  ];
}

const hasFlagKey = clusterKey(
  'all kubelets have an external cloud provider',
  ({ nodes }) =>
    Object.values(nodes).length > 0 &&
    Object.values(nodes).every(({ annotations }) => PROVIDED_ADDRESSES in annotations),
  String,
);

/** A running cluster keeps `spec.cloudProvider`. It may gain the key if its kubelets have the flag from elsewhere. */
function cloudProviderChange({ cloudProvider: wanted }: ClusterWide, board: DraftBoard): readonly ClusterChange[] {
  const applied = appliedSettings(board);
  if (applied !== undefined && applied.cloudProvider === wanted) return [];
  // A run may have died before it recorded the settings.
  const found = applied?.cloudProvider ?? (board.read(undefined, hasFlagKey) === true ? 'external' : undefined);
  if (found === wanted) return [];
  const why =
    wanted === undefined
      ? 'the cluster has an external cloud provider, and keeps it. Write cloudProvider: external again'
      : 'the cluster was created without a cloud provider. A controller initialises a node only when it joins, so build a new cluster';
  return [{ change: 'setting', field: 'spec.cloudProvider', wanted, found, why }];
}
