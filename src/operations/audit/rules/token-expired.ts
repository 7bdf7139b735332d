import { complainOf } from '../../../rules/rule.ts';
import { defineAuditRule } from './audit-rule.ts';

export const tokenExpired = defineAuditRule({
  code: 'token-expired',
  severity: 'warning',
  title: 'expired bootstrap tokens still exist',
  why:
    'the controller manager deletes expired tokens. ' +
    'If they still exist, its token cleaner does not run, and other tokens will stay too',
  fix: 'delete it with kubeadm token delete. Check that --controllers of kube-controller-manager has tokencleaner',
  isRepaired: true,
  judge: ({ cluster, now }) => {
    if (cluster?.tokens.state !== 'known') return [];
    const expired = cluster.tokens.value.filter(
      ({ expires }) => expires !== undefined && Date.parse(expires) < now.getTime() - TOLERANCE_MS,
    );
    return complainOf(
      expired.map(
        ({ id, description, expires }) =>
          `token ${id}${description === '' ? '' : ` (${description})`} expired at ${expires ?? ''}`,
      ),
      { repair: { kind: 'delete-tokens', ids: expired.map(({ id }) => id) } },
    );
  },
});

/** The token cleaner runs within seconds, but clocks may differ by more. */
const TOLERANCE_MS = 600_000;
