import type { KernelFeatures } from '../../model/part-lists.ts';
import type { PreflightFacts } from './preflight-facts.ts';

/** Preflight looks for these on every new machine. A test compares them with the features of all parts. */
export const KERNEL_FEATURE_NAMES: readonly string[] = [
  'overlay',
  'br_netfilter',
  'nf_conntrack',
  'vxlan',
  'nft_compat',
  'xt_comment',
  'ip_set',
  'xt_set',
  'cls_bpf',
  'sch_ingress',
  'xt_socket',
  'xt_TPROXY',
  'xt_CT',
  'xt_mark',
  'ipt_rpfilter',
];

/** Names of the needed features that the kernel certainly lacks. */
export function missingFeatures(
  { kernelFeatures }: Pick<PreflightFacts, 'kernelFeatures'>,
  needed: KernelFeatures,
): readonly string[] {
  return Object.keys(needed).filter((name) => kernelFeatures[name] === false);
}
