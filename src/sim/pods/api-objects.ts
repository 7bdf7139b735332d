import { disruptionsAllowed, webhookName } from './api-server.ts';
import { CONTROL_PLANE_TAINT, podsOf, readyOf, type App, type Pod, type PodState } from './pod-state.ts';

/** `system-node-critical`. */
export const STATIC_PRIORITY = 2_000_001_000;
export const HOSTNAME = 'kubernetes.io/hostname';
const LEVEL_LABEL = 'pod-security.kubernetes.io/enforce';

const metadataOf = ({ name, namespace }: App) => ({ name, namespace });
const labelsOf = ({ name }: App) => ({ app: name });

export function templateOf(app: App) {
  const { memoryMiB, nodes, isPrivileged, sysctl } = app;
  const container = {
    name: 'main',
    image: 'registry.invalid/main:1',
    resources: { requests: { memory: `${memoryMiB}Mi` } },
    ...(isPrivileged === true && { securityContext: { privileged: true } }),
  };
  const nodeSelectorTerms = [{ matchExpressions: [{ key: HOSTNAME, operator: 'In', values: nodes }] }];
  const pinned = nodes && {
    affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } },
    tolerations: [{ key: CONTROL_PLANE_TAINT, operator: 'Exists' }],
  };
  const tuned = sysctl !== undefined && { securityContext: { sysctls: [{ name: sysctl, value: '1024' }] } };
  return { metadata: { labels: labelsOf(app) }, spec: { containers: [container], ...pinned, ...tuned } };
}

export const replicaSetJson = (state: PodState, app: App) => ({
  apiVersion: 'apps/v1',
  kind: 'ReplicaSet',
  metadata: metadataOf(app),
  spec: { replicas: app.replicas, selector: { matchLabels: labelsOf(app) }, template: templateOf(app) },
  status: { replicas: podsOf(state, app).length, readyReplicas: readyOf(state, app) },
});

/** `age`: its place among all pods, from the oldest. */
export const podJson = ({ name, app, node, hasStarted, isReady }: Pod, age: number) => ({
  metadata: {
    name,
    namespace: app.namespace,
    labels: labelsOf(app),
    creationTimestamp: new Date(age * 1000).toISOString().replace('.000', ''),
    ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: app.name, controller: true }],
  },
  spec: { ...templateOf(app).spec, nodeName: node },
  status: {
    phase: hasStarted ? 'Running' : 'Pending',
    qosClass: app.memoryMiB > 0 ? 'Burstable' : 'BestEffort',
    conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }],
  },
});

export const budgetJson = (state: PodState, app: App) => ({
  metadata: metadataOf(app),
  spec: { selector: { matchLabels: labelsOf(app) }, minAvailable: app.minAvailable },
  status: {
    expectedPods: podsOf(state, app).length,
    currentHealthy: readyOf(state, app),
    desiredHealthy: app.minAvailable,
    disruptionsAllowed: disruptionsAllowed(state, app),
  },
});

export const namespaceJson = ({ baseline }: PodState, name: string) => ({
  metadata: {
    name,
    labels: { 'kubernetes.io/metadata.name': name, [LEVEL_LABEL]: baseline.includes(name) ? 'baseline' : 'privileged' },
  },
});

export const serviceJson = (app: App) => ({
  metadata: metadataOf(app),
  spec: { selector: labelsOf(app), ports: [{ port: 443 }] },
});

export function webhookJson(app: App, caBundle?: string) {
  const values = ['kube-system', ...(app.webhook?.exempts ?? [])];
  const webhook = {
    name: webhookName(app),
    failurePolicy: 'Fail',
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
    clientConfig: { service: metadataOf(app), caBundle },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }],
    namespaceSelector: { matchExpressions: [{ key: 'kubernetes.io/metadata.name', operator: 'NotIn', values }] },
  };
  return { metadata: { name: app.name }, webhooks: [webhook] };
}
