import { expect, it } from 'vitest';
import { auditView } from './audit-view.ts';
import { parseClusterView } from '../facts/parse-cluster-view.ts';
import { clusterAnswer } from '../testing/answering-machines.ts';
import { NOW, ourCluster } from '../testing/audit-healthy.ts';
import { networkPoliciesNotEnforced } from './workloads.ts';

const daemonSet = (namespace: string, name: string) => ({
  metadata: { namespace, name },
  spec: { template: { spec: { hostNetwork: true, containers: [{ name, image: name }] } } },
  status: { desiredNumberScheduled: 1 },
});
const FLANNEL = daemonSet('kube-flannel', 'kube-flannel');
const POLICY = { metadata: { name: 'deny', namespace: 'shop' } };

it.each([
  ['flannel with a policy', ['warning'], [FLANNEL], [POLICY]],
  ['flannel without policies', [], [FLANNEL], []],
  ["flannel with the user's controller", [], [FLANNEL, daemonSet('guard', 'kube-network-policies')], [POLICY]],
  ['Calico', [], [daemonSet('calico-system', 'calico-node')], [POLICY]],
])('an audit of %s finds %j', (_what, severities, sets, policies) => {
  const answer = clusterAnswer({
    daemonsets: JSON.stringify({ items: sets }),
    anypolicy: JSON.stringify({ items: policies }),
  });
  const view = auditView({ ...ourCluster(3, 1), cluster: parseClusterView(answer, 'cp-1') }, NOW);
  expect(view.cluster?.workloads).toEqual({});
  expect(networkPoliciesNotEnforced.check(view).findings.map(({ severity }) => severity)).toEqual(severities);
});
