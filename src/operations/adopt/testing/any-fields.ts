import * as fc from 'fast-check';
import { constant } from '../../../model/scope.ts';
import { content, health, node, path, text, word, type AnyFields } from '../../../actions/testing/any-values.ts';
import type { adoptKinds } from '../kinds.ts';

export const anyAdoptFields: AnyFields<keyof typeof adoptKinds> = {
  'adoption-begun': fc.record({ record: text, manifests: fc.array(path, { maxLength: 2 }) }),
  'adoption-closed': fc.record({ how: fc.constantFrom('finished', 'undone'), hadEtcdUnit: fc.boolean() }),
  'adoption-state': fc.record({
    state: fc.constantFrom('none', 'begun', 'converted', 'undoing', 'finishing', 'finished'),
  }),
  'balancer-absent': fc.record({ path }),
  'entry-restored': fc.record({ configMap: fc.constant('kube-system/kube-proxy'), key: word }),
  'entry-server': fc.record({
    configMap: fc.constant('kube-system/kube-proxy'),
    key: word,
    to: fc.constant(constant('https://api.demo.kubewright.internal:7443')),
  }),
  'etcd-certificates': fc.record({ authority: path, authorityKey: path, config: text }),
  'etcd-joined': fc.record({ node, peerURL: word, servers: fc.array(word), image: word, config: content }),
  'etcd-lead-taken': fc.record({ member: word, server: word }),
  'etcd-learner-absent': fc.record({ node, peerURL: word, servers: fc.array(word) }),
  'etcd-pod': fc.record({ node, image: word, config: content, health }),
  'etcd-unit': fc.record({ health }),
  'kubelet-reporting': fc.record({ node, awaitsPods: fc.constant(true as const) }, { requiredKeys: ['node'] }),
};
