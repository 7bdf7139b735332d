import { RECORDS_ENTRY } from '../../facts/node-record.ts';
import type { ClusterWide } from '../../model/cluster.ts';
import { hasOwnDnsAddress } from '../../model/dns.ts';
import { recordOf, type FeatureRecord, type Features } from '../../model/features.ts';
import { sharedDocument, sharedJson, type SharedDocument } from '../../model/scope.ts';
import { settingsTree } from './shared-text.ts';

/** The ConfigMap in which kubewright records the applied settings of the cluster file, and its entry. */
export const APPLIED_SETTINGS = 'kube-system/kubewright';
export const APPLIED_ENTRY = 'applied.json';

/** Settings that no other object of the cluster stores as the file has them. */
export interface AppliedSettings extends FeatureRecord {
  readonly networkPlugin: string;
  readonly cloudProvider?: string;
  readonly mtu?: number;
  /** Absent if the DNS service has kubeadm's address. */
  readonly dnsAddress?: string;
  readonly kubelet: Readonly<Record<string, unknown>>;
  /** Absent if the file sets nothing. */
  readonly kubeProxy?: Readonly<Record<string, unknown>>;
}

export function appliedSettingsObjects(
  { network, kubeletConfig, kubeProxyConfig, cloudProvider }: ClusterWide,
  defaults: Features,
): readonly SharedDocument[] {
  const kubeProxy = kubeProxyConfig.entries.length > 0 && { kubeProxy: settingsTree(kubeProxyConfig) };
  const dns = hasOwnDnsAddress(network) && { dnsAddress: network.dnsAddress };
  const settings = sharedDocument({
    networkPlugin: network.plugin,
    ...(cloudProvider !== undefined && { cloudProvider }),
    ...(network.mtu !== undefined && { mtu: network.mtu }),
    ...dns,
    kubelet: settingsTree(kubeletConfig),
    ...kubeProxy,
    ...recordOf(defaults),
  });
  return [
    sharedDocument({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'kubewright', namespace: 'kube-system' },
      data: { 'applied.json': sharedJson(settings), [RECORDS_ENTRY]: 'ConfigMap' },
    }),
  ];
}
