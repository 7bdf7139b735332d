import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';

const DAY_MS = 86_400_000;
const LEAST_DAYS = 14;

export const webhookAuthorityExpired = defineAuditRule({
  code: 'webhook-authority-expired',
  severity: 'warning',
  title: 'the CA of a webhook expires within two weeks',
  why: 'from then on the API server cannot verify the webhook, and rejects every object that the webhook would judge',
  fix:
    'renew the certificate of the webhook and the caBundle in its configuration, ' +
    'as the documentation of its software describes',
  grades: 'an error if it has expired',
  judge: ({ cluster, now }) =>
    (cluster?.webhooks ?? []).flatMap(({ configuration, name, authorityEnds }) => {
      if (authorityEnds === undefined) return [];
      const days = (Date.parse(authorityEnds) - now.getTime()) / DAY_MS;
      if (days >= LEAST_DAYS) return [];
      const evidence = [`${configuration}: the caBundle of webhook ${name} expires at ${authorityEnds}`];
      return complainOf(evidence, days < 0 ? { severity: 'error', title: 'the CA of a webhook has expired' } : {});
    }),
});
