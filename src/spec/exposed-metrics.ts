import { KUBE_PROXY_METRICS, METRICS_FLAGS } from '../model/wildcards.ts';
import type { ClusterFile } from './schema.ts';

/**
 * The file with the settings that `spec.monitoring.exposeMetrics` stands for.
 * Settings of the file itself have precedence.
 */
export function withExposedMetrics(file: ClusterFile): ClusterFile {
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
