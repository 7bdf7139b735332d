import type { Release } from '../../../catalogue/release.ts';
import type { ClusterWide } from '../../../model/cluster.ts';
import type { Features } from '../../../model/features.ts';
import { sharedDocument, type SharedDocument } from '../../../model/scope.ts';
import { spreadOverNodes } from '../spread.ts';

const NAMESPACE = 'kube-system';
export const METRICS_SERVER_WORKLOAD = `${NAMESPACE}/Deployment/metrics-server`;
const RBAC = 'rbac.authorization.k8s.io';
const LABELS = { 'k8s-app': 'metrics-server' } as const;
const METADATA = { name: 'metrics-server', namespace: NAMESPACE, labels: LABELS } as const;
const SUBJECTS = [{ kind: 'ServiceAccount', name: 'metrics-server', namespace: NAMESPACE }] as const;

interface MeteredCluster {
  readonly wide?: Pick<ClusterWide, 'cloudProvider'>;
  readonly isSingleNode: boolean;
  readonly defaults: Features;
}

/**
 * metrics-server with two replicas on different nodes, as in its own documentation for high availability.
 * The last document is the Deployment.
 */
export function metricsServerObjects({ images }: Release, cluster: MeteredCluster): readonly SharedDocument[] {
  return [...accessObjects(), ...serviceObjects(), deployment(images['metrics-server'], cluster)];
}

function accessObjects(): readonly SharedDocument[] {
  const binding = (
    name: 'metrics-server:system:auth-delegator' | 'system:metrics-server',
    role: 'system:auth-delegator' | 'system:metrics-server',
  ) =>
    sharedDocument({
      apiVersion: `${RBAC}/v1`,
      kind: 'ClusterRoleBinding',
      metadata: { name, labels: LABELS },
      roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: role },
      subjects: SUBJECTS,
    });
  return [
    sharedDocument({ apiVersion: 'v1', kind: 'ServiceAccount', metadata: METADATA }),
    sharedDocument({
      apiVersion: `${RBAC}/v1`,
      kind: 'ClusterRole',
      metadata: {
        name: 'system:aggregated-metrics-reader',
        labels: {
          ...LABELS,
          'rbac.authorization.k8s.io/aggregate-to-view': 'true',
          'rbac.authorization.k8s.io/aggregate-to-edit': 'true',
          'rbac.authorization.k8s.io/aggregate-to-admin': 'true',
        },
      },
      rules: [{ apiGroups: ['metrics.k8s.io'], resources: ['pods', 'nodes'], verbs: ['get', 'list', 'watch'] }],
    }),
    sharedDocument({
      apiVersion: `${RBAC}/v1`,
      kind: 'ClusterRole',
      metadata: { name: 'system:metrics-server', labels: LABELS },
      rules: [
        { apiGroups: [''], resources: ['nodes/metrics'], verbs: ['get'] },
        { apiGroups: [''], resources: ['pods', 'nodes'], verbs: ['get', 'list', 'watch'] },
      ],
    }),
    sharedDocument({
      apiVersion: `${RBAC}/v1`,
      kind: 'RoleBinding',
      metadata: { name: 'metrics-server-auth-reader', namespace: NAMESPACE, labels: LABELS },
      roleRef: { apiGroup: RBAC, kind: 'Role', name: 'extension-apiserver-authentication-reader' },
      subjects: SUBJECTS,
    }),
    binding('metrics-server:system:auth-delegator', 'system:auth-delegator'),
    binding('system:metrics-server', 'system:metrics-server'),
  ];
}

function serviceObjects(): readonly SharedDocument[] {
  return [
    sharedDocument({
      apiVersion: 'v1',
      kind: 'Service',
      metadata: METADATA,
      spec: { selector: LABELS, ports: [{ name: 'https', port: 443, protocol: 'TCP', targetPort: 'https' }] },
    }),
    sharedDocument({
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata: METADATA,
      spec: { minAvailable: 1, selector: { matchLabels: LABELS } },
    }),
    sharedDocument({
      apiVersion: 'apiregistration.k8s.io/v1',
      kind: 'APIService',
      metadata: { name: 'v1beta1.metrics.k8s.io', labels: LABELS },
      spec: {
        group: 'metrics.k8s.io',
        groupPriorityMinimum: 100,
        insecureSkipTLSVerify: true,
        service: { name: 'metrics-server', namespace: NAMESPACE },
        version: 'v1beta1',
        versionPriority: 100,
      },
    }),
  ];
}

const ARGS = [
  '--cert-dir=/tmp',
  '--secure-port=10250',
  '--kubelet-preferred-address-types=InternalIP',
  '--kubelet-use-node-status-port',
  '--metric-resolution=15s',
] as const;

/**
 * Nobody can verify serving certificates that kubelets sign themselves.
 * Those of the cluster's CA metrics-server verifies with the CA of its service account.
 */
const argsOf = (defaults: Features) =>
  defaults.has('signed-kubelet-certificates') ? ARGS : ([...ARGS, '--kubelet-insecure-tls'] as const);

/** Some clouds list a node's only address as external. A repeated flag adds to the list. */
const IN_CLOUD = ['--kubelet-preferred-address-types=ExternalIP'] as const;

const probe = <const P extends '/livez' | '/readyz'>(path: P) =>
  ({
    httpGet: { path, port: 'https', scheme: 'HTTPS' },
    periodSeconds: 5,
    failureThreshold: 3,
    initialDelaySeconds: 0,
  }) as const;

/**
 * metrics-server makes RSA keys before it listens. Without a startup probe, the kubelet ends it after 15 s, so it never
 * starts on a slow node. On a busy one, a restart would only add load.
 */
function probesOf(defaults: Features) {
  if (!defaults.has('patient-metrics-probes'))
    return { livenessProbe: probe('/livez'), readinessProbe: probe('/readyz') } as const;
  const livenessProbe = { ...probe('/livez'), timeoutSeconds: 5, failureThreshold: 24 } as const;
  return {
    startupProbe: { ...livenessProbe, failureThreshold: 60 },
    livenessProbe,
    readinessProbe: { ...probe('/readyz'), timeoutSeconds: 5 },
  } as const;
}

function deployment(
  image: Release['images']['metrics-server'],
  { isSingleNode, defaults, wide }: MeteredCluster,
): SharedDocument {
  return sharedDocument({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: METADATA,
    spec: {
      replicas: 2,
      selector: { matchLabels: LABELS },
      strategy: { rollingUpdate: { maxUnavailable: 1 } },
      template: {
        metadata: { labels: LABELS },
        spec: {
          serviceAccountName: 'metrics-server',
          priorityClassName: 'system-cluster-critical',
          nodeSelector: { 'kubernetes.io/os': 'linux' },
          tolerations: [{ key: 'node-role.kubernetes.io/control-plane', operator: 'Exists', effect: 'NoSchedule' }],
          topologySpreadConstraints: [spreadOverNodes(LABELS, isSingleNode)],
          containers: [
            {
              name: 'metrics-server',
              image,
              imagePullPolicy: 'IfNotPresent',
              args: [...argsOf(defaults), ...(wide?.cloudProvider === undefined ? [] : IN_CLOUD)],
              ports: [{ name: 'https', containerPort: 10250, protocol: 'TCP' }],
              ...probesOf(defaults),
              resources: { requests: { cpu: '100m', memory: '200Mi' } },
              securityContext: {
                allowPrivilegeEscalation: false,
                capabilities: { drop: ['ALL'] },
                readOnlyRootFilesystem: true,
                runAsNonRoot: true,
                runAsUser: 1000,
                seccompProfile: { type: 'RuntimeDefault' },
              },
              volumeMounts: [{ name: 'tmp', mountPath: '/tmp' }],
            },
          ],
          volumes: [{ name: 'tmp', emptyDir: { sizeLimit: '64Mi' } }],
        },
      },
    },
  });
}
