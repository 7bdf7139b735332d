import { NODE_IPV6_PREFIX, fittingIpv6Prefix, isIPv6Range } from '../../../../model/ipv6.ts';
import { textOf } from '../ansible/variable.ts';
import { asYaml, withText, type Draft } from './draft.ts';
import { gatesOf } from './feature-gates.ts';
import { DUAL_STACK_SWITCHES, type Found, type Machine } from './machine.ts';

const KUBE_PROXY = ['spec', 'kubeProxy'];
const IPV6 = ['spec', 'network', 'ipv6'];

/** Fields of kube-proxy's configuration, with their variables. Those of `ipvs` apply only in that mode. */
const FIELDS = {
  metricsBindAddress: 'kube_proxy_metrics_bind_address',
  healthzBindAddress: 'kube_proxy_healthz_bind_address',
  configSyncPeriod: 'kube_proxy_config_sync_period',
  'clientConnection.burst': 'kube_proxy_client_burst',
  'clientConnection.qps': 'kube_proxy_client_qps',
  'conntrack.maxPerCore': 'kube_proxy_conntrack_max_per_core',
  'conntrack.min': 'kube_proxy_conntrack_min',
  'conntrack.tcpCloseWaitTimeout': 'kube_proxy_conntrack_tcp_close_wait_timeout',
  'conntrack.tcpEstablishedTimeout': 'kube_proxy_conntrack_tcp_established_timeout',
  'iptables.masqueradeAll': 'kube_proxy_masquerade_all',
  'iptables.masqueradeBit': 'kube_proxy_masquerade_bit',
  'iptables.minSyncPeriod': 'kube_proxy_min_sync_period',
  'iptables.syncPeriod': 'kube_proxy_sync_period',
  'ipvs.minSyncPeriod': 'kube_proxy_min_sync_period',
  'ipvs.syncPeriod': 'kube_proxy_sync_period',
  'ipvs.strictARP': 'kube_proxy_strict_arp',
  'ipvs.scheduler': 'kube_proxy_scheduler',
  'ipvs.excludeCIDRs': 'kube_proxy_exclude_cidrs',
  'ipvs.tcpTimeout': 'kube_proxy_tcp_timeout',
  'ipvs.tcpFinTimeout': 'kube_proxy_tcp_fin_timeout',
  'ipvs.udpTimeout': 'kube_proxy_udp_timeout',
};
/** Plugins with the switch that lets them replace kube-proxy (kubeadm_init_phases_skip). */
const REPLACEMENTS = new Map([
  ['calico', 'calico_bpf_enabled'],
  ['cilium', 'cilium_kube_proxy_replacement'],
  ['kube-router', 'kube_router_run_service_proxy'],
]);

/** The switch that removes kube-proxy, or whose value is unknown. */
export function kubeProxyRemovalOf(first: Machine): string | undefined {
  const switches = [
    REPLACEMENTS.get(textOf(first.peek('kube_network_plugin')) ?? '') ?? [],
    'kube_proxy_remove',
  ].flat();
  return (
    switches.find((name) => first.isOn(name) || first.peek(name) === 'strict') ??
    switches.find((name) => first.isUnknown(name))
  );
}

/** Writes the mode of kube-proxy with its settings. Kubespray's default is ipvs. */
export function draftKubeProxy(draft: Draft, first: Machine): void {
  const removal = kubeProxyRemovalOf(first);
  if (draft.asksFor([...KUBE_PROXY, 'mode'], first, removal ?? 'kube_proxy_mode')) return;
  if (removal !== undefined) return draft.set([...KUBE_PROXY, 'mode'], { ...first.take(removal), value: 'none' });
  const mode = first.take('kube_proxy_mode');
  if (mode?.value !== 'iptables') draft.set([...KUBE_PROXY, 'mode'], mode);
  const config = [...KUBE_PROXY, 'config'];
  for (const [field, name] of Object.entries(FIELDS))
    if (mode?.value === 'ipvs' || !field.startsWith('ipvs.'))
      draft.set([...config, ...field.split('.')], asYaml(first.take(name)));
  for (const range of draft.itemsOf(nodePortRanges(first))) draft.set([...config, 'nodePortAddresses'], range, 'item');
  for (const [gate, found] of gatesOf(draft, first, 'kube_proxy')) draft.set([...config, 'featureGates', gate], found);
}

function nodePortRanges(first: Machine): Found | undefined {
  if (first.isChanged('kube_proxy_nodeport_addresses')) return first.take('kube_proxy_nodeport_addresses');
  const ranges = first.take('kube_proxy_nodeport_addresses_cidr');
  return ranges && withText(ranges, (text) => text.split(/[\s,]+/));
}

/** Writes the IPv6 ranges and the second address of each node, if the cluster has both families. */
export function draftDualStack(draft: Draft, nodes: readonly Machine[], first: Machine): void {
  if (draft.asksFor(IPV6, first, ...DUAL_STACK_SWITCHES)) return;
  if (!first.hasIpv6() || !first.isOn('ipv4_stack')) return;
  draft.set(IPV6, { ...first.take(...DUAL_STACK_SWITCHES), value: new Map() }, 'needed');
  const pods = first.takeOrDefault('kube_pods_subnet_ipv6');
  const range = textOf(pods?.value) ?? '';
  draft.set([...IPV6, 'podCIDR'], pods);
  draft.set([...IPV6, 'serviceCIDR'], first.takeOrDefault('kube_service_addresses_ipv6'));
  if (isIPv6Range(range)) {
    const isNamed = first.isChanged('kube_network_node_prefix_ipv6') || !first.isChanged('kube_pods_subnet_ipv6');
    const prefix = isNamed
      ? asYaml(first.takeOrDefault('kube_network_node_prefix_ipv6'))
      : { value: fittingIpv6Prefix(range) };
    if (prefix?.value !== NODE_IPV6_PREFIX) draft.set([...IPV6, 'nodePodPrefix'], prefix);
  }
  for (const [index, node] of nodes.entries()) {
    const [path, address] = [['spec', 'nodes', index, 'ipv6Address'], node.take('ip6')];
    if (address === undefined) draft.ask(path, 'The host has no ip6. kubectl get node NAME -o yaml shows the address');
    else draft.set(path, address, 'needed');
  }
}
