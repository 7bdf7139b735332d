export interface ProblemCodeEntry {
  readonly severity: 'error' | 'warning' | 'notice';
  /** The problem in one sentence. The generated documentation contains it. */
  readonly meaning: string;
  readonly why: string;
  /** What to write. */
  readonly fix: string;
  /** The rest of a message that begins with `KEY VALUE`, for values in a wrong format. */
  readonly says?: string;
}

export const error = (meaning: string, why: string, fix: string): ProblemCodeEntry => ({
  severity: 'error',
  meaning,
  why,
  fix,
});
export const warning = (meaning: string, why: string, fix: string): ProblemCodeEntry => ({
  severity: 'warning',
  meaning,
  why,
  fix,
});
export const notice = (meaning: string, why: string, fix: string): ProblemCodeEntry => ({
  severity: 'notice',
  meaning,
  why,
  fix,
});
export const form = (says: string, why: string, fix: string): ProblemCodeEntry => ({
  severity: 'error',
  meaning: `a value ${says}`,
  why,
  fix,
  says,
});
