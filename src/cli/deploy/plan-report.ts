import type { PlannedCluster } from '../../app/deploy/plan-context.ts';
import type { PlanReport } from '../../contract/page.ts';
import { deadWords, fileWords, sourceFlagWords, untilWords } from '../flags/flags.ts';
import { hostKeysWords, sudoWords } from '../flags/login-flags.ts';
import { refusedLines } from '../run/skipped-steps.ts';
import { allowFlags } from '../../app/consents/consent-words.ts';
import { ownValuesOf, summaryViewOf, type DeployFlags } from './with-deployment.ts';

/** A plan for the page. */
export function planReportOf(planned: PlannedCluster, flags: DeployFlags): PlanReport {
  const { json, loaded, refused } = planned;
  return {
    plan: json,
    members: summaryViewOf(planned).members,
    ownValues: ownValuesOf(loaded),
    skipped: refusedLines(refused),
    next: applyWords(planned, flags),
    options: `${fileWords(flags.file)}${sudoWords(flags)}`,
  };
}

/** The command line that runs a plan. */
export function applyWords({ consentsNeeded }: PlannedCluster, flags: DeployFlags): string {
  return `kubewright apply${deployWords(flags)}${consentsNeeded.map((consent) => ` ${allowFlags(consent)}`).join('')}`;
}

/** The flags that `plan` and `apply` share, as part of a command line. */
export function deployWords({ file, source, dead, until, ...login }: DeployFlags): string {
  return (
    `${fileWords(file)}${sourceFlagWords(source)}${sudoWords(login)}` +
    `${hostKeysWords(login)}${deadWords(dead)}${untilWords(until)}`
  );
}
