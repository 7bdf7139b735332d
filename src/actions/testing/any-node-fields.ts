import fc from 'fast-check';
import { node, word } from './any-values.ts';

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
  'file-restored': fc.record({ path: word }),
  'units-restarted': fc.record({ units: fc.array(word), ifRunning: fc.array(word) }),
  'sysctl-restored': fc.record({ name: word }),
};
