import * as fc from 'fast-check';
import {
  content,
  health,
  node,
  path,
  slot,
  word,
  workload,
  type AnyFields,
} from '../../../actions/testing/any-values.ts';
import type { keysKinds } from '../kinds.ts';
import { TERMS } from '../../../actions/testing/kubeadm-certs.ts';

const caState = fc.constantFrom('both', 'issued', 'new');
const saKeyState = fc.constantFrom('both', 'signing', 'new');
const oldKeys = fc.subarray(['o1d-Key_x', 'older']);

export const anyKeysFields: AnyFields<keyof typeof keysKinds> = {
  'admin-login': fc.record({ node, terms: fc.constant(TERMS) }),
  'api-clients-restarted': fc.record({ workloads: fc.uniqueArray(workload, { minLength: 1 }), digest: word }),
  'ca-rotation-ended': fc.record({ node }),
  'cas-proven': fc.record({
    state: caState,
    apiServers: fc.array(fc.record({ url: word })),
    kubelets: fc.array(
      fc.record({ node, url: word, isSelfSigned: fc.constant(true as const) }, { requiredKeys: ['node', 'url'] }),
    ),
  }),
  'certificates-written': fc.record({ node, terms: fc.constant(TERMS) }),
  'control-plane-cas': fc.record({
    node,
    terms: fc.constant(TERMS),
    state: caState,
    components: fc.array(
      fc.record({
        name: fc.constantFrom('kube-controller-manager', 'etcd'),
        health: fc.record({ server: word, path: word }),
      }),
    ),
    given: fc.array(fc.record({ file: fc.constantFrom('ca.crt', 'etcd/ca.key'), slot })),
  }),
  'controllers-restarted': fc.record({ node, health }),
  'kubelet-cas': fc.record(
    {
      node,
      state: caState,
      given: slot,
      certificates: fc.record({ client: slot, serving: slot }, { requiredKeys: ['client'] }),
      proxy: fc.record({ unit: fc.constant('proxy.service'), ca: path }),
    },
    { requiredKeys: ['node', 'state', 'proxy'] },
  ),
  'new-cas': fc.constant({}),
  'new-sa-key': fc.constant({}),
  'pod-cas': fc.record({ node }),
  'pod-tokens': fc.record({ node, oldKeys }),
  'published-cas': fc.record({ isLast: fc.boolean() }),
  'sa-key-rotation-ended': fc.record({ node }),
  'sa-keys-proven': fc.record(
    { state: saKeyState, apiServers: fc.array(word), next: slot },
    { requiredKeys: ['state', 'apiServers'] },
  ),
  'sa-keys': fc.record({
    node,
    state: saKeyState,
    accepted: content,
    next: fc.record({ key: slot, publicKey: slot }),
    health,
  }),
  'secret-tokens': fc.record({ oldKeys }),
  'tokens-read': fc.constant({}),
};
