import type { ReportJson } from '../../contract/report.ts';

/** One value of `--allow`: a code, for one node or for all. */
export interface Consent {
  readonly code: string;
  readonly node?: string;
}

/** The user's answers to warnings. */
export interface Consents {
  readonly allowed: readonly Consent[];
  /** Asks the user whether to continue despite the warnings in this report. Undefined if no one can answer. */
  readonly ask?: (report: ReportJson) => Promise<boolean>;
}

/** A harm that the user has not allowed. */
export interface MissingConsent {
  /** What the run would do, as a sentence. */
  readonly what: string;
  readonly details?: readonly string[];
  readonly consents: readonly Consent[];
  /** The advice if no other consent is missing. It has the flags. */
  readonly hint: string;
  /** Whether the hint has a safer way than the flags. That way is then the advice. */
  readonly hasSaferWay: boolean;
  /** The report of preflight. */
  readonly answer?: object;
}

/** Why a plan is made. */
export type Purpose =
  /**
   * The plan is only shown. It reports warnings, the consents that it lacks, and the nodes that are slow to answer.
   * `allowed`: given with `--dry-run`.
   */
  | { readonly kind: 'preview'; readonly allowed?: readonly Consent[] }
  /** Only errors matter. kubewright waits for slow nodes and for scripts of earlier runs, but needs no consents. */
  | { readonly kind: 'silent' }
  /**
   * The plan will run. `endRun`: ID of a run that the user wants to end.
   * Its locks are taken as soon as they are seen, even if the run is alive.
   */
  | {
      readonly kind: 'run';
      readonly consents: Consents;
      readonly endRun?: string | undefined;
      /** Only `withOneRefusal` sets it. */
      readonly missing?: MissingConsent[];
    };

export const PREVIEW: Purpose = { kind: 'preview' };
export const SILENT: Purpose = { kind: 'silent' };

export function allowedIn(purpose: Purpose): readonly Consent[] {
  if (purpose.kind === 'silent') return [];
  return purpose.kind === 'run' ? purpose.consents.allowed : (purpose.allowed ?? []);
}
