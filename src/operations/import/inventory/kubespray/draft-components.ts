import { CONTROL_PLANE_PROGRAMS } from '../../../../model/control-plane-components.ts';
import { classifyField, classifyFlag, withValue } from '../../../../model/flag-table.ts';
import { KERNEL_DEFAULTS } from '../../../../model/kernel-settings.ts';
import { LISTEN_SETTINGS, ON_NODE_ADDRESS } from '../../../../model/listen-on.ts';
import type { DocumentPath } from '../../../../spec/document-path.ts';
import { fieldOf, isEmpty, isList, isUnknown, textOf } from '../ansible/variable.ts';
import { DEFAULT_VALUES } from './default-values.ts';
import { usesOidcFlags } from './draft-files.ts';
import { isControlPlane } from './draft-nodes.ts';
import { furtherEtcdSettings, patchedSettings } from './draft-pods.ts';
import { asYaml, settingAt, withText, type Draft, type Setting } from './draft.ts';
import { gateListOf, gatesOf } from './feature-gates.ts';
import type { Found, Machine } from './machine.ts';

type Names = Readonly<Record<string, string>>;

/** Variables, by the flag or field that Kubespray's templates fill with them. */
const API_SERVER: Names = {
  'enable-admission-plugins': 'kube_apiserver_enable_admission_plugins',
  'disable-admission-plugins': 'kube_apiserver_disable_admission_plugins',
  'service-node-port-range': 'kube_apiserver_node_port_range',
  'event-ttl': 'event_ttl_duration',
  'request-timeout': 'kube_apiserver_request_timeout',
  'bind-address': 'kube_apiserver_bind_address',
  'runtime-config': 'kube_api_runtime_config',
  'etcd-compaction-interval': 'kube_apiserver_etcd_compaction_interval',
  'default-not-ready-toleration-seconds': 'kube_apiserver_pod_eviction_not_ready_timeout_seconds',
  'default-unreachable-toleration-seconds': 'kube_apiserver_pod_eviction_unreachable_timeout_seconds',
  'kubelet-preferred-address-types': 'kubelet_preferred_address_types',
  'enable-aggregator-routing': 'kube_api_aggregator_routing',
};
const CONTROLLER_MANAGER: Names = {
  'bind-address': 'kube_controller_manager_bind_address',
  'node-monitor-grace-period': 'kube_controller_node_monitor_grace_period',
  'node-monitor-period': 'kube_controller_node_monitor_period',
  'terminated-pod-gc-threshold': 'kube_controller_terminated_pod_gc_threshold',
  'leader-elect-lease-duration': 'kube_controller_manager_leader_elect_lease_duration',
  'leader-elect-renew-deadline': 'kube_controller_manager_leader_elect_renew_deadline',
};
const SCHEDULER: Names = {
  'bind-address': 'kube_scheduler_bind_address',
  'leader-elect-lease-duration': 'kube_scheduler_leader_elect_lease_duration',
  'leader-elect-renew-deadline': 'kube_scheduler_leader_elect_renew_deadline',
};
const OF_ALL: Names = {
  profiling: 'kube_profiling',
  'tls-min-version': 'tls_min_version',
  'tls-cipher-suites': 'tls_cipher_suites',
};
const OIDC: Names = {
  'oidc-issuer-url': 'kube_oidc_url',
  'oidc-client-id': 'kube_oidc_client_id',
  'oidc-username-claim': 'kube_oidc_username_claim',
  'oidc-username-prefix': 'kube_oidc_username_prefix',
  'oidc-groups-claim': 'kube_oidc_groups_claim',
  'oidc-groups-prefix': 'kube_oidc_groups_prefix',
};
const ETCD: Names = {
  'quota-backend-bytes': 'etcd_quota_backend_bytes',
  'heartbeat-interval': 'etcd_heartbeat_interval',
  'election-timeout': 'etcd_election_timeout',
  'snapshot-count': 'etcd_snapshot_count',
  'auto-compaction-retention': 'etcd_compaction_retention',
  'max-request-bytes': 'etcd_max_request_bytes',
  'listen-metrics-urls': 'etcd_listen_metrics_urls',
  metrics: 'etcd_metrics',
  'log-level': 'etcd_log_level',
};
const OWN_ADDRESS = /^\{\{ *(main_)?ip *\}\}$/;
/** Only the unit of etcd gets these. */
const ETCD_UNIT: Names = { 'cipher-suites': 'etcd_tls_cipher_suites', 'max-wals': 'etcd_max_wals' };
/** Each component with the word for it in the names of variables. */
const COMPONENTS = [
  ['apiServer', 'apiserver', API_SERVER],
  ['controllerManager', 'controller', CONTROLLER_MANAGER],
  ['scheduler', 'scheduler', SCHEDULER],
] as const;
/** The API server starts only with both, or with neither. */
const NEEDED = ['oidc-issuer-url', 'oidc-client-id'];

/** Writes flags and configuration of the components. A value that differs between nodes goes below each node. */
export function draftComponents(draft: Draft, nodes: readonly Machine[], etcd: Machine): void {
  const placed = nodes.map((node, index) => ({ node, path: ['spec', 'nodes', index] }));
  const controlPlanes = placed.filter(({ node }) => isControlPlane(node));
  spreadWithListeners(
    draft,
    ['spec', 'controlPlane'],
    controlPlanes.map((each) => ({
      ...each,
      settings: [...flagsOf(draft, each.node), ...patchedSettings(draft, each.node)],
    })),
    COMPONENTS.map(([component]) => component),
  );
  if (nodes.filter(isControlPlane).every(({ groups }) => groups.has('kube_node')))
    draft.set(['spec', 'controlPlane', 'schedulable'], { value: true });
  draft.set(['spec', 'controlPlane', 'etcd', 'dataDir'], etcd.take('etcd_data_dir'));
  const isUnit = etcd.peek('etcd_deployment_type') !== 'kubeadm';
  const further = furtherEtcdSettings(draft, etcd);
  for (const [flag, name] of Object.entries({ ...ETCD, ...(isUnit && ETCD_UNIT) })) {
    const found = joined(etcd.take(name));
    if (found !== undefined && further.some(({ path }) => path[1] === flag)) draft.skip(found);
    else draft.set(['spec', 'controlPlane', 'etcd', 'extraArgs', flag], found);
  }
  for (const { path, found } of further) draft.set(['spec', 'controlPlane', 'etcd', ...path], found);
  spreadWithListeners(
    draft,
    ['spec'],
    placed.map((each) => ({ ...each, settings: kubeletOf(draft, each.node) })),
    ['kubelet'],
  );
}

interface NodeSettings {
  readonly node: Machine;
  readonly path: DocumentPath;
  readonly settings: readonly Setting[];
}

/** A component that listens on the address of each node gets `listenOn`, which also applies to later nodes. */
function spreadWithListeners(
  draft: Draft,
  shared: DocumentPath,
  nodes: readonly NodeSettings[],
  components: readonly (keyof typeof LISTEN_SETTINGS)[],
): void {
  const replaced = components.flatMap((component) => {
    const addresses = nodes.map(({ settings }) =>
      settings.find(({ path }) => path[0] === component && path[2] === LISTEN_SETTINGS[component]),
    );
    const isRule = nodes.every(({ node }, index) => {
      const found = addresses[index]?.found;
      // Kubespray's kubelets do that by default.
      if (found === undefined) return component === 'kubelet';
      return found.value === node.peek('ip') || OWN_ADDRESS.test(textOf(found.variable?.value) ?? '');
    });
    if (isRule) draft.set([...shared, component, 'listenOn'], { ...addresses[0]?.found, value: ON_NODE_ADDRESS });
    return isRule ? addresses : [];
  });
  const isReplaced = new Set(replaced);
  draft.spread(
    shared,
    nodes.map(({ path, settings }) => [path, settings.filter((setting) => !isReplaced.has(setting))]),
  );
}

function flagsOf(draft: Draft, node: Machine): readonly Setting[] {
  return COMPONENTS.flatMap(([component, word, own]) => {
    const names = { ...own, ...OF_ALL, ...(component === 'apiServer' && usesOidcFlags(node) && OIDC) };
    const flags = new Map([
      ...Object.entries(names).map(([flag, name]) => [flag, joined(node.take(name))] as const),
      ['feature-gates', joined(gateListOf(node, `kube_${word}`))] as const,
    ]);
    for (const [flag, found] of draft.entriesOf(node.take(`kube_kubeadm_${word}_extra_args`))) {
      const replaced = flags.get(flag);
      if (replaced !== undefined) draft.skip(replaced);
      flags.set(flag, found);
    }
    return [...flags].flatMap(([flag, found]): readonly Setting[] => {
      if (found === undefined) return [];
      const { scope } = withValue(classifyFlag(CONTROL_PLANE_PROGRAMS[component], flag), found.value);
      const setting = {
        path: [component, 'extraArgs', flag],
        found: flag === 'enable-admission-plugins' ? withNodeRestriction(draft, found) : found,
        isOfNode: scope === 'node',
      };
      return [NEEDED.includes(flag) ? { ...setting, kind: 'needed' } : setting];
    });
  });
}

/** The list replaces that of kubeadm, so Kubespray's cluster runs without this plugin. */
function withNodeRestriction(draft: Draft, found: Found): Found {
  const plugins = textOf(found.value);
  if (plugins === undefined || plugins.split(',').includes('NodeRestriction')) return found;
  draft.notes.push('added NodeRestriction to the admission plugins. Without it, a kubelet can change other nodes');
  return { ...found, value: `NodeRestriction,${plugins}` };
}

/** A list as the value of one flag. */
function joined(found: Found | undefined): Found | undefined {
  if (found === undefined || !isList(found.value)) return found;
  const items = found.value;
  return isEmpty(items) ? undefined : { ...found, value: items.find(isUnknown) ?? items.map(textOf).join(',') };
}

/** Variables that Kubespray's kubelet-config.v1beta1.yaml.j2 writes without a condition, by their field. */
const FIELDS = {
  address: 'kubelet_bind_address',
  maxPods: 'kubelet_max_pods',
  podPidsLimit: 'kubelet_pod_pids_limit',
  readOnlyPort: 'kube_read_only_port',
  nodeStatusUpdateFrequency: 'kubelet_status_update_frequency',
  containerLogMaxFiles: 'kubelet_logfiles_max_nr',
  containerLogMaxSize: 'kubelet_logfiles_max_size',
  protectKernelDefaults: 'kubelet_protect_kernel_defaults',
  tlsMinVersion: 'tls_min_version',
  tlsCipherSuites: 'tls_cipher_suites',
  eventRecordQPS: 'kubelet_event_record_qps',
  streamingConnectionIdleTimeout: 'kubelet_streaming_connection_idle_timeout',
  imageGCHighThresholdPercent: 'kubelet_image_gc_high_threshold',
  imageGCLowThresholdPercent: 'kubelet_image_gc_low_threshold',
  makeIPTablesUtilChains: 'kubelet_make_iptables_util_chains',
  seccompDefault: 'kubelet_seccomp_default',
  cpuManagerPolicy: 'kubelet_cpu_manager_policy',
  cpuManagerPolicyOptions: 'kubelet_cpu_manager_policy_options',
  topologyManagerPolicy: 'kubelet_topology_manager_policy',
  topologyManagerScope: 'kubelet_topology_manager_scope',
  maxParallelImagePulls: 'kubelet_max_parallel_image_pulls',
};
/** The second is a part of the first, so one brings the default of the other. */
const SHUTDOWN = {
  shutdownGracePeriod: 'kubelet_shutdown_grace_period',
  shutdownGracePeriodCriticalPods: 'kubelet_shutdown_grace_period_critical_pods',
};

/** The settings of one kubelet, and the kernel settings without which it would not start. */
function kubeletOf(draft: Draft, node: Machine): readonly Setting[] {
  const extra = draft.entriesOf(node.take('kubelet_config_extra_args'));
  const kept = namedFields(draft, node).filter(({ path, found }) => {
    const isOverridden = extra.some(([field]) => field === path[0]);
    if (isOverridden) draft.skip(found);
    return !isOverridden;
  });
  const fields = [...kept, ...extra.flatMap(([field, found]) => settingAt([field], found))];
  const protectsKernel = fields.some(({ path, found }) => path[0] === 'protectKernelDefaults' && found.value === true);
  const sysctls = protectsKernel ? Object.entries(KERNEL_DEFAULTS) : [];
  return [
    ...fields.map(({ path, found }) => ({
      path: ['kubelet', 'config', ...path],
      found,
      isOfNode: classifyField('KubeletConfiguration', String(path[0])).scope === 'node',
    })),
    ...sysctls.flatMap(([name, value]) => settingAt(['os', 'sysctls', name], { value })),
  ];
}

function namedFields(draft: Draft, node: Machine): readonly Setting[] {
  const hasShutdown = Object.values(SHUTDOWN).some((name) => node.peek(name) !== undefined);
  const shutdown = hasShutdown ? Object.entries(SHUTDOWN) : [];
  const usesSwap = asYaml(node.take('kubelet_fail_swap_on'))?.value === false;
  const thresholds = draft.entriesOf(node.take('eviction_hard'));
  return [
    ...Object.entries(FIELDS).flatMap(([field, name]) => settingAt([field], asYaml(node.take(name)))),
    ...shutdown.flatMap(([field, name]) => settingAt([field], node.takeOrDefault(name))),
    ...(usesSwap ? settingAt(['memorySwap', 'swapBehavior'], node.takeOrDefault('kubelet_swap_behavior')) : []),
    ...reservationsOf(draft, node),
    ...thresholds.flatMap(([signal, found]) => settingAt(['evictionHard', signal], withText(found))),
    ...gatesOf(draft, node, 'kubelet').flatMap(([gate, found]) => settingAt(['featureGates', gate], found)),
  ];
}

const AMOUNTS = ['kube', 'system'].flatMap((scope) =>
  ['cpu', 'memory', 'ephemeral-storage', 'pid'].map((resource) => ({
    name: `${scope}_${resource.replace('-', '_')}_reserved`,
    path: [`${scope}Reserved`, resource],
  })),
);

/** Kubespray always writes all amounts, so one setting brings the defaults of the others. */
function reservationsOf(draft: Draft, node: Machine): readonly Setting[] {
  const extra = node.peek('kubelet_config_extra_args');
  const pinsCpus = (fieldOf(extra, 'cpuManagerPolicy') ?? node.peek('kubelet_cpu_manager_policy')) === 'static';
  const hasField = ['kubeReserved', 'systemReserved', 'reservedSystemCPUs', 'reservedMemory'].some(
    (field) => fieldOf(extra, field) !== undefined,
  );
  const hasGroup = node.isOn('kube_reserved') || node.isOn('system_reserved');
  if (!pinsCpus && !hasField && !hasGroup && !AMOUNTS.some(({ name }) => node.isChanged(name))) return [];
  return AMOUNTS.flatMap(({ name, path }) => {
    const found = node.takeOrDefault(name);
    if (found === undefined) return [];
    if (!isUnknown(found.value)) return settingAt(path, withText(found));
    // The other amounts turn kubewright's own reservation off, so a missing one would mean zero.
    draft.leave(found, `${found.value.unknown}. The file has Kubespray's default amount instead`);
    return settingAt(path, withText({ value: DEFAULT_VALUES.get(name) ?? null }));
  });
}
