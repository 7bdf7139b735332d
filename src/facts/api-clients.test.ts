import { expect, it } from 'vitest';
import { parseApiClients } from './api-clients.ts';

const ANSWER = `
subject|ServiceAccount|kube-system|kube-proxy|<no value>
subject|ServiceAccount|shop|operator|<nil>
subject|Group||system:serviceaccounts|rbac-defaults
subject|Group||system:serviceaccounts:ci|<no value>
subject|User||jane|<no value>
workload|kube-system/DaemonSet/kube-proxy|kube-proxy|RollingUpdate|<no value>
workload|shop/Deployment/web|<no value>||<no value>
workload|shop/Deployment/operator|operator||<no value>
workload|shop/Deployment/silent|operator||false
workload|shop/DaemonSet/agent|operator|OnDelete|<no value>
workload|ci/StatefulSet/runner|<no value>|RollingUpdate|true
pod|shop/Pod/operator-1|operator|ReplicaSet|<no value>
pod|shop/Pod/job|operator|Job|<no value>
pod|shop/Pod/alone|operator||<no value>
pod|shop/Pod/plain|default||<no value>
pod|kube-system/Pod/etcd-cp-1|default|Node|<no value>
`;

it('finds the workloads whose service accounts have permissions, and pods that nobody would start again', () =>
  expect(parseApiClients(ANSWER)).toEqual({
    workloads: ['ci/StatefulSet/runner', 'kube-system/DaemonSet/kube-proxy', 'shop/Deployment/operator'],
    others: ['shop/DaemonSet/agent', 'shop/Pod/alone', 'shop/Pod/job'],
  }));

it('takes every workload if all service accounts have permissions', () =>
  expect(parseApiClients(`subject|Group||system:serviceaccounts|<no value>\n${ANSWER}`).workloads).toContain(
    'shop/Deployment/web',
  ));
