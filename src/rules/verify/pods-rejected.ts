import { complainOf, defineRule, judgeSeen } from '../rule.ts';
import type { VerifyInput, VerifyRule } from './verify-input.ts';

/** The cluster accepts new pods. */
export const podsRejected: VerifyRule = defineRule({
  code: 'pods-rejected',
  severity: 'error',
  title: 'the cluster rejects new pods',
  why: 'running pods stay, but a pod that ends is not replaced, on any node',
  fix:
    'the evidence names who rejects them. Repair the service of that webhook, or delete its configuration: ' +
    'kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations',
  judge: ({ podView }: VerifyInput) =>
    judgeSeen(podView, { what: 'whether the cluster takes new pods' }, ({ rejection }) =>
      complainOf(rejection === undefined ? [] : [`a probe pod was rejected: ${rejection}`]),
    ),
});
