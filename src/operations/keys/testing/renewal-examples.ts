import type { Action } from '../../../actions/action.ts';
import { token } from '../../../actions/testing/example-token.ts';
import { TERMS } from '../../../actions/testing/kubeadm-certs.ts';

export const renewalExamples: readonly Action[] = [
  { kind: 'certificates-written', node: 'cp-2', terms: TERMS },
  { kind: 'kubelet-client-certificate', node: 'w-1', certificate: token },
  { kind: 'kubelet-key', node: 'w-1', slot: token },
  { kind: 'kubelet-signature', node: 'w-1', publicKey: token, slot: token },
];
