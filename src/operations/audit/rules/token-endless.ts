import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';

export const tokenEndless = defineAuditRule({
  code: 'token-endless',
  severity: 'warning',
  title: 'a bootstrap token never expires',
  why: 'anyone who finds it in a shell history or a log can join a machine at any time and get the secrets of its pods',
  fix: 'delete it with kubeadm token delete. For each join, create a token that is valid for a few minutes',
  isRepaired: true,
  judge: ({ cluster }) => {
    if (cluster?.tokens.state !== 'known') return [];
    const endless = cluster.tokens.value.filter(({ expires }) => expires === undefined);
    return complainOf(
      endless.map(
        ({ id, description }) => `token ${id}${description === '' ? '' : ` (${description})`} has no expiration`,
      ),
      { repair: { kind: 'delete-tokens', ids: endless.map(({ id }) => id) } },
    );
  },
});
