import type { ClusterWide } from './cluster.ts';
import type { Features } from './features.ts';

/**
 * Whether a cluster with flannel gets the policy controller.
 * Older clusters may have policies that never had an effect, so they enforce them only if the file asks for it.
 */
export const wantsPolicies = ({ policy }: Pick<ClusterWide['network'], 'policy'>, defaults: Features): boolean =>
  policy === undefined ? defaults.has('network-policies') : policy === 'enabled';
