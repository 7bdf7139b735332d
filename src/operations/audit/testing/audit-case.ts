import type { AuditSnapshot } from '../facts/audit-snapshot.ts';
import type { Severity } from '../../../rules/finding.ts';

/** A problem, the only code that reports it, its severity, and a part of the evidence. */
export type AuditCase = readonly [
  wrong: string,
  snapshot: AuditSnapshot,
  code: string,
  severity: Severity,
  evidence: string,
];
