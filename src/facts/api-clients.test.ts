import { expect, it } from 'vitest';
import { API_CLIENT_LISTS, apiClientsOf } from './api-clients.ts';
import { listedOf } from './api/testing/list-replies.ts';

const named = (path: string, more: object = {}) => {
  const [namespace, name] = path.split('/');
  return { metadata: { namespace, name, ...more } };
};
const workload = (path: string, spec: object, type?: string) => ({
  ...named(path),
  spec: { template: { spec }, updateStrategy: { type } },
});
const pod = (path: string, serviceAccountName: string, kind?: string) => ({
  ...named(path, kind === undefined ? {} : { ownerReferences: [{ kind, controller: true }] }),
  spec: { serviceAccountName },
});
const EVERY_ACCOUNT = [{ kind: 'Group', name: 'system:serviceaccounts' }];
const OPERATOR = { serviceAccountName: 'operator' };

function clientsWith(...more: readonly object[]) {
  const subjects = [
    { kind: 'ServiceAccount', namespace: 'kube-system', name: 'kube-proxy' },
    { kind: 'Group', name: 'system:serviceaccounts:ci' },
    { kind: 'User', name: 'jane' },
  ];
  const listed = listedOf(API_CLIENT_LISTS, {
    // An account without a namespace is in that of the binding.
    bindings: [{ ...named('shop/b'), subjects: [{ kind: 'ServiceAccount', name: 'operator' }] }],
    clusterBindings: [
      { ...named('/a'), subjects },
      { ...named('/b', { labels: { 'kubernetes.io/bootstrapping': 'rbac-defaults' } }), subjects: EVERY_ACCOUNT },
      ...more,
    ],
    deployments: [
      workload('shop/web', {}),
      workload('shop/operator', OPERATOR),
      workload('shop/silent', { ...OPERATOR, automountServiceAccountToken: false }),
    ],
    daemonSets: [
      workload('kube-system/kube-proxy', { serviceAccountName: 'kube-proxy' }, 'RollingUpdate'),
      workload('shop/agent', OPERATOR, 'OnDelete'),
    ],
    statefulSets: [workload('ci/runner', { automountServiceAccountToken: true }, 'RollingUpdate')],
    pods: [
      pod('shop/operator-1', 'operator', 'ReplicaSet'),
      {
        ...named('ci/runner-0', { ownerReferences: [{ kind: 'StatefulSet', name: 'runner', controller: true }] }),
        spec: { nodeName: 'w-1' },
      },
      pod('shop/job', 'operator', 'Job'),
      pod('shop/alone', 'operator'),
      pod('shop/plain', 'default'),
      pod('ci/etcd-cp-1', 'default', 'Node'),
    ],
  });
  return apiClientsOf(listed);
}

it('finds the workloads whose service accounts have permissions, and pods that nobody would start again', () =>
  expect(clientsWith()).toEqual({
    workloads: ['ci/StatefulSet/runner', 'kube-system/DaemonSet/kube-proxy', 'shop/Deployment/operator'],
    others: ['shop/DaemonSet/agent', 'shop/Pod/alone', 'shop/Pod/job'],
    members: [{ workload: 'ci/StatefulSet/runner', pod: 'runner-0', node: 'w-1' }],
  }));

it('tells a pod that fits on no node from one that has only just been created', () => {
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', uid: '1', controller: true }];
  const kept = (conditions: { type: string; status: string; reason: string }[], owners = ownerReferences) =>
    API_CLIENT_LISTS.pods.keep({
      metadata: { namespace: 'shop', name: 'db-0', ownerReferences: owners },
      status: { phase: 'Pending', conditions },
    });
  expect(kept([{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }])).toMatchObject([
    { node: undefined },
  ]);
  expect([kept([]), kept([], [])]).toMatchObject([[{ node: '' }], []]);
});

it('takes every workload if all service accounts have permissions', () =>
  expect(clientsWith({ ...named('/c'), subjects: EVERY_ACCOUNT }).workloads).toContain('shop/Deployment/web'));

it('lists the pods below the partition of a StatefulSet as left to their owner', () => {
  const template = { spec: { containers: [] } };
  const spec = { replicas: 3, ordinals: { start: 1 }, updateStrategy: { rollingUpdate: { partition: 2 } } };
  const statefulSets = API_CLIENT_LISTS.statefulSets.keep({
    metadata: { namespace: 'shop', name: 'db' },
    spec: { ...spec, template, selector: {}, serviceName: 'db' },
  });
  const none = { clusterBindings: [], deployments: [], daemonSets: [], pods: [] };
  expect(apiClientsOf({ ...none, bindings: ['shop/default'], statefulSets })).toEqual({
    workloads: ['shop/StatefulSet/db'],
    others: ['shop/Pod/db-1', 'shop/Pod/db-2'],
    members: [],
  });
});
