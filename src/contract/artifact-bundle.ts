import * as z from 'zod';
import { lockedAddonSchema, lockedImageSchema } from './artifact-lock.ts';
import { API_VERSION, headerOf } from './header.ts';

const artifact = z.strictObject({
  name: z.string(),
  version: z.string(),
  sha256: z.string(),
  sizeBytes: z.number().nonnegative(),
});
const part = z.strictObject({ architecture: z.string(), artifacts: z.array(artifact).readonly() });

/** The answer of `artifacts bundle`. */
export const artifactBundleSchema = z.strictObject({
  ...headerOf('ArtifactBundle'),
  directory: z.string(),
  kubernetes: z.string(),
  architecture: z.string(),
  source: z.enum(['go', 'upstream']),
  artifacts: z.array(artifact).readonly(),
  otherArchitectures: z.array(part).readonly().optional().describe('absent if the bundle is for one architecture'),
  sizeBytes: z.number().nonnegative(),
  /** Size of the files in the folder, if they are compressed. All other sizes and digests describe their contents. */
  compressedBytes: z.number().nonnegative().optional(),
});

export type ArtifactBundleJson = z.infer<typeof artifactBundleSchema>;

export function artifactBundleJson(
  bundle: Omit<ArtifactBundleJson, 'apiVersion' | 'kind' | 'sizeBytes'>,
): ArtifactBundleJson {
  const artifacts = [bundle, ...(bundle.otherArchitectures ?? [])].flatMap((each) => each.artifacts);
  return {
    apiVersion: API_VERSION,
    kind: 'ArtifactBundle',
    ...bundle,
    sizeBytes: artifacts.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
  };
}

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
