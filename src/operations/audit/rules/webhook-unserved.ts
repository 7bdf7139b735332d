import { complainOf, type Complaint } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';

/** See gatekeeper 725: the service was removed, but its webhook configuration remained. */
export const webhookUnserved = defineAuditRule({
  code: 'webhook-unserved',
  severity: 'error',
  title: 'a webhook that must approve new pods does not answer',
  why:
    'the API server rejects every request that the webhook would judge. ' +
    'If it judges pods, running pods stay, but a pod that ends is not replaced',
  fix:
    'repair the service of the webhook. ' +
    'If its software was removed, delete the reported configuration with kubectl delete',
  grades: 'a warning if the webhook judges other objects than pods',
  judge: ({ cluster }) =>
    (cluster?.webhooks ?? [])
      .filter(({ isServed }) => !isServed)
      .flatMap(({ configuration, name, service, judgesPods }): readonly Complaint[] =>
        complainOf(
          [
            `${configuration}: webhook ${name} has failurePolicy Fail, ` +
              `and its service ${service} has no ready endpoint`,
          ],
          judgesPods ? {} : { severity: 'warning', title: 'a webhook that must approve changes does not answer' },
        ),
      ),
});
