import * as fc from 'fast-check';
import { node, path } from './any-values.ts';

const image = fc.constant('registry.k8s.io/pause:3.10');

/** Any fields of the kinds that accompany a change of settings or versions. */
export const anyChangeFields = {
  'attempt-noted': fc.constantFrom(
    { node: 'w-1', attempt: { topic: 'kubelet', hasPassed: false, to: ['1f0c93ab'], from: [] } },
    {
      node: 'w-1',
      attempt: { topic: 'kube-proxy', hasPassed: true, to: ['1f0c93ab'], from: ['77e2d410'] },
      asAdmin: true,
    },
  ),
  'attempts-closed': fc.constant({ topic: 'upgrade', nodes: ['w-1', 'w-2'] }),
  'authors-recorded': fc.record({ entries: fc.subarray(['author-0123', 'author-4567']) }),
  'entry-recorded': fc.record({ entry: fc.constant('highest-version'), text: fc.constantFrom('', '1.37.2') }),
  'etcd-downgrade': fc.constantFrom({}, { to: '3.6' }),
  'pod-starts': fc.record(
    {
      node,
      image,
      keys: fc.constant([]),
      isUpgrade: fc.constant(true as const),
    },
    { requiredKeys: ['node', 'image', 'keys'] },
  ),
  'pod-tried': fc.record({ node, image, isUpgrade: fc.constant(true as const) }, { requiredKeys: ['node', 'image'] }),
  'way-back-armed': fc.record({
    node,
    proof: fc.oneof(
      fc.record({ image }),
      fc.constant({ component: 'etcd', health: { server: 'http://127.0.0.1:2381', path: '/readyz' } }),
    ),
    back: fc.record({
      paths: fc.array(path, { maxLength: 2 }),
      sysctls: fc.subarray(['vm.swappiness']),
      units: fc.subarray(['chrony.service']),
      states: fc.subarray(['cpu_manager_state' as const]),
      firewalls: fc.constant([]),
    }),
  }),
  'login-checked': fc.constant({}),
  'upload-tried': fc.constant({ url: 'https://s3.example.com/b/t', region: 'eu', login: [], environment: [] }),
  'change-kept': fc.constant({}),
};
