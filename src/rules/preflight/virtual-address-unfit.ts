import type { HostFacts } from '../../facts/host-facts.ts';
import { hostOfNode } from '../../facts/observed.ts';
import { holds, interfaceFor } from '../../facts/virtual-address.ts';
import { VIRTUAL_ADDRESS_UNIT } from '../../facts/kubernetes-paths.ts';
import { addressText, parseRange } from '../../model/ranges.ts';
import { complainOf, type Verdict } from '../rule.ts';
import type { ExpectedNode } from '../verify/expected-cluster.ts';
import type { PreflightView } from './preflight-input.ts';
import { definePreflightRule } from './preflight-rule.ts';
import { kubeVipFor } from '../../facts/adoption/kube-vip.ts';

const FROM_BUNDLE = {
  title: 'the control plane lacks keepalived, and a bundle has none',
  fix:
    "install your distribution's package keepalived on the control planes, from your own mirror " +
    'or from package files, and run the command again. Or use spec.endpoint.external with a load balancer',
};

/** A control plane that becomes a worker may still hold the address. */
function hasKeepalived(role: ExpectedNode['role'], { units }: HostFacts): boolean {
  const { load = 'not-found', active } = units[VIRTUAL_ADDRESS_UNIT] ?? {};
  return active === 'active' || (role === 'control-plane' && load !== 'not-found');
}

function judgeNode(
  { name, role, address: own }: ExpectedNode,
  host: HostFacts,
  address: string,
  { packages }: PreflightView,
): readonly Verdict[] {
  const kubeVip = role === 'control-plane' ? kubeVipFor(host, address) : undefined;
  if (kubeVip?.whyStays !== undefined)
    return complainOf([`${address} must stay with kube-vip, which ${kubeVip.whyStays}`], {
      node: name,
      fix: 'remove spec.endpoint.virtualAddress, and keep spec.endpoint.kubeVip',
    });
  if (holds(host, address) && kubeVip === undefined && !hasKeepalived(role, host))
    return complainOf([`the machine already has ${address}`], {
      node: name,
      fix: 'write a free address, or stop the software that holds this one',
    });
  if (role === 'worker') return [];
  const networks = host.addresses
    .filter(({ isFloating, interface: link }) => isFloating !== true && link !== 'lo')
    .map((each) => `${each.address}/${each.prefixLength}`);
  const isEdge = networks
    .flatMap((network) => parseRange(network) ?? [])
    .some(({ first, last }) => [first, last].map(addressText).includes(address));
  const unfit = [
    ...(interfaceFor(host, address, own) === undefined
      ? [`${address} is in none of its networks: ${networks.join(', ') || `it has only ${own}/32`}`]
      : []),
    ...(isEdge ? [`${address} is the first or last address of its network`] : []),
  ];
  const lacks =
    packages.from !== 'mirror' && host.packages['keepalived'] === undefined
      ? ['spec.endpoint.virtualAddress needs the package keepalived']
      : [];
  return [...complainOf(unfit, { node: name }), ...complainOf(lacks, { node: name, ...FROM_BUNDLE })];
}

/** It also judges members, because a running cluster can get the address. */
export const virtualAddressUnfit = definePreflightRule({
  code: 'virtual-address-unfit',
  severity: 'error',
  title: 'the control planes cannot hold the virtual address',
  why:
    'its holder announces it with ARP, which reaches only its own network. ' +
    'Each control plane needs keepalived, and no other machine may have the address',
  fix:
    'write a free address in a network that all control planes share. ' +
    'Without such a network, use spec.endpoint.external with a load balancer',
  judge: (view) => {
    const address = view.wide.virtualAddress;
    return view.nodes.flatMap((node) => {
      const host = hostOfNode(view.snapshot, node.name);
      return address === undefined || host.state !== 'known' ? [] : judgeNode(node, host.value, address, view);
    });
  },
});
