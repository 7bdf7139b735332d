import { slotId, type Slot } from '../../../plan/plan.ts';
import type { Action } from '../../../actions/action.ts';
import { TERMS } from '../../../actions/testing/kubeadm-certs.ts';

const token: Slot<'text'> = {
  slot: slotId('new-ca/ca.crt'),
  type: 'text',
  secret: false,
  shown: 'certificate of the new CA',
};
const components = [{ name: 'kube-scheduler', health: { server: 'https://127.0.0.1:10259', path: '/readyz' } }];
const proxy = { unit: 'proxy.service', ca: '/etc/kubewright/ca.crt' };

/** Typical actions of a plan for new CAs. */
export const caRotationExamples: readonly Action[] = [
  { kind: 'new-cas' },
  {
    kind: 'control-plane-cas',
    node: 'cp-2',
    terms: TERMS,
    state: 'both',
    components,
    given: [{ file: 'ca.crt', slot: token }],
  },
  { kind: 'control-plane-cas', node: 'cp-2', terms: TERMS, state: 'issued', components, given: [] },
  { kind: 'control-plane-cas', node: 'cp-2', terms: TERMS, state: 'new', components, given: [] },
  { kind: 'kubelet-cas', node: 'w-1', state: 'both', given: token, proxy },
  { kind: 'kubelet-cas', node: 'w-1', state: 'issued', certificates: { client: token }, proxy },
  { kind: 'kubelet-cas', node: 'w-1', state: 'new', proxy },
  { kind: 'published-cas', isLast: false },
  { kind: 'published-cas', isLast: true },
  { kind: 'pod-cas', node: 'w-1' },
  {
    kind: 'api-clients-restarted',
    workloads: ['kube-system/DaemonSet/kube-proxy', 'shop/Deployment/web'],
    digest: 'd1',
  },
  { kind: 'cas-proven', state: 'both', apiServers: [], kubelets: [] },
  { kind: 'admin-login', node: 'cp-2', terms: TERMS },
  { kind: 'ca-rotation-ended', node: 'w-1' },
];
