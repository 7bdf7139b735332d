import type { ClusterFile } from './schema.ts';
import { KUBE_PROXY_METRICS, METRICS_FLAGS } from '../model/wildcards.ts';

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

/**
 * The file with the settings that `spec.monitoring.exposeMetrics` stands for.
 * Settings of the file itself have precedence.
 */
function withExposedMetrics(file: ClusterFile): ClusterFile {
  const { spec } = file;
  if (!spec.monitoring.exposeMetrics) return file;
  const exposed = <K extends keyof typeof METRICS_FLAGS>(key: K): ClusterFile['spec']['controlPlane'][K] => {
    const { name, value } = METRICS_FLAGS[key];
    return { ...spec.controlPlane[key], extraArgs: { [name]: value, ...spec.controlPlane[key].extraArgs } };
  };
  const controlPlane = {
    ...spec.controlPlane,
    controllerManager: exposed('controllerManager'),
    scheduler: exposed('scheduler'),
    etcd: exposed('etcd'),
  };
  const kubeProxy =
    spec.kubeProxy.mode === 'none'
      ? spec.kubeProxy
      : { ...spec.kubeProxy, config: { ...KUBE_PROXY_METRICS, ...spec.kubeProxy.config } };
  return { ...file, spec: { ...spec, controlPlane, kubeProxy } };
}
