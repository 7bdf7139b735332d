import { ipv6Prefix, isIPv6Range } from '../../../../model/ipv6.ts';
import { isTrue, textOf } from '../ansible/variable.ts';
import { withText, type Draft } from './draft.ts';
import type { Machine } from './machine.ts';

const KUBE_PROXY = ['spec', 'kubeProxy'];
const IPV6 = ['spec', 'network', 'ipv6'];

/** Writes the mode of kube-proxy with its settings. Kubespray's default is ipvs. */
export function draftKubeProxy(draft: Draft, first: Machine): void {
  const isReplaced =
    first.peek('kube_network_plugin') === 'cilium' &&
    /^(true|strict)$/i.test(textOf(first.peek('cilium_kube_proxy_replacement')) ?? '');
  const removal = isReplaced
    ? first.take('cilium_kube_proxy_replacement')
    : isTrue(first.peek('kube_proxy_remove'))
      ? first.take('kube_proxy_remove')
      : undefined;
  if (removal !== undefined) return draft.set([...KUBE_PROXY, 'mode'], { ...removal, value: 'none' });
  const mode = first.take('kube_proxy_mode');
  if (mode?.value !== 'iptables') draft.set([...KUBE_PROXY, 'mode'], mode);
  const config = [...KUBE_PROXY, 'config'];
  draft.set([...config, 'metricsBindAddress'], first.take('kube_proxy_metrics_bind_address'));
  for (const range of draft.itemsOf(first.take('kube_proxy_nodeport_addresses')))
    draft.set([...config, 'nodePortAddresses'], range, 'item');
  if (mode?.value !== 'ipvs') return;
  const strict = first.take('kube_proxy_strict_arp');
  draft.set([...config, 'ipvs', 'strictARP'], strict && withText(strict, isTrue));
  draft.set([...config, 'ipvs', 'scheduler'], first.take('kube_proxy_scheduler'));
}

/** Kubespray gives each node a /120, and kubewright a /64. So its usual range for pods is too small. */
const FITTING_PREFIXES = {
  podCIDR: ['kube_pods_subnet_ipv6', 48, 56],
  serviceCIDR: ['kube_service_addresses_ipv6', 108, 124],
} as const;

/** Writes the IPv6 ranges and the second address of each node, if the cluster has both families. */
export function draftDualStack(draft: Draft, nodes: readonly Machine[], first: Machine): void {
  const name = ['ipv6_stack', 'enable_dual_stack_networks'].find((each) => isTrue(first.peek(each)));
  if (name === undefined || !isTrue(first.peek('ipv4_stack') ?? true)) return;
  draft.set(IPV6, { ...first.take(name), value: new Map() }, 'needed');
  for (const [key, [variable, least, most]] of Object.entries(FITTING_PREFIXES)) {
    const found = first.take(variable);
    const range = textOf(found?.value) ?? '';
    if (isIPv6Range(range) && ipv6Prefix(range) >= least && ipv6Prefix(range) <= most) draft.set([...IPV6, key], found);
    else if (found !== undefined)
      draft.leave(found, `kubewright needs a prefix from /${least} to /${most}, so the file has its default range`);
  }
  for (const [index, node] of nodes.entries()) {
    const [path, address] = [['spec', 'nodes', index, 'ipv6Address'], node.take('ip6')];
    if (address === undefined) draft.ask(path, 'The host has no ip6. kubectl get node NAME -o yaml shows the address');
    else draft.set(path, address, 'needed');
  }
}
