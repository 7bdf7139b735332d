import { expect, it } from 'vitest';
import { auditPolicyRules, type AuditPolicyRule } from './audit-policy.ts';

interface Request {
  readonly user: string;
  readonly groups?: readonly string[];
  readonly verb: string;
  /** `GROUP/RESOURCE`, where the core group has no name, or a URL that belongs to no resource. */
  readonly of: string;
}

const fits = (wanted: readonly string[] | undefined, given: readonly string[]): boolean =>
  wanted === undefined || wanted.some((each) => given.includes(each));

function isOf({ resources, nonResourceURLs }: AuditPolicyRule, { of }: Request): boolean {
  const [group = '', ...resource] = of.split('/');
  const isURL = of.startsWith('/') && resource[0] !== undefined && !RESOURCES.has(resource.join('/'));
  if (nonResourceURLs !== undefined)
    return isURL && nonResourceURLs.some((url) => (url.endsWith('*') ? of.startsWith(url.slice(0, -1)) : of === url));
  if (resources === undefined) return true;
  return (
    !isURL &&
    resources.some((each) => each.group === group && fits(each.resources, [resource.join('/'), `*/${resource[1]}`]))
  );
}

const RESOURCES: ReadonlySet<string> = new Set([
  'secrets',
  'configmaps',
  'serviceaccounts/token',
  'pods',
  'pods/status',
  'pods/exec',
  'nodes/status',
  'events',
  'services',
]);

/** The level of a request. Like in the API server, the first matching rule decides. */
function levelOf(request: Request): string {
  const rule = auditPolicyRules.find(
    (each) =>
      fits(each.users, [request.user]) &&
      fits(each.userGroups, request.groups ?? []) &&
      fits(each.verbs, [request.verb]) &&
      isOf(each, request),
  );
  return rule?.level ?? 'None';
}

const admin = { user: 'kubernetes-admin', groups: ['kubeadm:cluster-admins'] };
const kubelet = { user: 'system:node:w-1', groups: ['system:nodes'] };
const scheduler = { user: 'system:kube-scheduler' };
const operator = { user: 'system:serviceaccount:shop:operator', groups: ['system:serviceaccounts:shop'] };

it.each<readonly [level: string, request: Request]>([
  ['Request', { ...admin, verb: 'patch', of: 'apps/deployments' }],
  ['Request', { ...admin, verb: 'delete', of: '/pods' }],
  ['Request', { ...operator, verb: 'create', of: 'rbac.authorization.k8s.io/clusterrolebindings' }],
  ['Metadata', { ...admin, verb: 'get', of: '/pods' }],
  ['Metadata', { ...admin, verb: 'create', of: '/pods/exec' }],
  ['Metadata', { ...admin, verb: 'create', of: 'example.com/databases' }],
  ['Metadata', { ...kubelet, verb: 'get', of: '/secrets' }],
  ['Metadata', { ...kubelet, verb: 'create', of: '/serviceaccounts/token' }],
  ['Metadata', { ...scheduler, verb: 'create', of: '/pods' }],
  ['None', { ...kubelet, verb: 'watch', of: '/configmaps' }],
  ['None', { ...kubelet, verb: 'patch', of: '/nodes/status' }],
  [
    'None',
    {
      user: 'system:serviceaccount:kube-system:deployment-controller',
      groups: ['system:serviceaccounts:kube-system'],
      verb: 'update',
      of: 'apps/deployments/status',
    },
  ],
  ['Request', { ...admin, verb: 'update', of: 'certificates.k8s.io/certificatesigningrequests/approval' }],
  ['None', { ...kubelet, verb: 'update', of: 'coordination.k8s.io/leases' }],
  ['None', { ...scheduler, verb: 'watch', of: '/pods' }],
  ['None', { ...operator, verb: 'create', of: '/events' }],
  ['None', { user: 'system:anonymous', verb: 'get', of: '/readyz' }],
])('%s: %o', (level, request) => expect(levelOf(request)).toBe(level));

it.each(['secrets', 'configmaps', 'serviceaccounts/token'])('never has the body of %s', (resource) => {
  for (const user of [admin, kubelet, scheduler, operator])
    for (const verb of ['get', 'list', 'watch', 'create', 'update', 'patch', 'delete', 'deletecollection'])
      expect(levelOf({ ...user, verb, of: `/${resource}` })).not.toBe('Request');
});
