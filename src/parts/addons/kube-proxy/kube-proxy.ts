import type { Features } from '../../../model/features.ts';
import { PROPORTIONAL_ROLLOUT } from '../../../model/rollout.ts';
import { sharedDocument, type SharedDocument } from '../../../model/scope.ts';
import { objectRefs } from '../../object-refs.ts';
import type { AppliedPart } from '../../part.ts';
import type { KubeProxyMode } from '../../../model/kube-proxy-mode.ts';
import type { Owner } from '../../../model/part-lists.ts';

/**
 * kubeadm's kube-proxy requests no processor time, so on a busy node it gets almost none. Its rules then still lead to
 * pods that have ended, such as the replica of CoreDNS that a drain has moved.
 * Older clusters get no request unasked, because on a full node it would push out another pod.
 */
const REQUEST = {
  template: { spec: { containers: [{ name: 'kube-proxy', resources: { requests: { cpu: '100m' } } }] } },
} as const;

function changesOf(defaults: Features): readonly SharedDocument[] {
  const spec = {
    ...(defaults.has('kube-proxy-cpu-request') && REQUEST),
    ...(defaults.has('proportional-rollouts') && PROPORTIONAL_ROLLOUT),
  };
  const metadata = { name: 'kube-proxy', namespace: 'kube-system' } as const;
  return Object.keys(spec).length === 0
    ? []
    : [sharedDocument({ apiVersion: 'apps/v1', kind: 'DaemonSet', metadata, spec })];
}

/** kubeadm creates it. The documents are kubewright's changes. */
export const kubeProxy: AppliedPart = {
  name: 'kube-proxy',
  owner: 'kubewright',
  title: 'the defaults of kube-proxy',
  artifacts: { nodeImages: ['kube-proxy'] },
  ports: [
    { port: 10249, protocol: 'tcp', owner: "kube-proxy's figures", on: 'all', from: 'itself' },
    { port: 10256, protocol: 'tcp', owner: "kube-proxy's health", on: 'all', from: 'itself' },
  ],
  objects: objectRefs('kube-system', [['DaemonSet', 'kube-proxy']]),
  workloads: [{ name: 'kube-system/DaemonSet/kube-proxy', check: 'kubeadm', isOfNetwork: true }],
  leftovers: { links: ['kube-ipvs0'], chains: ['KUBE-FORWARD', 'KUBE-SERVICES'] },
  documents: ({ defaults }) => changesOf(defaults),
};

/** The user's own network plugin may replace kube-proxy, so the user decides about it after kubeadm has created it. */
const usersKubeProxy: AppliedPart = { ...kubeProxy, owner: 'user', documents: () => [] };

const BY_MODE: Readonly<Record<KubeProxyMode, AppliedPart>> = {
  iptables: kubeProxy,
  nftables: { ...kubeProxy, kernelFeatures: { nf_tables: 'kube-proxy in the mode nftables' } },
  // kube-proxy loads these modules itself.
  ipvs: {
    ...kubeProxy,
    openings: [{ for: 'ipvs' }],
    kernelFeatures: Object.fromEntries(
      ['dummy', 'ip_set', 'ip_vs', 'xt_set'].map((name) => [name, 'kube-proxy in the mode ipvs']),
    ),
  },
  none: { name: kubeProxy.name, owner: 'user', title: kubeProxy.title, documents: () => [] },
};

/** `mode` is undefined if the cluster file names none. */
export function kubeProxyFor(mode: KubeProxyMode | undefined, networkOwner: Owner): AppliedPart {
  if (mode !== undefined) return BY_MODE[mode];
  return networkOwner === 'user' ? usersKubeProxy : kubeProxy;
}
