import * as z from 'zod';

/** What `scripts/bench.ts` writes into every result. */
export const measured = z.object({ measuredAt: z.string(), node: z.string() });

/** Says when a result was measured, and with which major version of Node. */
export function originOf({ measuredAt, node }: z.infer<typeof measured>): string {
  return `${measuredAt.slice(0, 10)}, with Node ${Number.parseInt(node, 10)}`;
}
