import * as z from 'zod';
import { API_VERSION, headerOf } from './header.ts';

const artifact = z.strictObject({
  name: z.string(),
  architecture: z.string().optional().describe('only with --arch'),
  version: z.string(),
  state: z.enum(['ready', 'missing', 'damaged']),
  sha256: z.string().optional(),
  sizeBytes: z.number().nonnegative().optional(),
  path: z.string().optional(),
});

/** The answer of `artifacts list` and `artifacts verify`. */
export const artifactListSchema = z.strictObject({
  ...headerOf('ArtifactList'),
  artifacts: z.array(artifact).readonly(),
});

export type ArtifactListJson = z.infer<typeof artifactListSchema>;
export type ArtifactJson = ArtifactListJson['artifacts'][number];

export function artifactListJson(artifacts: readonly ArtifactJson[]): ArtifactListJson {
  return { apiVersion: API_VERSION, kind: 'ArtifactList', artifacts };
}

const entry = z.strictObject({
  id: z.string(),
  path: z.string(),
  sizeBytes: z.number().nonnegative().describe('on the disk'),
});

/** The answer of `artifacts prune`. */
export const artifactPruneSchema = z.strictObject({
  ...headerOf('ArtifactPrune'),
  removed: z.array(entry).readonly(),
  sizeBytes: z.number().nonnegative(),
});

export type ArtifactPruneJson = z.infer<typeof artifactPruneSchema>;

export function artifactPruneJson(removed: ArtifactPruneJson['removed']): ArtifactPruneJson {
  return {
    apiVersion: API_VERSION,
    kind: 'ArtifactPrune',
    removed,
    sizeBytes: removed.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
  };
}
