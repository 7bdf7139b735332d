import { z } from 'zod';
import { lockedAddonSchema, lockedImageSchema } from './artifact-lock.ts';

const archive = z.strictObject({
  architecture: z.string(),
  sha256: z.string().regex(/^[0-9a-f]{64}$/),
  sizeBytes: z.int(),
  images: z.array(lockedImageSchema.omit({ architecture: true })).readonly(),
});

const addon = lockedAddonSchema.omit({ images: true }).extend({ archives: z.array(archive).readonly() });

/** The index of the charts, files and images that a bundle has for add-ons. */
export const bundledAddonsSchema = z.strictObject({ addons: z.array(addon).readonly() });

export type BundledAddonJson = z.infer<typeof addon>;
