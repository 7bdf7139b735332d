import { z } from 'zod';
import { API_VERSION, headerOf } from './header.ts';

/** The answer of `audit --explain CODE`. */
export const ruleSchema = z.strictObject({
  ...headerOf('Rule'),
  code: z.string(),
  severity: z.enum(['error', 'warning', 'notice']).describe('severity of most findings of the rule'),
  grades: z.string().optional().describe('when a finding has another severity'),
  title: z.string(),
  why: z.string().describe('what breaks, and when'),
  fix: z.string().describe('what to do, imperative'),
  isRepaired: z.boolean().describe('whether audit --fix does it'),
  isMended: z.boolean().describe('the same as isRepaired, under its name of 0.1.0'),
});

export type RuleJson = z.infer<typeof ruleSchema>;

export function ruleJson(rule: Omit<RuleJson, 'apiVersion' | 'kind' | 'isMended'>): RuleJson {
  return { apiVersion: API_VERSION, kind: 'Rule', ...rule, isMended: rule.isRepaired };
}
