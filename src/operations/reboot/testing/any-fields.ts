import * as fc from 'fast-check';
import { node, word, type AnyFields } from '../../../actions/testing/any-values.ts';
import type { rebootKinds } from '../kinds.ts';

const updates = fc.record({
  manager: fc.constantFrom('apt', 'dnf'),
  packages: fc.array(fc.record({ name: word, from: word, to: word }, { requiredKeys: ['name', 'to'] }), {
    minLength: 1,
    maxLength: 3,
  }),
});

export const anyRebootFields: AnyFields<keyof typeof rebootKinds> = {
  'kubelet-back': fc.record({ node, deadlineSeconds: fc.integer({ min: 1, max: 86_400 }) }),
  'node-cordon': fc.record({ node, isCordoned: fc.boolean() }),
  reboot: fc.record({ bootId: word, isOptional: fc.constant(true as const) }, { requiredKeys: ['bootId'] }),
  'reboots-noted': fc.record({
    nodes: fc.array(fc.record({ node, bootId: word }, { requiredKeys: ['node'] }), { minLength: 1, maxLength: 3 }),
  }),
  'updates-downloaded': updates,
  'updates-installed': updates,
};
