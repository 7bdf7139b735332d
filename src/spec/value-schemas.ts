import * as z from 'zod';
import { podSettingsShape } from './pod-settings.ts';
import type { ProblemCode } from './problem-codes.ts';
import { dataDirSchema } from './system-schema.ts';

/** A text with a format. The error is the problem code for a wrong value. */
export const form = (code: ProblemCode, isRight: (text: string) => boolean): z.ZodString =>
  z.string().refine(isRight, { error: code });

const scalar = z.union([z.string(), z.number(), z.boolean()]);

export const extraArgs = z
  .record(z.string(), z.union([scalar, z.array(scalar).min(1)]))
  .describe('flags of the component by name, without "--". A list repeats the flag, in this order');

/** One program of a control plane. */
export const component = z.strictObject({ extraArgs: extraArgs.default({}), ...podSettingsShape });

export const configuration = (describe: string) => z.record(z.string(), z.json()).default({}).describe(describe);

export const kubeletDataDir = dataDirSchema.describe(
  'folder for the volumes of pods, instead of /var/lib/kubelet. It cannot change after the node has joined',
);

export const kubeletArgs = extraArgs
  .optional()
  .describe(
    'flags of the kubelet by name, without "--", for settings that have no field in config. A list repeats the flag',
  );
