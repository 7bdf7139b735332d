import { RECORDS_ENTRY } from '../../facts/node-record.ts';
import type { ClusterWide } from '../../model/cluster.ts';
import { hasOwnDnsAddress } from '../../model/dns.ts';
import { laterFeaturesIn, recordOf, type FeatureRecord, type Features } from '../../model/features.ts';
import { sharedDocument, sharedJson, type SharedDocument } from '../../model/scope.ts';
import type { Fields } from '../../util/fields.ts';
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

const OWN_FIELDS = {
  networkPlugin: true,
  cloudProvider: true,
  mtu: true,
  dnsAddress: true,
  kubelet: true,
  kubeProxy: true,
  defaults: true,
  features: true,
} satisfies Record<keyof AppliedSettings, true>;

/** What a later kubewright has recorded. It goes back only into the entry that it comes from, so it spreads nowhere. */
function laterFields(found: Fields, { features = [] }: FeatureRecord): SharedDocument {
  const { version, names } = laterFeaturesIn(found);
  const fields: object = {
    ...(version !== undefined && { defaults: version }),
    ...(names.length > 0 && { features: [...features, ...names] }),
    ...Object.fromEntries(Object.entries(found).filter(([name]) => !Object.hasOwn(OWN_FIELDS, name))),
  };
  return sharedDocument(fields);
}

/** `found`: the settings that the cluster has recorded so far. */
export function appliedSettingsObjects(
  { network, kubeletConfig, kubeProxyConfig, cloudProvider }: ClusterWide,
  defaults: Features,
  found: Fields = {},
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
    ...laterFields(found, recordOf(defaults)),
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
