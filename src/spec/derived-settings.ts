import { withExposedMetrics } from './exposed-metrics.ts';
import type { ClusterFile } from './schema.ts';

/**
 * In the mode ipvs, every node has the addresses of all services.
 * Without strictARP, all of them answer ARP for an address of MetalLB (MetalLB, "Installation").
 */
function withStrictArp(file: ClusterFile): ClusterFile {
  const { spec } = file;
  const { mode, config } = spec.kubeProxy;
  const ipvs = config['ipvs'] ?? {};
  if (mode !== 'ipvs' || spec.addons.loadBalancer === undefined || typeof ipvs !== 'object' || Array.isArray(ipvs))
    return file;
  return { ...file, spec: { ...spec, kubeProxy: { mode, config: { ...config, ipvs: { strictARP: true, ...ipvs } } } } };
}

/**
 * Keys that stand for other settings, each with the function that adds these.
 * Settings of the file itself have precedence.
 */
export const derivations: Readonly<Record<string, (file: ClusterFile) => ClusterFile>> = {
  'spec.monitoring.exposeMetrics': withExposedMetrics,
  'spec.addons.loadBalancer': withStrictArp,
};

export const withDerivedSettings = (file: ClusterFile): ClusterFile =>
  Object.values(derivations).reduce((now, derive) => derive(now), file);
