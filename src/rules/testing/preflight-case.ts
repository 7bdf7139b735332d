import type { PreflightInput } from '../preflight/preflight-input.ts';
import type { Severity } from '../finding.ts';

/** A problem, the only code that reports it, its severity, the node in the finding, and a part of the evidence. */
export type PreflightCase = readonly [
  wrong: string,
  input: PreflightInput,
  code: string,
  severity: Severity,
  node: string | undefined,
  evidence: string,
];
