import type { ListedWorkloads } from '../../../sim/encode-workloads.ts';
import { avoiding, budgetJson, claiming, localVolumeJson, nodeJson, ownedBy, podJson, requesting } from './api-objects.ts';

const REPLICAS = 5;

/** Applications of five pods in one namespace. Each has a budget. Every second one has anti-affinity, and every tenth one has local volumes. */
export function busyCluster(workers: readonly string[], size: number): ListedWorkloads {
  const pods = Array.from({ length: size }, (_, index) => {
    const number = Math.floor(index / REPLICAS);
    return { app: `app${number}`, name: `app${number}-${index % REPLICAS}`, node: workers[index % workers.length] ?? '', isSpread: number % 2 === 0, isLocal: number % 10 === 1 };
  });
  return {
    nodes: workers.map((name) => nodeJson(name)),
    pods: pods.map(({ app, name, node, isSpread, isLocal }) =>
      podJson(name, node, {
        metadata: isLocal ? ownedBy('StatefulSet', app) : {},
        spec: { ...requesting({ cpu: '20m', memory: '32Mi' }), ...(isSpread && avoiding(app)), ...(isLocal && claiming(name)) },
      }),
    ),
    budgets: [...new Set(pods.map(({ app }) => app))].map((app) => budgetJson(app, [REPLICAS - 1, REPLICAS])),
    volumes: pods.flatMap(({ name, node, isLocal }) => (isLocal ? [localVolumeJson(name, node)] : [])),
  };
}
