import { RESTORE_GATE, RESTORE_KEY } from '../../facts/restore-gate.ts';
import { complainOf, defineRule, judgeSeen } from '../rule.ts';
import type { VerifyInput, VerifyRule } from '../verify/verify-input.ts';

/** No restore has left its changes of the admission webhooks. */
export const restoreUnfinished: VerifyRule = defineRule({
  code: 'restore-unfinished',
  place: { subject: 'pod network', role: 'cause' },
  severity: 'error',
  title: 'a restore has not put the webhooks back in force',
  why: 'new pods may be rejected, and the webhooks do not see the requests of system components',
  fix: 'run the same kubewright restore again',
  judge: ({ snapshot }: VerifyInput) =>
    judgeSeen(snapshot.cluster, { what: 'whether a restore is unfinished' }, ({ hasRestoreGate }) =>
      complainOf(
        hasRestoreGate === true
          ? [`ValidatingAdmissionPolicy ${RESTORE_GATE} exists, so webhooks may have the matchCondition ${RESTORE_KEY}`]
          : [],
      ),
    ),
});
