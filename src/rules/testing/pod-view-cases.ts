import { known } from '../../plan/fact.ts';
import type { BrokenCase } from './broken-case.ts';
import * as broken from './broken-inputs.ts';
import { withPodView } from './broken-inputs.ts';
import { healthyPodView } from './healthy-snapshot.ts';

/** Problems that only pods see. */
export const podViewCases: readonly BrokenCase[] = [
  [
    'a probe pod whose runtime is missing',
    withPodView({
      probePods: healthyPodView.probePods.map((pod) =>
        pod.node === 'w-1' ? { ...pod, isReady: false, obstacle: 'nvidia-container-runtime: no such file' } : pod,
      ),
    }),
    'pod-not-started',
    'w-1',
    'nvidia-container-runtime: no such file',
  ],
  [
    'an aggregated API that nothing serves',
    broken.withPodView({
      unservedApis: [{ name: 'v1beta1.custom.metrics.k8s.io', why: 'service/gone in "default" is not present' }],
    }),
    'api-unserved',
    undefined,
    'apiservice/v1beta1.custom.metrics.k8s.io is not available: service/gone',
  ],
  [
    'a namespace that a finalizer keeps',
    broken.withPodView({
      endingNamespaces: [
        { name: 'shop', since: '2020-01-01T00:00:00Z', why: 'example.com/hold in 1 resource instances' },
      ],
    }),
    'namespace-stuck',
    undefined,
    'namespace shop was deleted at 2020-01-01T00:00:00Z: example.com/hold',
  ],
  [
    'names that do not resolve',
    broken.withWrongAnswers('w-1', ({ ask }) => ask === 'name'),
    'pod-dns',
    'w-1',
    'by the name of its service: no answer in time',
  ],
  [
    'one CoreDNS pod that does not answer',
    broken.withWrongAnswers('cp-1', (question) => question.ask === 'dns' && question.podNode === 'w-1'),
    'pod-dns',
    'cp-1',
    'asking CoreDNS pod coredns-w-1 on w-1',
  ],
  [
    'a ClusterIP that does not answer',
    broken.withWrongAnswers('w-1', ({ ask }) => ask === 'service'),
    'pod-service',
    'w-1',
    'ClusterIP',
  ],
  [
    'a node that pods do not reach',
    broken.withWrongAnswers('cp-1', (question) => question.ask === 'peer' && question.node === 'w-1'),
    'pod-network',
    'cp-1',
    'reaching a pod on w-1',
  ],
  [
    'a node that pods on no other node reach',
    broken.withWrongAnswersOf(
      ['cp-1', 'cp-2', 'cp-3'],
      (question) => question.ask === 'peer' && question.node === 'w-1',
    ),
    'pod-network',
    'w-1',
    'cp-3, reaching a pod on w-1: no answer in time',
  ],
  [
    'a CoreDNS pod that answers nobody',
    broken.withWrongAnswersOf(
      ['cp-1', 'cp-2', 'cp-3'],
      (question) => question.ask === 'dns' && question.podNode === 'w-1',
    ),
    'pod-dns',
    'w-1',
    'cp-2, asking CoreDNS pod coredns-w-1 on w-1',
  ],
  [
    'a node without metrics',
    broken.withPodView({ metrics: known({ nodes: ['cp-1', 'cp-2', 'cp-3'], complaint: '' }) }),
    'node-metrics',
    'w-1',
    'no metrics of it',
  ],
  [
    'no metrics at all',
    broken.withPodView({ metrics: known({ nodes: [], complaint: 'error: Metrics API not available' }) }),
    'node-metrics',
    undefined,
    'Metrics API not available',
  ],
];
