import * as fc from 'fast-check';
import { workload, type AnyFields } from '../../../actions/testing/any-values.ts';
import type { auditKinds } from '../kinds.ts';

export const anyAuditFields: AnyFields<keyof typeof auditKinds> = {
  'tokens-absent': fc.record({ ids: fc.subarray(['aaaaaa', 'bbbbbb'], { minLength: 1 }) }),
  'workload-variables-absent': fc.record({
    workload,
    variables: fc.subarray(['HTTP_PROXY', 'no_proxy'], { minLength: 1 }),
  }),
};
