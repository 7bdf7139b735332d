import { classifyField } from '../../../../model/flag-table.ts';
import { KERNEL_DEFAULTS } from '../../../../model/kernel-defaults.ts';
import { asYaml, settingAt, withText, type Draft, type Setting } from './draft.ts';
import { gatesOf } from './feature-gates.ts';
import type { Machine } from './machine.ts';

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
export function kubeletOf(draft: Draft, node: Machine): readonly Setting[] {
  const extra = draft.entriesOf(node.take('kubelet_config_extra_args'));
  const kept = namedFields(draft, node).filter(({ path, found }) => {
    const isOverridden = extra.some(([field]) => field === path[0]);
    if (isOverridden) draft.leave(found, 'kubelet_config_extra_args sets the same field');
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
    ...reservationsOf(node),
    ...thresholds.flatMap(([signal, found]) => settingAt(['evictionHard', signal], withText(found))),
    ...gatesOf(draft, node, 'kubelet').flatMap(([gate, found]) => settingAt(['featureGates', gate], found)),
  ];
}

/** Kubespray writes all four amounts of a scope, so one variable brings the defaults of the others. */
function reservationsOf(node: Machine): readonly Setting[] {
  const pinsCpus = node.peek('kubelet_cpu_manager_policy') === 'static';
  const resources = ['cpu', 'memory', 'ephemeral-storage', 'pid'];
  return ['kube', 'system'].flatMap((scope) => {
    const nameOf = (resource: string): string => `${scope}_${resource.replace('-', '_')}_reserved`;
    const isNamed = resources.some((resource) => node.peek(nameOf(resource)) !== undefined);
    if (!isNamed && !pinsCpus && !node.isOn(`${scope}_reserved`)) return [];
    return resources.flatMap((resource) => {
      const found = node.takeOrDefault(nameOf(resource));
      return settingAt([`${scope}Reserved`, resource], found && withText(found));
    });
  });
}
