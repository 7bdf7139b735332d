import type { NodePort } from '../model/node-ports.ts';
import type { Part } from './part.ts';

/** The scheduler, the controller manager, etcd, kube-proxy and the kubelet. */
const METRICS_PORTS = new Set([10_259, 10_257, 2381, 10_249, 10_250]);

/** Prometheus may run on any node, so all nodes and pods must reach the ports with metrics that these parts have. */
export function monitoringOf(parts: readonly Part[]): Part {
  const ports = parts.flatMap((part) => part.ports ?? []).filter(({ port }) => METRICS_PORTS.has(port));
  return { name: 'monitoring', owner: 'kubewright', ports: ports.map((port): NodePort => ({ ...port, from: 'all' })) };
}
