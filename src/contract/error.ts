import * as z from 'zod';
import { API_VERSION, headerOf } from './header.ts';

/** The answer of a command that failed. */
export const errorSchema = z.strictObject({
  ...headerOf('Error'),
  error: z.strictObject({
    code: z.string(),
    message: z.string(),
    hint: z.string(),
    command: z.string().optional().describe('only if the hint is to run one complete command'),
    allow: z.array(z.string()).readonly().optional().describe('values of `--allow` with which the same command passes'),
    lastResort: z.string().optional().describe('the command with these values, if the hint has a safer way'),
    details: z.array(z.string()).readonly(),
  }),
});

export type ErrorJson = z.infer<typeof errorSchema>;

/** An error as JSON. It contains only the code, words and details, never a stack. */
export function errorJson(given: ErrorJson['error']): ErrorJson {
  const { code, message, hint, command, allow, lastResort, details } = given;
  const error = {
    code,
    message,
    hint,
    ...(command !== undefined && { command }),
    ...(allow !== undefined && { allow }),
    ...(lastResort !== undefined && { lastResort }),
    details,
  };
  return { apiVersion: API_VERSION, kind: 'Error', error };
}
