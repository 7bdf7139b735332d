import type { Finding, Unseen } from './finding.ts';
import { findingOf, type Rule } from './rule.ts';

export const notChecked: Omit<Rule<never>, 'probes' | 'check'> = {
  code: 'not-checked',
  severity: 'notice',
  title: 'kubewright has skipped a check',
  why: 'the check would disturb the cluster, or the command does not depend on it. Its subject may still be wrong',
  fix: 'if the finding names a command that has this check, run that command',
};

/** The notice for a check that is skipped by design. Any other check without an answer is `Unseen`, and fails. */
export function skippedCheck({ node, what, why }: Unseen, fix: string): Finding {
  return findingOf(notChecked, {
    ...(node !== undefined && { node }),
    title: `not checked: ${what}`,
    evidence: [why],
    fix,
  });
}
