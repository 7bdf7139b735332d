import type { Cluster, ClusterWide } from '../model/cluster.ts';
import { addressOfKubeVip } from '../model/kube-vip.ts';
import { envTexts } from './kube-vip-schema.ts';
import { sourceOf } from './resolve-registries.ts';
import type { ClusterFile } from './schema.ts';

type Endpoint = ClusterFile['spec']['endpoint'];

function entryInUse({ kubeVip, virtualAddress }: Endpoint): Endpoint['kubeVip'] {
  const isReplaced = virtualAddress !== undefined && addressOfKubeVip(envTexts(kubeVip?.env)) === virtualAddress;
  return isReplaced ? undefined : kubeVip;
}

export function resolveKubeVip(endpoint: Endpoint): Pick<ClusterWide, 'kubeVip'> {
  const entry = entryInUse(endpoint);
  if (entry === undefined) return {};
  return {
    kubeVip: { image: entry.image, env: envTexts(entry.env), secretEnv: Object.keys(entry.secretEnv).toSorted() },
  };
}

export function resolveKubeVipSecrets(
  endpoint: Endpoint,
  absolute: (path: string) => string,
): Pick<Cluster, 'kubeVipSecrets'> {
  const secrets = Object.entries(entryInUse(endpoint)?.secretEnv ?? {});
  if (secrets.length === 0) return {};
  return { kubeVipSecrets: new Map(secrets.map(([name, secret]) => [name, sourceOf(secret, absolute)])) };
}
