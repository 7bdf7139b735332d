import type { Release } from '../../../catalogue/release.ts';
import type { ClusterWide } from '../../../model/cluster.ts';
import type { Features } from '../../../model/features.ts';
import { isBefore } from '../../../model/kubernetes-version.ts';
import { sharedDocument, text, type SharedDocument } from '../../../model/scope.ts';
import { AWAIT_FILE, DUAL_STACK_REMOVAL, POLICY_REMOVAL, policyPrograms } from './policy-programs.ts';

const NAMESPACE = 'kube-system';
const NAME = 'kube-router-netpol';
const METADATA = { name: NAME, namespace: NAMESPACE } as const;
const LABELS = { 'k8s-app': NAME } as const;
const RBAC = 'rbac.authorization.k8s.io';

export const POLICY_WORKLOAD = `${NAMESPACE}/DaemonSet/${NAME}`;

/**
 * Runs kube-router's policy controller on every node. It enforces NetworkPolicies next to flannel.
 * The last document is the DaemonSet.
 */
export function policyObjects(wide: ClusterWide, release: Release, defaults: Features): readonly SharedDocument[] {
  const isClosed = defaults.has('closed-pod-network');
  const programs = policyPrograms({
    isClosed,
    deletesChains: !isBefore(release.versions['kube-router'], '2.12'),
  });
  return [
    sharedDocument({ apiVersion: 'v1', kind: 'ServiceAccount', metadata: METADATA }),
    sharedDocument({
      apiVersion: `${RBAC}/v1`,
      kind: 'ClusterRole',
      metadata: { name: NAME },
      rules: rulesFor(release),
    }),
    sharedDocument({
      apiVersion: `${RBAC}/v1`,
      kind: 'ClusterRoleBinding',
      metadata: { name: NAME },
      roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: NAME },
      subjects: [{ kind: 'ServiceAccount', ...METADATA }],
    }),
    sharedDocument({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: METADATA,
      data: wide.network.ipv6 === undefined ? programs.ipv4 : programs.dualStack,
    }),
    daemonSet(controller(wide, release), isClosed),
  ];
}

/** The DaemonSet with pods that remove the controller's rules from their nodes. They are ready when that is done. */
export function policyRemovalObjects({ images }: Release, { network }: ClusterWide): readonly SharedDocument[] {
  const removal = network.ipv6 === undefined ? POLICY_REMOVAL : DUAL_STACK_REMOVAL;
  const remover = sharedDocument({
    ...container(images),
    command: ['sh', '-c', removal],
    readinessProbe: whenThere('/run/policies/removed'),
  });
  return [daemonSet(remover)];
}

/**
 * The controller only reads. Upstream's program also watches objects for its router and its service proxy.
 * Only its version 2.1 needs `endpoints`.
 */
function rulesFor({ imageSet }: Release) {
  const isWhole = imageSet === 'published';
  const read = ['get', 'list', 'watch'] as const;
  return [
    {
      apiGroups: [''],
      resources: ['namespaces', 'nodes', 'pods', ...(isWhole ? (['endpoints', 'services'] as const) : [])],
      verbs: read,
    },
    { apiGroups: ['networking.k8s.io'], resources: ['networkpolicies'], verbs: read },
    ...(isWhole ? [{ apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'], verbs: read } as const] : []),
  ] as const;
}

const whenThere = <const P extends string>(path: P) =>
  ({ exec: { command: ['sh', '-c', AWAIT_FILE, 'probe', path] }, periodSeconds: 1, timeoutSeconds: 10 }) as const;

function container(images: Release['images']) {
  return {
    name: NAME,
    image: images['kube-router'],
    imagePullPolicy: 'IfNotPresent',
    resources: { requests: { cpu: '50m', memory: '50Mi' } },
    // The container runs as root, because iptables needs it. The kernel loads the modules that rules need.
    securityContext: {
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'], add: ['NET_ADMIN', 'NET_RAW'] },
      readOnlyRootFilesystem: true,
      seccompProfile: { type: 'RuntimeDefault' },
    },
    volumeMounts: [
      { name: 'run', mountPath: '/run/policies' },
      { name: 'programs', mountPath: '/programs' },
      { name: 'xtables-lock', mountPath: '/run/xtables.lock' },
    ],
  } as const;
}

function controller({ network, endpoint }: ClusterWide, { images }: Release): SharedDocument {
  return sharedDocument({
    ...container(images),
    command: ['/usr/local/bin/kube-router'],
    args: [
      '--run-firewall=true',
      '--run-router=false',
      '--run-service-proxy=false',
      '--run-loadbalancer=false',
      text`--service-cluster-ip-range=${network.serviceCIDR}`,
      ...(network.ipv6 === undefined
        ? []
        : [text`--service-cluster-ip-range=${network.ipv6.serviceCIDR}`, text`--enable-ipv6=true`]),
      // The health port would listen on all addresses of the node. Upstream's program serves its profiles there too.
      '--health-port=0',
    ],
    env: [
      { name: 'NODE_NAME', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } },
      { name: 'PATH', value: '/programs:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' },
      // As for flannel, the node's own proxy answers before kube-proxy has written its rules.
      { name: 'KUBERNETES_SERVICE_HOST', value: endpoint.host },
      { name: 'KUBERNETES_SERVICE_PORT', value: text`${endpoint.port}` },
    ],
    // This probe runs only until the first rules are in force, because each check starts a process on every node.
    startupProbe: { ...whenThere('/run/policies/applied'), failureThreshold: 75 },
    // The controller writes its rules at least every 5 minutes.
    livenessProbe: {
      exec: {
        command: ['sh', '-c', '[ ! -e /run/policies/applied ] || find /run/policies/applied -mmin -11 | grep -q .'],
      },
      periodSeconds: 60,
      timeoutSeconds: 10,
    },
  });
}

/** It restarts the pods when a cluster gets the default. They would otherwise release held pods late. */
const RELEASES = { 'kubewright.dev/releases-held-pods': 'true' } as const;

function daemonSet(container: SharedDocument, isClosed = false): SharedDocument {
  return sharedDocument({
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: { ...METADATA, labels: LABELS },
    spec: {
      selector: { matchLabels: LABELS },
      // Rules stay in force while a pod is replaced.
      updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: '25%' } },
      template: {
        metadata: isClosed ? sharedDocument({ labels: LABELS, annotations: RELEASES }) : { labels: LABELS },
        spec: {
          hostNetwork: true,
          priorityClassName: 'system-node-critical',
          serviceAccountName: NAME,
          // Nodes with taints must enforce policies too.
          tolerations: [{ operator: 'Exists' }],
          terminationGracePeriodSeconds: 5,
          containers: [container],
          volumes: [
            { name: 'run', emptyDir: { medium: 'Memory', sizeLimit: '64Mi' } },
            { name: 'programs', configMap: { name: NAME, defaultMode: 0o555 } },
            { name: 'xtables-lock', hostPath: { path: '/run/xtables.lock', type: 'FileOrCreate' } },
          ],
        },
      },
    },
  });
}
