import type { ListedWorkloads } from '../../../sim/encode-workloads.ts';
import {
  avoiding,
  budgetJson,
  claiming,
  following,
  localVolumeJson,
  nodeJson,
  ownedBy,
  podJson,
  requesting,
  spreading,
} from './api-objects.ts';

const REPLICAS = 5;

function rulesOf(number: number): object {
  if (number % 2 === 0) return avoiding(`app${number}`);
  if (number % 10 === 3) return following(`app${number - 1}`);
  return number % 10 > 5 ? spreading(`app${number}`) : {};
}

/**
 * Applications of five pods in one namespace. Each has a budget. Every second one has anti-affinity.
 * Of every ten, one has local volumes, one follows another, and two have a spread constraint.
 */
export function busyCluster(workers: readonly string[], size: number): ListedWorkloads {
  const pods = Array.from({ length: size }, (_, index) => {
    const number = Math.floor(index / REPLICAS);
    return {
      app: `app${number}`,
      name: `app${number}-${index % REPLICAS}`,
      node: workers[index % workers.length] ?? '',
      number,
      isLocal: number % 10 === 1,
    };
  });
  return {
    nodes: workers.map((name) => nodeJson(name)),
    pods: pods.map(({ app, name, node, number, isLocal }) =>
      podJson(name, node, {
        metadata: isLocal ? ownedBy('StatefulSet', app) : {},
        spec: { ...requesting({ cpu: '20m', memory: '32Mi' }), ...rulesOf(number), ...(isLocal && claiming(name)) },
      }),
    ),
    budgets: [...new Set(pods.map(({ app }) => app))].map((app) => budgetJson(app, [REPLICAS - 1, REPLICAS])),
    volumes: pods.flatMap(({ name, node, isLocal }) => (isLocal ? [localVolumeJson(name, node)] : [])),
  };
}
