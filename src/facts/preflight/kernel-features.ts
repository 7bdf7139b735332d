import type { ClusterWide } from '../../model/cluster.ts';
import type { PreflightFacts } from './preflight-facts.ts';

type Network = Pick<ClusterWide['network'], 'plugin' | 'policy'>;

/** A kernel module that a cluster needs. It may be built in. */
interface KernelFeature {
  readonly name: string;
  readonly usedFor: string;
  /** Default: always. */
  readonly isNeeded?: (network: Network) => boolean;
}

const hasFlannel = ({ plugin }: Network): boolean => plugin === 'flannel';
/** New clusters enforce policies unless the file disables them. */
const hasPolicies = (network: Network): boolean => hasFlannel(network) && network.policy !== 'disabled';

const FEATURES: readonly KernelFeature[] = [
  { name: 'overlay', usedFor: 'file systems of containers' },
  { name: 'br_netfilter', usedFor: 'services between pods of one node' },
  { name: 'nf_conntrack', usedFor: 'services' },
  { name: 'vxlan', usedFor: 'the network between nodes', isNeeded: hasFlannel },
  { name: 'nft_compat', usedFor: 'rules of iptables' },
  { name: 'xt_comment', usedFor: 'rules of iptables' },
  { name: 'ip_set', usedFor: 'network policies', isNeeded: hasPolicies },
  { name: 'xt_set', usedFor: 'network policies', isNeeded: hasPolicies },
];

export const KERNEL_FEATURE_NAMES = FEATURES.map(({ name }) => name);

export function neededFeatures(network: Network): readonly KernelFeature[] {
  return FEATURES.filter(({ isNeeded }) => isNeeded?.(network) ?? true);
}

/** Needed features that the kernel certainly lacks. */
export function missingFeatures({ kernelFeatures }: Pick<PreflightFacts, 'kernelFeatures'>, network: Network): readonly KernelFeature[] {
  return neededFeatures(network).filter(({ name }) => kernelFeatures[name] === false);
}
