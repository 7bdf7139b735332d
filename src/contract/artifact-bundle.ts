import { z } from 'zod';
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
