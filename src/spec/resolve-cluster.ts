import { dirname, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { LIFETIME_DAYS, RENEWAL_DAYS, USUAL_KEY_TYPE, validityPeriod } from '../model/certificates.ts';
import { clusterScoped } from '../model/cluster-scoped.ts';
import type {
  Cluster,
  ClusterNode,
  ClusterWide,
  ComponentArg,
  ControlPlanePeer,
  NodeSshAccess,
  OutboundProxy,
  Pull,
  Role,
  SharedSetting,
  SharedSettings,
  SnapshotSchedule,
  SshAccess,
  Taint,
  UploadLogin,
} from '../model/cluster.ts';
import { CONTROL_PLANE_PROGRAMS, eachComponent } from '../model/control-plane-components.ts';
import { auditLogFolder } from '../model/control-plane-files.ts';
import { DNS_INDEX } from '../model/dns.ts';
import { sharedArgs } from '../model/flag-table.ts';
import { canonicalIPv6, NODE_IPV6_PREFIX } from '../model/ipv6.ts';
import { membership } from '../model/membership.ts';
import type { NodeSystem } from '../model/node-system.ts';
import type { PodsOfNode } from '../model/pod-settings.ts';
import { addressInRange, NODE_POD_RANGE_PREFIX } from '../model/ranges.ts';
import { DEFAULT_DRAIN, type MaxUnavailable, type RolloutCondition, type RolloutGroup } from '../model/rollout.ts';
import { RUNTIME_KEYS, runtimeVersionsBy } from '../model/runtime-versions.ts';
import { constant, NodeScoped, text, type NodeName } from '../model/scope.ts';
import { DEFAULT_SCHEDULE } from '../model/snapshot-schedule.ts';
import { compareStrings } from '../util/canonical-json.ts';
import { bucketUrl } from './bucket-url.ts';
import { withDerivedSettings } from './derived-settings.ts';
import { envTexts } from './kube-vip-schema.ts';
import { resolvePods } from './pod-settings.ts';
import { withoutRepeatedFields } from './repeated-fields.ts';
import { resolveAddons, resolveOpenVersion } from './resolve-addons.ts';
import { componentArgs, kubeletArgsOf, podLevelsOf } from './resolve-args.ts';
import { resolveDns } from './resolve-dns.ts';
import { endpointNames, resolveEndpoint } from './resolve-endpoint.ts';
import { resolveKubeVip, resolveKubeVipSecrets } from './resolve-kube-vip.ts';
import { resolveLogins, resolveRegistries, sourceOf, withImageMirror } from './resolve-registries.ts';
import { ownKubeletConfig, resolveKubeletFilter, resolveMachines, systemResolver } from './resolve-system.ts';
import type { BackupEntry, ClusterFile, NodeEntry, ProxyEntry } from './schema.ts';
import { parseTaint } from './value-forms.ts';
import type { LocatedDocument } from './yaml-document.ts';

const ENDPOINT_PORT = 7443;

/** Makes paths in a cluster file absolute. They are relative to the folder of the file. */
export function absolutePath(file: string, home: string): (path: string) => string {
  return (path) => (path.startsWith('~/') ? resolve(home, path.slice(2)) : resolve(dirname(file), path));
}

/**
 * Turns a valid cluster file into the desired cluster.
 * Everything without a defined order is sorted, so the order in the file does not matter.
 */
export function resolveCluster(file: ClusterFile, located: LocatedDocument, home: string): Cluster {
  const { spec } = file;
  const absolute = absolutePath(located.file, home);
  const ssh = resolveSsh(spec.ssh, absolute);
  const systemOf = systemResolver(spec);
  const nodes = spec.nodes
    .map((entry, index) =>
      resolveNode(entry, index, located, {
        kubeletConfig: ownKubeletConfig(spec, entry),
        kubeletArgs: kubeletArgsOf(spec, index, located),
        system: systemOf(entry),
        pods: entry.role === 'control-plane' ? resolvePods(podLevelsOf(spec, index, located)) : undefined,
      }),
    )
    .sort((a, b) => compareStrings(a.name, b.name));
  const wide = resolveWide(withDerivedSettings(file), located);
  const addonSpecs = resolveAddons(spec, wide, absolute);
  return {
    wide,
    ...(addonSpecs.length > 0 && { addonSpecs }),
    ...resolveOpenVersion(spec, wide, absolute),
    ssh,
    sshOf: new Map(spec.nodes.map((entry) => [nodeName(entry), resolveNodeSsh(ssh, entry.ssh ?? {}, absolute)])),
    logins: resolveLogins(spec.registries, absolute),
    ...resolveMirrors(spec.distribution),
    ...resolveKubeVipSecrets(spec.endpoint, absolute),
    ...(spec.backup?.upload !== undefined && { uploadLogin: resolveUploadLogin(spec.backup.upload, absolute) }),
    nodes,
    ...(spec.otherWorkers !== undefined && { otherWorkers: spec.otherWorkers }),
    controlPlanes: membership(spec.nodes.flatMap(controlPlanePeer), (peer) => peer.name),
    rollout: resolveRollout(spec),
  };
}

/** Pools with a limit of their own, then all other workers. */
function resolveRollout({ rollout, pools, nodes }: ClusterFile['spec']): readonly RolloutGroup[] {
  const limited = Object.keys(pools)
    .filter((name) => pools[name]?.maxUnavailable !== undefined)
    .sort(compareStrings);
  const limitOf = (pool: string | undefined): Omit<RolloutGroup, 'workers'> => {
    // The schema allows only percentages as texts.
    const given = (pool === undefined ? rollout.workers : pools[pool])?.maxUnavailable as MaxUnavailable | undefined;
    return given === undefined ? { maxUnavailable: 1 } : { maxUnavailable: given, isSet: true };
  };
  return [...limited, undefined].map((name) => ({
    ...limitOf(name),
    workers: nodes
      .filter(
        (entry) => roleOf(entry) === 'worker' && (limited.includes(entry.pool ?? '') ? entry.pool : undefined) === name,
      )
      .map((entry) => entry.name)
      .sort(compareStrings),
  }));
}

function resolveWide({ metadata, spec }: ClusterFile, located: LocatedDocument): ClusterWide {
  const name = clusterScoped(metadata.name);
  const { controlPlane } = spec;
  const logs = auditLogFolder(String([controlPlane.apiServer.extraArgs['audit-log-path']].flat().at(-1)));
  const runtimeVersions = runtimeVersionsBy((component) => spec.containerd?.[RUNTIME_KEYS[component]]);
  return {
    name,
    kubernetesVersion: clusterScoped(spec.kubernetes.version),
    ...(Object.keys(runtimeVersions).length > 0 && { runtimeVersions }),
    endpoint: {
      host: text`api.${name}.kubewright.internal`,
      port: constant(ENDPOINT_PORT),
      ...workerPortOf(spec),
    },
    ...resolveEndpoint(spec.endpoint),
    ...resolveKubeVip(spec.endpoint),
    ...(logs !== undefined && { auditLogFolder: clusterScoped(logs) }),
    network: resolveNetwork(spec),
    ...resolveDns(spec.dns),
    ...(spec.cloudProvider !== undefined && { cloudProvider: spec.cloudProvider }),
    certSANs: sharedSans(spec).map((san) => clusterScoped(san)),
    args: eachComponent((key) => {
      const args = componentArgs(controlPlane[key].extraArgs, located, ['spec', 'controlPlane', key, 'extraArgs']);
      return sharedArgs(CONTROL_PLANE_PROGRAMS[key], args).passed;
    }),
    kubeletConfig: sharedSettings(withoutRepeatedFields(spec.kubelet.config)),
    kubeProxyConfig: sharedSettings(spec.kubeProxy.config),
    ...resolveSwitches(spec),
    ...(spec.podSecurity !== undefined && { podSecurity: spec.podSecurity }),
    addons: Object.fromEntries(Object.entries(spec.addons).flatMap(([key, written]) => switchOf(key, written))),
    ...(controlPlane.certificateRenewalDays !== RENEWAL_DAYS && { renewalDays: controlPlane.certificateRenewalDays }),
    ...(spec.defaults !== undefined && {
      defaults: typeof spec.defaults === 'number' ? spec.defaults : [...new Set(spec.defaults)].sort(compareStrings),
    }),
    ...(spec.proxy !== undefined && { proxy: resolveProxy(spec.proxy) }),
    ...(spec.backup !== undefined && { backup: resolveBackup(spec.backup) }),
    registries: resolveRegistries(withImageMirror(spec.registries, spec.distribution.imageMirror)),
    ...resolveMachines(spec),
    ...resolveKubeletFilter(spec),
    ...(controlPlane.clusterInfo !== undefined && { clusterInfo: controlPlane.clusterInfo }),
    ...(controlPlane.etcd.version !== undefined && { etcdVersion: controlPlane.etcd.version }),
    ...(controlPlane.etcd.dataDir !== undefined && { etcdDataDir: clusterScoped(controlPlane.etcd.dataDir) }),
    ...resolveWorkloadKeys(spec.rollout),
    ...(spec.distribution.mode === 'pull' && { pull: resolvePull(spec.distribution) }),
  };
}

function resolveNetwork({ network, dns }: ClusterFile['spec']): ClusterWide['network'] {
  const cniPrograms = [...new Set(network.cniPrograms)].sort();
  return {
    plugin: network.plugin,
    ...(cniPrograms.length > 0 && { cniPrograms }),
    ...(network.policy !== undefined && { policy: network.policy }),
    podCIDR: clusterScoped(network.podCIDR),
    ...(network.nodePodPrefix !== NODE_POD_RANGE_PREFIX && { nodePodPrefix: clusterScoped(network.nodePodPrefix) }),
    serviceCIDR: clusterScoped(network.serviceCIDR),
    ...(network.mtu !== undefined && { mtu: clusterScoped(network.mtu) }),
    ...(network.ipv6 !== undefined && { ipv6: resolveIpv6(network.ipv6) }),
    dnsDomain: clusterScoped(dns.domain),
    dnsAddress: clusterScoped(dns.address ?? addressInRange(network.serviceCIDR, DNS_INDEX)),
  };
}

function resolveIpv6({
  podCIDR,
  serviceCIDR,
  nodePodPrefix = NODE_IPV6_PREFIX,
}: NonNullable<ClusterFile['spec']['network']['ipv6']>): NonNullable<ClusterWide['network']['ipv6']> {
  return {
    podCIDR: clusterScoped(podCIDR),
    serviceCIDR: clusterScoped(serviceCIDR),
    ...(nodePodPrefix !== NODE_IPV6_PREFIX && { nodePodPrefix: clusterScoped(nodePodPrefix) }),
  };
}

/** Each is absent for its default, so that a cluster without these keys keeps its digest. */
function resolveSwitches({
  kubeProxy,
  controlPlane,
  monitoring,
}: ClusterFile['spec']): Pick<
  ClusterWide,
  'kubeProxyMode' | 'isSchedulable' | 'exposesMetrics' | 'keyType' | 'validityPeriod'
> {
  const { certificateLifetimeDays: lifetimeDays = LIFETIME_DAYS.usual } = controlPlane;
  return {
    ...(kubeProxy.mode !== undefined && { kubeProxyMode: kubeProxy.mode }),
    ...(controlPlane.schedulable && { isSchedulable: true }),
    ...(controlPlane.keyType !== USUAL_KEY_TYPE && { keyType: controlPlane.keyType }),
    ...(lifetimeDays !== LIFETIME_DAYS.usual && { validityPeriod: clusterScoped(validityPeriod(lifetimeDays)) }),
    ...(monitoring.exposeMetrics && { exposesMetrics: true }),
  };
}

/**
 * kubeadm puts the name and the address of each control plane into its own certificate.
 * They must not get into those of the others.
 */
function sharedSans({ controlPlane, endpoint, nodes }: ClusterFile['spec']): readonly string[] {
  const ofNodes = new Set(nodes.flatMap(({ name, address }) => [name, address]));
  return [...new Set([...controlPlane.certSANs, ...endpointNames(endpoint)])]
    .filter((san) => !ofNodes.has(san))
    .sort(compareStrings);
}

/** Built-in add-ons have the field `enabled`. A preset is on if the file has its key. */
function switchOf(key: string, written: object | undefined): readonly (readonly [string, boolean])[] {
  if (written === undefined || key === 'charts' || key === 'manifests') return [];
  return [[key, !('enabled' in written) || written.enabled === true]];
}

function resolveBackup({ everyHours, keep, upload }: BackupEntry): SnapshotSchedule {
  // Only who has chosen a number has planned the space for it.
  const schedule = keep === undefined ? { ...DEFAULT_SCHEDULE, everyHours } : { everyHours, keep };
  if (upload === undefined) return schedule;
  const { to, endpoint, region, recipients } = upload;
  const address = to.replace(/\/+$/, '');
  const [bucket = '', ...folders] = address.slice('s3://'.length).split('/');
  return {
    ...schedule,
    upload: {
      address: clusterScoped(address),
      url: clusterScoped([bucketUrl(bucket, region, endpoint), ...folders].join('/')),
      region: clusterScoped(region),
      recipients: [...new Set(recipients)].sort(compareStrings).map((recipient) => clusterScoped(recipient)),
    },
  };
}

function resolveUploadLogin(
  { credentials }: NonNullable<BackupEntry['upload']>,
  absolute: (path: string) => string,
): UploadLogin {
  return {
    accessKeyId: sourceOf(credentials.accessKeyId, absolute),
    secretAccessKey: sourceOf(credentials.secretAccessKey, absolute),
  };
}

function resolveMirrors({ fileMirror, imageMirror }: ClusterFile['spec']['distribution']): Pick<Cluster, 'mirrors'> {
  return (fileMirror ?? imageMirror) === undefined ? {} : { mirrors: { files: fileMirror } };
}

function resolvePull({ fileMirror, mirror = fileMirror }: ClusterFile['spec']['distribution']): Pull {
  return mirror === undefined ? {} : { mirror: clusterScoped(mirror) };
}

function resolveProxy({ httpProxy, httpsProxy, noProxy }: ProxyEntry): OutboundProxy {
  return {
    ...(httpProxy !== undefined && { httpProxy: clusterScoped(httpProxy) }),
    ...(httpsProxy !== undefined && { httpsProxy: clusterScoped(httpsProxy) }),
    noProxy: [...new Set(noProxy)].sort(compareStrings).map((entry) => clusterScoped(entry)),
  };
}

/** Settings that a node shares with its pool or the cluster. */
interface Inherited {
  readonly kubeletConfig: Readonly<Record<string, unknown>>;
  readonly kubeletArgs: readonly ComponentArg<string>[];
  readonly system: NodeSystem | undefined;
  readonly pods: PodsOfNode | undefined;
}

function resolveNode(
  entry: NodeEntry,
  index: number,
  located: LocatedDocument,
  { kubeletConfig, kubeletArgs, system, pods }: Inherited,
): ClusterNode {
  const name = nodeName(entry);
  const extraAddresses = [...new Set(entry.extraAddresses?.map(canonicalIPv6))].sort(compareStrings);
  return {
    name,
    role: roleOf(entry),
    address: new NodeScoped(name, entry.address),
    ...(entry.ipv6Address !== undefined && { ipv6Address: new NodeScoped(name, entry.ipv6Address) }),
    labels: new NodeScoped(
      name,
      Object.fromEntries(Object.entries(entry.labels).sort(([a], [b]) => compareStrings(a, b))),
    ),
    taints: new NodeScoped(name, entry.taints.flatMap((taint) => parseTaint(taint) ?? []).sort(compareTaints)),
    args: new NodeScoped(
      name,
      eachComponent((key) =>
        componentArgs(entry[key]?.extraArgs ?? {}, located, ['spec', 'nodes', index, key, 'extraArgs']),
      ),
    ),
    kubeletConfig: new NodeScoped(name, kubeletConfig),
    ...(extraAddresses.length > 0 && { extraAddresses: new NodeScoped(name, extraAddresses) }),
    ...(kubeletArgs.length > 0 && { kubeletArgs: new NodeScoped(name, kubeletArgs) }),
    ...(system !== undefined && { system: new NodeScoped(name, system) }),
    ...(pods !== undefined && { pods: new NodeScoped(name, pods) }),
    ...(entry.kubeVip && { kubeVipEnv: new NodeScoped(name, envTexts(entry.kubeVip.env)) }),
    ...(entry.pool !== undefined && { pool: entry.pool }),
    ...(entry.hold === true && { isHeld: true }),
  };
}

function compareTaints(a: Taint, b: Taint): number {
  return compareStrings(a.key, b.key) || compareStrings(a.effect, b.effect);
}

function controlPlanePeer(entry: NodeEntry): readonly ControlPlanePeer[] {
  return roleOf(entry) === 'control-plane' ? [{ name: nodeName(entry), address: entry.address }] : [];
}

function nodeName(entry: NodeEntry): NodeName {
  return entry.name as NodeName;
}

/** Every node of a valid file has a role, its own or that of its pool. */
function roleOf({ name, role }: NodeEntry): Role {
  if (role === undefined) throw new Error(`node ${name} has no role, and the file was taken for valid`);
  return role;
}

function resolveNodeSsh(
  { userFromConfig, ...shared }: SshAccess,
  { user, host, hostKey, port, jump, identityFile }: NonNullable<NodeEntry['ssh']>,
  absolute: (path: string) => string,
): NodeSshAccess {
  return {
    ...shared,
    ...(user === undefined && userFromConfig === true && { userFromConfig }),
    ...(user !== undefined && { user }),
    ...(host !== undefined && { host }),
    ...(hostKey !== undefined && { hostKey }),
    ...(port !== undefined && { port }),
    ...(jump !== undefined && { jump }),
    ...(identityFile !== undefined && { identityFile: absolute(identityFile) }),
  };
}

function resolveSsh(ssh: ClusterFile['spec']['ssh'], absolute: (path: string) => string): SshAccess {
  return {
    user: ssh.user,
    ...(ssh.userFromConfig === true && { userFromConfig: true }),
    ...(ssh.port !== undefined && { port: ssh.port }),
    ...(ssh.jump !== undefined && { jump: ssh.jump }),
    ...(ssh.jumpHostKeys !== undefined && { jumpHostKeys: ssh.jumpHostKeys }),
    ...(ssh.identityFile !== undefined && { identityFile: absolute(ssh.identityFile) }),
    ...(ssh.knownHostsFile !== undefined && { knownHostsFile: absolute(ssh.knownHostsFile) }),
  };
}

function workerPortOf({ endpoint: { workerPort } }: ClusterFile['spec']): { readonly workerPort?: 6443 } {
  return workerPort === undefined ? {} : { workerPort };
}

/** Defaults are left out, so that a file without these keys keeps its digest. */
function resolveWorkloadKeys({
  drain,
  conditions,
  conditionTimeoutSeconds,
  beforeDrain,
  afterReturn,
}: ClusterFile['spec']['rollout']): Pick<ClusterWide, 'drain' | 'conditions' | 'commands'> {
  const all = conditions.map(({ resource, namespace, name, selector, for: state }): RolloutCondition => ({
    resource,
    ...(namespace !== undefined && { namespace }),
    ...(name !== undefined && { name }),
    ...(selector !== undefined && { selector }),
    for: state,
  }));
  return {
    ...(!isDeepStrictEqual(drain, DEFAULT_DRAIN) && { drain }),
    ...(beforeDrain.length + afterReturn.length > 0 && { commands: { beforeDrain, afterReturn } }),
    ...(all.length > 0 && { conditions: { all, timeoutSeconds: conditionTimeoutSeconds } }),
  };
}

/**
 * Marks a tree of settings as shared by the cluster, and sorts its keys.
 * The caller must have checked each field with the flag table.
 */
function sharedSettings(tree: Readonly<Record<string, unknown>>): SharedSettings {
  const sorted = Object.entries(tree).sort(([a], [b]) => compareStrings(a, b));
  return { entries: sorted.map(([key, value]) => [clusterScoped(key), sharedSetting(value)] as const) };
}

function sharedSetting(value: unknown): SharedSetting {
  if (typeof value === 'string') return clusterScoped(value);
  if (typeof value === 'number') return clusterScoped(value);
  if (typeof value === 'boolean') return value ? clusterScoped(true) : clusterScoped(false);
  if (Array.isArray(value)) return value.map(sharedSetting);
  return typeof value === 'object' && value !== null ? sharedSettings(Object.fromEntries(Object.entries(value))) : null;
}
