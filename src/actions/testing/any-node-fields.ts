import * as fc from 'fast-check';
import { node, word, path } from './any-values.ts';

/** The kinds for what users add to nodes: files, settings, commands and a cloud. */
export const anyNodeFields = {
  'node-initialized': fc.record({ node, addresses: fc.array(word, { minLength: 1 }), deadlineSeconds: fc.nat(600) }),
  'user-command': fc.record({
    node,
    run: word,
    where: fc.constantFrom('node', 'control-plane'),
    timeoutSeconds: fc.nat(600),
  }),
  'commands-due': fc.record({ node, isDue: fc.boolean() }),
  'file-recorded': fc.record({ path: word, isSecret: fc.boolean() }),
  'file-restored': fc.record({ path: word }),
  'trust-store': fc.record({ anchors: fc.array(word), bundle: word }),
  'units-restarted': fc.record({ units: fc.array(word), ifRunning: fc.array(word) }),
  'cluster-info-access': fc.record({ isPrivate: fc.boolean() }),
  'etcd-folder': fc.record({ folder: path, hasMember: fc.boolean() }),
  'kube-vip-absent': fc.record({ path, address: node }),
  'kube-vip-running': fc.record({ settings: node }),
  'data-folder': fc.record({ path }),
  'sysctl-restored': fc.record({ name: word }),
};
