import * as fc from 'fast-check';
import { KUBEADM_FILES } from '../../facts/damage/kubeadm-files.ts';
import { STATIC_PODS } from '../../facts/kubernetes-paths.ts';
import { type AnyFields, content, node, objectRef, path, slot, text, word, workload } from './any-values.ts';
import { anyLoginFields } from './any-login-fields.ts';

export const anyDamageFields: AnyFields<
  | keyof typeof anyLoginFields
  | 'admin-binding'
  | 'budgets-asked'
  | 'files-recreated'
  | 'member-rebuilt'
  | 'node-started'
  | 'object-repaired'
  | 'pods-replaced'
  | 'state-set-aside'
> = {
  ...anyLoginFields,
  'admin-binding': fc.record({ binding: text, server: word }),
  'budgets-asked': fc.record({ node }),
  'files-recreated': fc.record({
    paths: fc.subarray(KUBEADM_FILES.map((file) => file.path)),
    copies: fc.array(fc.record({ path, slot }), { maxLength: 2 }),
    config: content,
    etcdConfig: content,
    server: word,
  }),
  'member-rebuilt': fc.record({ node, peerURL: word, servers: fc.array(word, { minLength: 1 }) }),
  'node-started': fc.record({ node, pods: fc.subarray([...STATIC_PODS]), readers: fc.array(word) }),
  'object-repaired': fc.record({
    object: objectRef,
    how: fc.constantFrom('create', 'replace', 'merge', 'json'),
    content: text,
  }),
  'pods-replaced': fc.record({ restarted: fc.array(workload), woken: fc.array(workload) }),
  'state-set-aside': fc.record({ node, of: fc.constantFrom('kubelet', 'containerd') }),
};
