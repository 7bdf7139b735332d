import { expect, it } from 'vitest';
import type { ClusterFacts } from '../../facts/cluster-facts.ts';
import { unknown } from '../../plan/fact.ts';
import { withCluster } from '../testing/healthy-snapshot.ts';
import { usersPlugin } from '../testing/plugin-cases.ts';
import { networkPolicies } from './network-policies.ts';

const FLANNEL = usersPlugin('flannel');
const withDaemonSet = (image: string) => ({
  ...FLANNEL,
  'guard/DaemonSet/guard': { annotations: {}, desired: 4, ready: 4, isRolledOut: true, podNodes: [], images: [image] },
});

it.each<readonly [string, boolean, ClusterFacts['workloads'], { policy?: string; isDisabled?: true }]>([
  ['flannel with a policy', true, FLANNEL, { policy: 'shop/deny' }],
  ['flannel with a policy and any other DaemonSet', true, withDaemonSet('fluentd:1'), { policy: 'shop/deny' }],
  ['flannel without policies', false, FLANNEL, {}],
  ['a file with policy: disabled', false, FLANNEL, { policy: 'shop/deny', isDisabled: true }],
  ['Canal or Calico', false, usersPlugin('calico'), { policy: 'shop/deny' }],
  ["flannel with the user's controller", false, withDaemonSet('kube-network-policies:v1'), { policy: 'shop/deny' }],
  ['an unknown plugin', false, {}, { policy: 'shop/deny' }],
])('without our controller, %s fails verify: %s', (_what, fails, workloads, { policy, isDisabled }) => {
  const input = withCluster({ workloads, ...(policy !== undefined && { somePolicy: policy }) });
  const { findings } = networkPolicies.check({
    ...input,
    expected: { ...input.expected, ...(isDisabled && { ignoresPolicies: true }) },
    parts: { ...input.parts, workloads: [] },
    podView: unknown('no probe pods'),
  });
  expect(findings.map(({ severity, evidence }) => [severity, evidence[0]?.includes('shop/deny')])).toEqual(
    fails ? [['error', true]] : [],
  );
});
