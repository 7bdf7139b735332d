/**
 * A rule of an audit policy (audit.k8s.io/v1). The first rule that fits a request applies.
 * An absent field fits everything.
 */
export interface AuditPolicyRule {
  readonly level: 'None' | 'Metadata' | 'Request';
  readonly users?: readonly string[];
  readonly userGroups?: readonly string[];
  readonly verbs?: readonly string[];
  readonly resources?: readonly { readonly group: string; readonly resources?: readonly string[] }[];
  readonly nonResourceURLs?: readonly string[];
}

const READS = ['get', 'list', 'watch'];
const CHANGES = ['create', 'update', 'patch', 'delete', 'deletecollection'];

/** Requests whose bodies contain secrets, or any data that users send through the API server. */
const CONFIDENTIAL: AuditPolicyRule['resources'] = [
  {
    group: '',
    resources: [
      'secrets',
      'configmaps',
      'serviceaccounts/token',
      'nodes/proxy',
      'pods/proxy',
      'services/proxy',
      'pods/exec',
      'pods/attach',
      'pods/portforward',
    ],
  },
  { group: 'authentication.k8s.io' },
];

/** Groups of Kubernetes itself. Objects of other groups may hold credentials in any field. */
const KNOWN_GROUPS = [
  '',
  'admissionregistration.k8s.io',
  'apiextensions.k8s.io',
  'apiregistration.k8s.io',
  'apps',
  'autoscaling',
  'batch',
  'certificates.k8s.io',
  'networking.k8s.io',
  'node.k8s.io',
  'policy',
  'rbac.authorization.k8s.io',
  'scheduling.k8s.io',
  'storage.k8s.io',
];

/** Groups whose controllers report what they see in the status of their objects. */
const REPORTING_GROUPS = [
  '',
  'apiregistration.k8s.io',
  'apps',
  'autoscaling',
  'batch',
  'flowcontrol.apiserver.k8s.io',
  'policy',
];

const COMPONENTS = {
  users: ['system:apiserver', 'system:kube-controller-manager', 'system:kube-proxy', 'system:kube-scheduler'],
  groups: ['system:nodes', 'system:serviceaccounts:kube-system', 'system:serviceaccounts:kube-flannel'],
};

/** A rule for all components of the cluster. It takes two rules, because users and groups of one rule must both fit. */
const ofComponents = (rule: AuditPolicyRule): readonly AuditPolicyRule[] => [
  { ...rule, users: COMPONENTS.users },
  { ...rule, userGroups: COMPONENTS.groups },
];

export const auditPolicyRules: readonly AuditPolicyRule[] = [
  { level: 'None', nonResourceURLs: ['/healthz*', '/livez*', '/readyz*', '/version', '/metrics', '/openapi/*'] },
  // Heartbeats, leader elections and events: many per second, and no person decided them.
  {
    level: 'None',
    resources: [
      { group: 'coordination.k8s.io', resources: ['leases'] },
      { group: '', resources: ['events'] },
      { group: 'events.k8s.io' },
    ],
  },
  // Controllers read these objects all the time. When a node reads Secrets, that is logged.
  { level: 'None', users: COMPONENTS.users, verbs: READS },
  { level: 'None', userGroups: COMPONENTS.groups, verbs: READS, resources: [{ group: '', resources: ['configmaps'] }] },
  { level: 'Metadata', resources: CONFIDENTIAL },
  ...ofComponents({ level: 'None', verbs: READS }),
  ...ofComponents({
    level: 'None',
    resources: [
      ...REPORTING_GROUPS.map((group) => ({ group, resources: ['*/status'] })),
      { group: 'authorization.k8s.io' },
    ],
  }),
  ...ofComponents({ level: 'Metadata' }),
  // Logs who changed what.
  { level: 'Request', verbs: CHANGES, resources: KNOWN_GROUPS.map((group) => ({ group })) },
  { level: 'Metadata' },
];

/** Defines what API servers log of each request. */
export const auditPolicy = {
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  omitStages: ['RequestReceived'],
  omitManagedFields: true,
  rules: auditPolicyRules,
};
