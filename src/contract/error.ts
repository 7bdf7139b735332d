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
    details: z.array(z.string()).readonly(),
  }),
});

export type ErrorJson = z.infer<typeof errorSchema>;

/** An error as JSON. It contains only the code, words and details, never a stack. */
export function errorJson({ code, message, hint, command, details }: ErrorJson['error']): ErrorJson {
  const error = { code, message, hint, ...(command !== undefined && { command }), details };
  return { apiVersion: API_VERSION, kind: 'Error', error };
}
