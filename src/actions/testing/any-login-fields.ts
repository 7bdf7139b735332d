import * as fc from 'fast-check';
import { type AnyFields, node, slot } from './any-values.ts';

export const anyLoginFields: AnyFields<
  'kubelet-addresses' | 'kubelet-client-certificate' | 'kubelet-key' | 'kubelet-signature'
> = {
  'kubelet-addresses': fc.record({
    addresses: fc.dictionary(node, fc.constantFrom('10.0.0.1', 'fd00::1')),
    approver: fc.constant('approver.service'),
  }),
  'kubelet-client-certificate': fc.record({ node, certificate: slot }),
  'kubelet-key': fc.record({ node, slot }),
  'kubelet-signature': fc.record(
    { node, publicKey: slot, slot, serves: fc.constantFrom('10.0.0.1', 'fd00::1'), isShortLived: fc.constant(true) },
    { requiredKeys: ['node', 'publicKey', 'slot'] },
  ),
};
