import { constant } from '../model/scope.ts';
import { flags136 } from './flags-1.36.ts';
import { kubeProxyFields136 } from './kube-proxy-fields-1.36.ts';
import { kubeletFields136 } from './kubelet-fields-1.36.ts';
import type { Minor } from './release.ts';

/** The other minor versions are described by their differences from this one. */
export const kubernetes136 = {
  minor: '1.36',
  goToolchain: '1.26.8',
  agnhost: constant('2.63.0'),
  settings: {
    flags: flags136,
    fields: { KubeletConfiguration: kubeletFields136, KubeProxyConfiguration: kubeProxyFields136 },
  },
} as const satisfies Minor;
