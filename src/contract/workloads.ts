import * as z from 'zod';

const concern = z.strictObject({
  effect: z.enum(['cannot-move', 'nowhere-to-go', 'ended', 'loses-data', 'delays']),
  object: z.string().describe('`pod NAMESPACE/NAME` or `volume NAME`'),
  why: z.string(),
  allow: z.string().optional().describe('the value of `--allow` that the run needs for it'),
});

/** What a plan does to the pods and volumes of one node. */
export const nodeWorkloadsSchema = z.strictObject({
  node: z.string(),
  operation: z.enum(['drain', 'removal', 'kubelet-restart', 'static-pods', 'taints', 'restore']),
  moves: z
    .array(
      z.strictObject({
        pod: z.string().describe('NAMESPACE/NAME'),
        owner: z.string().describe('KIND/NAME of its controller'),
      }),
    )
    .readonly()
    .describe('pods whose replacements start on other nodes'),
  concerns: z.array(concern).readonly(),
});

export type NodeWorkloadsJson = z.infer<typeof nodeWorkloadsSchema>;
export type ConcernJson = z.infer<typeof concern>;
