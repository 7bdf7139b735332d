import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';
import { apiUnservedTexts } from '../../../rules/evidence/api-unserved-texts.ts';

export const apiUnserved = defineAuditRule({
  ...apiUnservedTexts,
  judge: ({ cluster }) =>
    (cluster?.unservedApis ?? []).flatMap(({ name, why }) =>
      complainOf([`apiservice/${name} is not available: ${why}`]),
    ),
});
