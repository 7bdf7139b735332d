import type { OnProgress } from '../../util/progress.ts';
import type { RunnablePlan } from '../plans/runnable-plan.ts';
import type { ReportVerdict } from '../../contract/report.ts';
import type { RunResult } from '../../engine/run-result.ts';

/** Checks the cluster. `onProgress` receives one line per activity. */
export type Verify = (onProgress: OnProgress) => Promise<Verification>;

/** A change of a cluster, such as a deployment, a reset or a repair. `runOperation` carries it out. */
export interface Operation<P extends RunnablePlan> {
  /** The command without its flags, for the journal. */
  readonly command: string;
  /** Other operations are rejected while an adoption is unfinished. */
  readonly runsDuringAdoption?: boolean;
  /** Looks at the machines and plans. Changes nothing. */
  readonly plan: () => Promise<P>;
  /** Writes files on the workstation, after the user has agreed and before the first step. */
  readonly beforeRun?: (planned: P) => Promise<void>;
  /** Writes files on the workstation after all steps have succeeded. */
  readonly afterRun?: (planned: P) => Promise<void>;
  /** The checks after a run that changed something. Undefined if there are none. `off` ends the run with a notice. */
  readonly verify?: (planned: P) => Verify | 'off' | undefined;
  /** Plans again after an upgrade has reached a version on its way. Without it, the operation ends after one plan. */
  readonly planNext?: ((reached: string) => Promise<P>) | undefined;
  /**
   * Plans again after a plan that only finishes a founding, or only repairs. A repair may have failed.
   * Without it, the operation ends after that plan.
   */
  readonly planRest?: ((repair: P, result: RunResult, reached?: string) => Promise<P>) | undefined;
}

/** The result of the checks of `verify` after a run. */
export interface Verification extends ReportVerdict {
  /** The checks have left out workers that were down, and the report lists them. */
  readonly isPartial?: true;
}
