import fc from 'fast-check';
import { node, path } from './any-values.ts';

/** Any fields of the kinds that accompany a change of settings. */
export const anyChangeFields = {
  'authors-recorded': fc.record({ entries: fc.subarray(['author-0123', 'author-4567']) }),
  'pod-starts': fc.record(
    {
      node,
      image: fc.constant('registry.k8s.io/pause:3.10'),
      keys: fc.constant([]),
      isUpgrade: fc.constant(true as const),
    },
    { requiredKeys: ['node', 'image', 'keys'] },
  ),
  'pod-tried': fc.record(
    {
      node,
      image: fc.constant('registry.k8s.io/pause:3.10'),
      back: fc.record({
        paths: fc.array(path, { maxLength: 2 }),
        sysctls: fc.subarray(['vm.swappiness']),
        unit: fc.constant('kubelet.service'),
        states: fc.subarray(['cpu_manager_state' as const]),
      }),
    },
    { requiredKeys: ['node', 'image'] },
  ),
};
