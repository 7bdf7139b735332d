import { calicoPool } from '../../../../spec/presets.ts';
import { isDictionary, isEmpty, isList, isTrue, isUnknown, textOf, type Value } from '../ansible/variable.ts';
import { asYaml, withText, type Draft } from './draft.ts';
import type { Found, Machine } from './machine.ts';

const ADDONS = ['spec', 'addons'];
const ONE_POOL = 'the preset of MetalLB has one pool on layer 2, and gives each of its addresses to any service';

/** Writes the add-ons for which kubewright has a preset. */
export function draftPresets(draft: Draft, first: Machine): void {
  if (first.hasPlugin('calico')) draftCalico(draft, first);
  if (first.hasPlugin('cilium')) draftCilium(draft, first);
  draft.asksFor([...ADDONS, 'loadBalancer'], first, 'metallb_enabled');
  if (first.isOn('metallb_enabled')) draftMetalLb(draft, first);
  draft.asksFor([...ADDONS, 'storage'], first, 'local_path_provisioner_enabled');
  if (!first.takeSwitch('local_path_provisioner_enabled')) return;
  const root = first.takeOrDefault('local_path_provisioner_claim_root');
  draft.set([...ADDONS, 'storage', 'path'], root && withText(root, (path) => path.replace(/\/+$/, '')), 'needed');
}

function draftMetalLb(draft: Draft, first: Machine): void {
  const config = new Map(draft.entriesOf(first.take('metallb_config')));
  for (const [key, found] of config) if (!['address_pools', 'layer2'].includes(key)) draft.leave(found, ONE_POOL);
  const ranges: Found[] = [];
  for (const [name, pool] of draft.entriesOf(config.get('address_pools'))) {
    const fields = new Map(draft.entriesOf(pool));
    if (!isTrue(fields.get('auto_assign')?.value ?? true) || !isOnLayer2(name, config)) {
      draft.leave(pool, ONE_POOL);
      continue;
    }
    if (isTrue(fields.get('avoid_buggy_ips')?.value))
      draft.leave({ ...pool, part: `${name}.avoid_buggy_ips` }, ONE_POOL);
    for (const range of draft.itemsOf(fields.get('ip_range'))) ranges.push(range);
  }
  const before = draft.settings.length;
  for (const range of ranges) draft.set([...ADDONS, 'loadBalancer', 'addresses'], range, 'item');
  if (draft.settings.length > before) first.take('metallb_enabled');
}

/** An inventory that names no protocol gets layer 2. */
function isOnLayer2(pool: string, config: ReadonlyMap<string, Found>): boolean {
  const announced = config.get('layer2')?.value;
  if (announced === undefined) return isEmpty(config.get('layer3')?.value ?? null);
  return isList(announced) && announced.includes(pool);
}

const CALICO_VALUES = ['spec', 'addons', 'charts', 'calico', 'values'];
const NETWORK = [...CALICO_VALUES, 'installation', 'calicoNetwork'];
const FELIX = [...CALICO_VALUES, 'defaultFelixConfiguration'];

/** Fields of the FelixConfiguration, with their variables. */
const FELIX_FIELDS = {
  wireguardEnabled: 'calico_wireguard_enabled',
  bpfExternalServiceMode: 'calico_bpf_service_mode',
  bpfLogLevel: 'calico_bpf_log_level',
  chainInsertMode: 'calico_felix_chaininsertmode',
  featureDetectOverride: 'calico_feature_detect_override',
  floatingIPs: 'calico_felix_floating_ips',
  iptablesBackend: 'calico_iptables_backend',
  logSeverityScreen: 'calico_felix_log_severity_screen',
  mtuIfacePattern: 'calico_felix_mtu_iface_pattern',
  prometheusMetricsEnabled: 'calico_felix_prometheusmetricsenabled',
  prometheusMetricsPort: 'calico_felix_prometheusmetricsport',
  usageReportingEnabled: 'calico_usage_reporting',
  vxlanPort: 'calico_vxlan_port',
  vxlanVNI: 'calico_vxlan_vni',
};
const OF_POOL = ['calico_pool_cidr', 'calico_pool_blocksize', 'calico_ipip_mode', 'calico_vxlan_mode', 'nat_outgoing'];
/** By the modes of IPIP and VXLAN. */
const ENCAPSULATIONS = new Map([
  ['Never Always', 'VXLAN'],
  ['Never CrossSubnet', 'VXLANCrossSubnet'],
  ['Always Never', 'IPIP'],
  ['CrossSubnet Never', 'IPIPCrossSubnet'],
  ['Never Never', 'None'],
]);

/** Writes Calico's settings as values of the preset, whose operator has other names for them. */
function draftCalico(draft: Draft, first: Machine): void {
  if (first.peek('calico_mtu') !== undefined)
    draft.set([...NETWORK, 'mtu'], asYaml(first.take('calico_veth_mtu', 'calico_mtu')));
  const encapsulation = draftPool(draft, first) ?? 'VXLAN';
  const isBird = first.peek('calico_network_backend') === 'bird';
  // The operator rejects other pools without BGP.
  if (isBird || !encapsulation.startsWith('VXLAN')) {
    draft.set([...NETWORK, 'bgp'], { ...first.take('calico_network_backend'), value: 'Enabled' });
    draft.notes.push('Calico uses BGP. For a new cluster, open 179/tcp between the nodes, and add your peers');
  }
  draftDetection(draft, first, 'calico_ip_auto_method', 'nodeAddressAutodetectionV4');
  if (first.hasIpv6()) draftDetection(draft, first, 'calico_ip6_auto_method', 'nodeAddressAutodetectionV6');
  if (first.takeSwitch('calico_allow_ip_forwarding'))
    draft.set([...NETWORK, 'containerIPForwarding'], { value: 'Enabled' });
  if (first.takeSwitch('calico_apiserver_enabled'))
    draft.set([...CALICO_VALUES, 'apiServer', 'enabled'], { value: true });
  const before = draft.settings.length;
  for (const [field, name] of Object.entries(FELIX_FIELDS)) draft.set([...FELIX, field], asYaml(first.take(name)));
  if (draft.settings.length > before) draft.set([...FELIX, 'enabled'], { value: true });
}

/** A list replaces that of the preset, so the pool is written whole or not at all. Returns its encapsulation. */
function draftPool(draft: Draft, first: Machine): string | undefined {
  if (!OF_POOL.some((name) => first.isChanged(name))) return undefined;
  const all = OF_POOL.map((name) => asYaml(first.takeOrDefault(name)));
  const [range, blockSize, ipip, vxlan, nat] = all.map((found) => found?.value);
  const cidr = textOf(range ?? first.peek('kube_pods_subnet'));
  const encapsulation = ENCAPSULATIONS.get(`${textOf(ipip)} ${textOf(vxlan)}`);
  const isReadable = cidr !== undefined && encapsulation !== undefined && typeof blockSize === 'number';
  if (!isReadable || typeof nat !== 'boolean' || first.hasIpv6()) {
    const why = first.hasIpv6() ? 'the cluster has IPv6' : 'import cannot make one valid pool from these variables';
    for (const found of all.filter((each) => each !== undefined))
      draft.leave(found, `${why}. Write ipPools as values of spec.addons.charts.calico`);
    return undefined;
  }
  const pool = { ...calicoPool(cidr, 4), blockSize, encapsulation, natOutgoing: nat ? 'Enabled' : 'Disabled' };
  for (const [field, value] of Object.entries<Value>(pool)) draft.set([...NETWORK, 'ipPools', 0, field], { value });
  draft.comments.push({ path: [...NETWORK, 'ipPools'], text: 'If you change podCIDR, change cidr here too.' });
  return encapsulation;
}

const METHODS = new Map<string, readonly [field: string, valueOf: (argument: string) => Value]>([
  ['first-found', ['firstFound', () => true]],
  ['kubernetes-internal-ip', ['kubernetes', () => 'NodeInternalIP']],
  ['interface', ['interface', String]],
  ['skip-interface', ['skipInterface', String]],
  ['can-reach', ['canReach', String]],
  ['cidr', ['cidrs', (ranges) => ranges.split(',')]],
]);

function draftDetection(draft: Draft, first: Machine, name: string, key: string): void {
  const found = first.take(name);
  if (found === undefined) return;
  if (isUnknown(found.value)) return draft.leave(found, found.value.unknown);
  const [word = '', argument = ''] = (textOf(found.value) ?? '').split(/=(.*)/s);
  const method = METHODS.get(word);
  // $(NODEIP) is a variable of Kubespray's own DaemonSet.
  if (method === undefined || argument.includes('$('))
    return draft.leave(found, "Calico's operator has no such method. The preset takes the address of the node");
  const [field, valueOf] = method;
  draft.set(
    [...NETWORK, key, field],
    withText(found, () => valueOf(argument)),
  );
}

const CILIUM_VALUES = ['spec', 'addons', 'charts', 'cilium', 'values'];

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
function draftCilium(draft: Draft, first: Machine): void {
  const set = (path: string, found: Found | undefined): void =>
    draft.set([...CILIUM_VALUES, ...path.split('.')], asYaml(found));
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
    draft.set([...CILIUM_VALUES, 'extraConfig', key], text);
  }
  for (const [key, found] of draft.entriesOf(first.take('cilium_extra_values'))) {
    if (key.startsWith('k8sService')) draft.leave(found, 'the preset reaches the API through the proxy of each node');
    else draftLeaves(draft, [...CILIUM_VALUES, key], found);
  }
}

/** Merges with the values before it, as Helm does with a second file. */
function draftLeaves(draft: Draft, path: readonly string[], found: Found): void {
  if (!isDictionary(found.value)) return draft.set(path, found);
  for (const [key, entry] of draft.entriesOf(found)) draftLeaves(draft, [...path, key], entry);
}
