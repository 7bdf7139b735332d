import type { ClusterWide } from '../../model/cluster.ts';
import type { Part } from '../part.ts';

/** Every node reaches the API through its own HAProxy, which comes from the distribution. */
export function localProxy({ port }: ClusterWide['endpoint']): Part {
  return {
    name: 'api-proxy',
    owner: 'kubewright',
    ports: [{ port, protocol: 'tcp', owner: "the API endpoint's proxy", on: 'all', from: 'itself' }],
  };
}
