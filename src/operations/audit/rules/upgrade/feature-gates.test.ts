import { expect, it } from 'vitest';
import { KUBEADM, KUBELET, KUBE_PROXY } from '../../../../facts/shared-names.ts';
import { known } from '../../../../plan/fact.ts';
import { NOW, ourCluster } from '../../testing/audit-healthy.ts';
import { auditView } from '../audit-view.ts';
import { sharedDocumentOf } from '../evidence/shared-documents.ts';
import { gatesOfCluster } from './feature-gates.ts';

const healthy = auditView(ourCluster(1, 1), NOW);
const linesOf = (view: typeof healthy) => gatesOfCluster(view).map(({ program, gate }) => `${program} ${gate}`);

it('finds no gates in a cluster with the defaults', () => expect(linesOf(healthy)).toEqual([]));

it('finds the gates in the shared settings, also those with names like credentials', () => {
  const args = [{ name: 'feature-gates', value: 'A=true, ServiceAccountTokenJTI=false' }];
  const shared = [
    sharedDocumentOf(KUBEADM, JSON.stringify({ featureGates: { B: true }, scheduler: { extraArgs: args } })),
    sharedDocumentOf(KUBELET, 'featureGates: { KubeletEnsureSecretPulledImages: true, BoundToken: false }'),
    sharedDocumentOf(KUBE_PROXY, 'featureGates: { C: false }'),
  ];
  expect(linesOf({ ...healthy, shared })).toEqual([
    'kubeadm B=true',
    'kubelet KubeletEnsureSecretPulledImages=true',
    'kubelet BoundToken=false',
    'kube-proxy C=false',
    'kube-scheduler A=true',
    'kube-scheduler ServiceAccountTokenJTI=false',
  ]);
});

it('finds the gates of one kubelet', () => {
  const worker = healthy.machines.at(-1)!;
  const facts = {
    ...worker.facts!,
    kubeletConfig: known({ path: '/config', fields: { 'featureGates.A': { text: 'true', line: 1 } } }),
    processes: [{ name: 'kubelet' as const, pid: 9, startTicks: 1, args: ['kubelet', '--feature-gates=B=false'] }],
  };
  expect(linesOf({ ...healthy, machines: [{ ...worker, facts }] })).toEqual(['kubelet A=true', 'kubelet B=false']);
});
