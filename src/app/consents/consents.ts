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
