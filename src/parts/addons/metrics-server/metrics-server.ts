import { kubeletPort } from '../../kubernetes.ts';
import { objectRefs } from '../../object-refs.ts';
import type { BuiltInAddon } from '../../part.ts';
import { METRICS_SERVER_WORKLOAD, metricsServerObjects } from './metrics-server-objects.ts';

export const metricsServer: BuiltInAddon = {
  name: 'metrics-server',
  owner: 'kubewright',
  title: 'metrics-server',
  key: 'metricsServer',
  steps: { install: 'install metrics-server', remove: 'remove metrics-server' },
  // Its pods ask every kubelet, and they run on any node.
  ports: [{ ...kubeletPort, from: 'all' }],
  objects: objectRefs('kube-system', [
    // The APIService is deleted first: without its pods, it would slow down every look at the API.
    ['APIService', 'v1beta1.metrics.k8s.io'],
    ['ClusterRole', 'system:aggregated-metrics-reader'],
    ['ClusterRole', 'system:metrics-server'],
    ['ClusterRoleBinding', 'metrics-server:system:auth-delegator'],
    ['ClusterRoleBinding', 'system:metrics-server'],
    ['RoleBinding', 'metrics-server-auth-reader'],
    ['PodDisruptionBudget', 'metrics-server'],
    ['Service', 'metrics-server'],
    ['ServiceAccount', 'metrics-server'],
    ['Deployment', 'metrics-server'],
  ]),
  workloads: [{ name: METRICS_SERVER_WORKLOAD, check: 'spread' }],
  hasMetrics: true,
  documents: (context) => metricsServerObjects(context.release, context),
};
