import type { PreflightFacts } from './preflight-facts.ts';

/** Leftovers of an earlier cluster that contain no data but would stop the new one. */
export interface LeftoversWithoutData {
  /** Network interfaces. */
  readonly links: readonly string[];
  /** Empty directories that must not exist for kubeadm. */
  readonly directories: readonly string[];
}

/** Interfaces that flannel and the bridge plugin create again with the new cluster's addresses. */
const REMADE = /^(cni0|flannel\.\d+|flannel-v6\.\d+)$/;
export const isRemade = (link: string): boolean => REMADE.test(link);

/** The data directory of an etcd member never counts as empty, even without any file in it. */
const ETCD_MEMBER = '/var/lib/etcd/member';

export function leftoversWithoutData({
  links,
  leftovers,
}: Pick<PreflightFacts, 'links' | 'leftovers'>): LeftoversWithoutData {
  return {
    links: links.map(({ name }) => name).filter(isRemade),
    directories: leftovers.emptyDirectories.filter((path) => path !== ETCD_MEMBER),
  };
}
