import { type AddressSearch, type Mention, objectOf } from './parse-search.ts';
import { PLUGIN_NAMESPACES } from './searched-lists.ts';
import { count } from '../../util/count.ts';
import type { FoundAgent } from '../../model/network-agent.ts';

/** Something in the cluster that may stop working without a node. */
export interface Dependent {
  /** `DaemonSet kube-system/cilium`. */
  readonly object: string;
  /** Follows the object in a sentence. */
  readonly why: string;
  /** More than one application is at stake. */
  readonly isVital: boolean;
}

const DNS_NAMES = /^(coredns|kube-dns|nodelocaldns|node-local-dns)\b/;
const PLUGIN_NAMES = /^(cilium|calico|canal|antrea|weave|ovn|ovs|kube-(flannel|ovn|router|multus|proxy))\b/;
/** Calico reads the address of the API from this ConfigMap. */
const CALICO_ENDPOINT = 'kubernetes-services-endpoint';
const PLUGIN_GROUPS = /(^|\.)(projectcalico\.org|tigera\.io|cilium\.io|kubeovn\.io|antrea\.io)$/;
/** They only admit or reject the traffic of an address. */
const POLICY_KINDS = /(NetworkPolicy|NetworkSet|CIDRGroup|HostEndpoint)$/;

function partOf({ group, kind, namespace, name }: Mention, agents: readonly FoundAgent[]): string | undefined {
  if (POLICY_KINDS.test(kind)) return undefined;
  const role = agents.find(({ workload }) => workload === `${namespace}/${kind}/${name}`)?.role;
  if (role === 'dns-cache' || (namespace === 'kube-system' && DNS_NAMES.test(name))) return "the cluster's DNS";
  const isNearPlugin =
    namespace === 'kube-system' || agents.some(({ workload }) => workload.startsWith(`${namespace}/`));
  const isOfPlugin =
    role === 'plugin' ||
    PLUGIN_NAMESPACES.includes(namespace) ||
    PLUGIN_GROUPS.test(group) ||
    (isNearPlugin && (PLUGIN_NAMES.test(name) || name === CALICO_ENDPOINT));
  return isOfPlugin ? 'the network plugin' : undefined;
}

/** The objects that contain one of these addresses, vital ones first. */
export function dependentsOf(
  { mentions, more }: AddressSearch,
  addresses: readonly string[],
  agents: readonly FoundAgent[] = [],
): readonly Dependent[] {
  const named = mentions
    .filter(({ address }) => addresses.includes(address))
    .map((mention) => {
      const part = partOf(mention, agents);
      const where = `has ${mention.address} in ${mention.fields.join(', ')}`;
      const why = part === undefined ? where : `belongs to ${part}, and ${where}`;
      return { object: objectOf(mention), why, isVital: part !== undefined };
    });
  const counted = Object.entries(more)
    .filter(([address]) => addresses.includes(address))
    .map(([address, number]) => ({ object: count(number, 'more object'), why: `with ${address}`, isVital: false }));
  return [...named.toSorted((a, b) => Number(b.isVital) - Number(a.isVital)), ...counted];
}

/** The static pods of a node that run on no node that stays. `brought`: those that kubewright gives to new nodes. */
export function lastStaticPods(
  { staticPods }: AddressSearch,
  node: string,
  leaving: readonly string[],
  brought: readonly string[] = [],
): readonly Dependent[] {
  const staying = new Set(staticPods.filter((pod) => !leaving.includes(pod.node)).map(({ name }) => name));
  return staticPods
    .filter((pod) => pod.node === node && !staying.has(pod.name) && !brought.includes(pod.name))
    .map(({ name }) => ({ object: `static pod ${name}`, why: 'runs on no node that stays', isVital: true }));
}

/** How to point a network plugin to the proxy on its own node. */
export const PLUGIN_REPAIR = 'docs/hand-over.md#a-cni-plugin-that-points-to-one-control-plane';
