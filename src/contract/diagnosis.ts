import * as z from 'zod';
import { API_VERSION, headerOf } from './header.ts';

/** The answer of `diagnose`. */
export const diagnosisSchema = z.strictObject({
  ...headerOf('Diagnosis'),
  path: z.string(),
  sizeBytes: z.int(),
  nodes: z.array(z.string()).readonly().describe('nodes whose logs and files are in the archive'),
  otherNodes: z.int().nonnegative().describe('nodes that were not asked for their logs'),
  missing: z
    .array(z.strictObject({ node: z.string().optional(), what: z.string(), why: z.string() }))
    .readonly()
    .describe('what could not be collected'),
});

export type DiagnosisJson = z.infer<typeof diagnosisSchema>;

export function diagnosisJson(fields: Omit<DiagnosisJson, 'apiVersion' | 'kind'>): DiagnosisJson {
  return { apiVersion: API_VERSION, kind: 'Diagnosis', ...fields };
}
