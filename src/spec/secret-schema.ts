import * as z from 'zod';
import type { ProblemCode } from './problem-codes.ts';
import { isVariableName } from './url-forms.ts';
import { isUsablePath } from './value-forms.ts';

/**
 * The file contains only the source of a secret, never the secret.
 * If another value is there, messages do not repeat it.
 */
export const secret = z.strictObject(
  {
    fromFile: z
      .string()
      .refine(isUsablePath, { error: 'secret-path-invalid' satisfies ProblemCode })
      .optional()
      .describe('file on your workstation. kubewright ignores line breaks at its end'),
    fromEnv: z
      .string()
      .refine(isVariableName, { error: 'secret-variable-invalid' satisfies ProblemCode })
      .optional()
      .describe('variable in the environment of kubewright'),
  },
  {
    error: ({ input, code }) =>
      input === undefined || code === 'unrecognized_keys' ? undefined : ('secret-written' satisfies ProblemCode),
  },
);
