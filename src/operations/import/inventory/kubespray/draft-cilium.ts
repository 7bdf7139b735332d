import { isDictionary } from '../ansible/variable.ts';
import { asYaml, withText, type Draft } from './draft.ts';
import type { Found, Machine } from './machine.ts';

const VALUES = ['spec', 'addons', 'charts', 'cilium', 'values'];

/** Values of the chart, with the variables from which Kubespray's values.yaml.j2 fills them. */
const PLAIN = {
  MTU: 'cilium_mtu',
  'debug.enabled': 'cilium_debug',
  'l2announcements.enabled': 'cilium_l2announcements',
  'bgpControlPlane.enabled': 'cilium_enable_bgp_control_plane',
  healthPort: 'cilium_agent_health_port',
  'loadBalancer.mode': 'cilium_loadbalancer_mode',
  'dnsProxy.enableTransparentMode': 'cilium_dns_proxy_enable_transparent_mode',
  extraArgs: 'cilium_agent_extra_args',
  extraVolumes: 'cilium_agent_extra_volumes',
  extraVolumeMounts: 'cilium_agent_extra_volume_mounts',
  'bpf.masquerade': 'cilium_enable_bpf_masquerade',
  'bpf.hostLegacyRouting': 'cilium_enable_host_legacy_routing',
  'bpf.monitorAggregation': 'cilium_monitor_aggregation',
  'bpf.preallocateMaps': 'cilium_preallocate_bpf_maps',
  'bpf.mapDynamicSizeRatio': 'cilium_bpf_map_dynamic_size_ratio',
  'cni.exclusive': 'cilium_cni_exclusive',
  'cni.logFile': 'cilium_cni_log_file',
  autoDirectNodeRoutes: 'cilium_auto_direct_node_routes',
  ipv4NativeRoutingCIDR: 'cilium_native_routing_cidr',
  ipv6NativeRoutingCIDR: 'cilium_native_routing_cidr_ipv6',
  'encryption.enabled': 'cilium_encryption_enabled',
  'bandwidthManager.enabled': 'cilium_enable_bandwidth_manager',
  'bandwidthManager.bbr': 'cilium_enable_bandwidth_manager_bbr',
  'ipMasqAgent.enabled': 'cilium_ip_masq_agent_enable',
  'hubble.enabled': 'cilium_enable_hubble',
  'hubble.relay.enabled': 'cilium_enable_hubble',
  'gatewayAPI.enabled': 'cilium_gateway_api_enabled',
  'cgroup.autoMount.enabled': 'cilium_cgroup_auto_mount',
  'cgroup.hostRoot': 'cilium_cgroup_host_root',
  'resources.limits.memory': 'cilium_memory_limit',
  'resources.limits.cpu': 'cilium_cpu_limit',
  'resources.requests.memory': 'cilium_memory_requests',
  'resources.requests.cpu': 'cilium_cpu_requests',
  'operator.replicas': 'cilium_operator_replicas',
  'operator.extraArgs': 'cilium_operator_extra_args',
  'operator.tolerations': 'cilium_operator_tolerations',
  'cluster.id': 'cilium_cluster_id',
  'cluster.name': 'cilium_cluster_name',
  enableIPv4Masquerade: 'cilium_enable_ipv4_masquerade',
  enableIPv6Masquerade: 'cilium_enable_ipv6_masquerade',
  'hostFirewall.enabled': 'cilium_enable_host_firewall',
  policyAuditMode: 'cilium_policy_audit_mode',
  'prometheus.enabled': 'cilium_enable_prometheus',
  'prometheus.port': 'cilium_agent_scrape_port',
};

/** Writes Cilium's settings as values of the preset. */
export function draftCilium(draft: Draft, first: Machine): void {
  const set = (path: string, found: Found | undefined): void =>
    draft.set([...VALUES, ...path.split('.')], asYaml(found));
  for (const [path, name] of Object.entries(PLAIN)) set(path, first.take(name));
  const tunnel = first.take('cilium_tunnel_mode');
  if (tunnel?.value === 'disabled') set('routingMode', { ...tunnel, value: 'native' });
  else set('tunnelProtocol', tunnel);
  if (first.takeSwitch('cilium_enable_portmap')) set('cni.chainingMode', { value: 'portmap' });
  if (first.isOn('cilium_enable_hubble')) {
    set('hubble.ui.enabled', first.take('cilium_enable_hubble_ui', 'cilium_enable_hubble'));
    set('hubble.metrics.enabled', first.take('cilium_hubble_metrics'));
  }
  if (first.isOn('cilium_encryption_enabled')) {
    const type = first.takeOrDefault('cilium_encryption_type');
    set('encryption.type', type);
    if (type?.value === 'wireguard') set('encryption.nodeEncryption', first.take('cilium_encryption_node_encryption'));
    else draft.notes.push('Cilium uses IPsec. A new cluster needs the Secret cilium-ipsec-keys in kube-system');
  }
  if (first.isOn('cilium_ip_masq_agent_enable')) {
    set('ipMasqAgent.config.nonMasqueradeCIDRs', first.take('cilium_non_masquerade_cidrs'));
    set('ipMasqAgent.config.masqLinkLocal', first.take('cilium_masq_link_local'));
  }
  draftExtras(draft, first);
}

function draftExtras(draft: Draft, first: Machine): void {
  for (const [key, found] of draft.entriesOf(first.take('cilium_config_extra_vars'))) {
    // They go into a ConfigMap, which takes only texts.
    const text = typeof found.value === 'boolean' ? { ...found, value: String(found.value) } : withText(found);
    draft.set([...VALUES, 'extraConfig', key], text);
  }
  for (const [key, found] of draft.entriesOf(first.take('cilium_extra_values'))) {
    if (key.startsWith('k8sService')) draft.leave(found, 'the preset reaches the API through the proxy of each node');
    else draftLeaves(draft, [...VALUES, key], found);
  }
}

/** Merges with the values before it, as Helm does with a second file. */
function draftLeaves(draft: Draft, path: readonly string[], found: Found): void {
  if (!isDictionary(found.value)) return draft.set(path, found);
  for (const [key, entry] of draft.entriesOf(found)) draftLeaves(draft, [...path, key], entry);
}
