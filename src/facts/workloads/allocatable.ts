import { amountOf, evictionThreshold } from '../../model/quantity.ts';
import type { Amounts } from './workload-facts.ts';

type Fields = Readonly<Record<string, unknown>>;

const MAX_PODS = 110;

const fieldsOf = (value: unknown): Fields => (typeof value === 'object' && value !== null ? (value as Fields) : {});

/**
 * What a kubelet with this KubeletConfiguration offers to pods (Kubernetes,
 * "Reserve Compute Resources for System Daemons").
 */
export function allocatableWith(config: Fields, capacity: Amounts): Amounts {
  const reserved = (resource: string): number =>
    amountOf(resource, fieldsOf(config['systemReserved'])[resource]) +
    amountOf(resource, fieldsOf(config['kubeReserved'])[resource]);
  const { cpu = 0, memory = 0, 'ephemeral-storage': storage = 0 } = capacity;
  const hugePages = Object.entries(capacity).reduce(
    (sum, [resource, amount]) => sum + (resource.startsWith('hugepages-') ? amount : 0),
    0,
  );
  const perCore = Number(config['podsPerCore'] ?? 0) * Math.floor(cpu / 1000);
  return {
    pods: Math.min(Number(config['maxPods'] ?? 0) || MAX_PODS, perCore || Infinity),
    cpu: cpu - (cpusIn(config['reservedSystemCPUs']) * 1000 || reserved('cpu')),
    memory: memory - reserved('memory') - evictionThreshold(config, 'memory.available', memory) - hugePages,
    'ephemeral-storage':
      storage - reserved('ephemeral-storage') - evictionThreshold(config, 'nodefs.available', storage),
  };
}

/** The size of a list like `0-1,4`. */
function cpusIn(list: unknown): number {
  const ranges = typeof list === 'string' ? [...list.matchAll(/(\d+)(?:-(\d+))?/g)] : [];
  return ranges.reduce((sum, [, first = '', last = first]) => sum + Number(last) - Number(first) + 1, 0);
}
