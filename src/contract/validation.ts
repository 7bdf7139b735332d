import * as z from 'zod';
import { API_VERSION, headerOf } from './header.ts';

/** The answer of `validate` if it finds no error. */
export const validationSchema = z.strictObject({
  ...headerOf('Validation'),
  cluster: z.string(),
  file: z.string(),
  warnings: z.array(z.string()).readonly().describe('lines about valid but unwise settings'),
  unchecked: z.array(z.string()).readonly().describe('what could not be checked on the workstation, and why'),
});

export type ValidationJson = z.infer<typeof validationSchema>;

export function validationJson(validation: Omit<ValidationJson, 'apiVersion' | 'kind'>): ValidationJson {
  return { apiVersion: API_VERSION, kind: 'Validation', ...validation };
}
