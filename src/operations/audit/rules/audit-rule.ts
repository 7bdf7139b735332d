import { defineRule, type Rule } from '../../../rules/rule.ts';
import type { AuditView } from './audit-view.ts';

/** One check of the audit. */
export type AuditRule = Rule<AuditView>;

export const defineAuditRule = defineRule<AuditView>;
