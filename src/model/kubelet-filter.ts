import { isIPv6Address, isIPv6Range } from './ipv6.ts';
import type { Membership } from './membership.ts';
import { isIPv4Address, parseRange } from './ranges.ts';
import type { ClusterScoped } from './scope.ts';

/** systemd's names for ranges (systemd.resource-control(5)). */
const NAMED_RANGES: readonly string[] = ['localhost', 'link-local', 'multicast'];
/** In `spec.kubelet.allowedAddresses`, it stands for the addresses of all nodes. */
export const ALL_NODES = 'nodes';

export const KUBELET_FILTER = '/etc/systemd/system/kubelet.service.d/20-kubewright-filter.conf';

/** With whom a kubelet may exchange packets, besides its own machine and the pods. */
export interface KubeletFilter {
  readonly ranges: readonly ClusterScoped<string>[];
  /** Addresses of the control planes, or of all nodes. */
  readonly nodes: Membership<string>;
}

/** Whether systemd takes this word in `IPAddressAllow`. */
export function isFilterEntry(word: string): boolean {
  const isIPv4 = isIPv4Address(word) || parseRange(word) !== undefined;
  return isIPv4 || isIPv6Address(word) || isIPv6Range(word) || NAMED_RANGES.includes(word);
}

/** The words of a list in a unit file. An empty assignment starts the list again. */
export function unitList(text: string, key: 'IPAddressAllow' | 'IPAddressDeny'): readonly string[] {
  const lines = text.replaceAll('\\\n', ' ').matchAll(new RegExp(String.raw`^[ \t]*${key}[ \t]*=(.*)$`, 'gm'));
  const values = [...lines].map(([, value = '']) => value.trim());
  return values.slice(values.lastIndexOf('') + 1).flatMap((value) => value.split(/\s+/));
}
