import type { WebhookView } from '../facts/admission.ts';
import type { AuditSnapshot } from '../facts/audit-snapshot.ts';
import type { AuditCase } from './audit-case.ts';
import { broken, cluster } from './audit-changes.ts';

function withWebhook(change: Partial<WebhookView>): AuditSnapshot {
  return broken((draft) => {
    const webhook = {
      configuration: 'validatingwebhookconfiguration/policies',
      name: 'pods.example.com',
      service: 'policies/gone',
      isServed: true,
      judgesPods: false,
    };
    cluster(draft).webhooks = [{ ...webhook, ...change }];
  });
}

export const webhookCases: readonly AuditCase[] = [
  [
    'a webhook for pods without a service',
    withWebhook({ isServed: false, judgesPods: true }),
    'webhook-unserved',
    'error',
    'validatingwebhookconfiguration/policies: ' +
      'webhook pods.example.com has failurePolicy Fail, and its service policies/gone has no ready endpoint',
  ],
  [
    'a webhook for other objects without a service',
    withWebhook({ isServed: false }),
    'webhook-unserved',
    'warning',
    'policies/gone',
  ],
  [
    'a webhook whose CA has expired',
    withWebhook({ authorityEnds: '2026-11-23T00:00:00.000Z' }),
    'webhook-authority-expired',
    'error',
    'expires at 2026-11-23',
  ],
  [
    'a webhook whose CA ends soon',
    withWebhook({ authorityEnds: '2026-11-30T00:00:00.000Z' }),
    'webhook-authority-expired',
    'warning',
    'expires at 2026-11-30',
  ],
];
