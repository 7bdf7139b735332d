import type { VerifyInput } from '../verify/verify-input.ts';

/** A problem, the only code that reports it, the node in the finding, and a part of the evidence. */
export type BrokenCase = readonly [
  wrong: string,
  input: VerifyInput,
  code: string,
  node: string | undefined,
  evidence: string,
];
