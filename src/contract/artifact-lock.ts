import * as z from 'zod';
import { API_VERSION, headerOf } from './header.ts';
import { HOST_KEY } from '../util/host-key.ts';

const artifact = z.strictObject({
  name: z.string(),
  version: z.string(),
  sha256: z.string().regex(/^[0-9a-f]{64}$/),
  recipe: z.string().optional().describe('digest of all its inputs, if your workstation built or downloaded it'),
});

const part = z.strictObject({ architecture: z.string(), artifacts: z.array(artifact).readonly() });

export const lockedImageSchema = z.strictObject({
  name: z.string().regex(/^\w[\w.:/@-]*$/),
  architecture: z.string(),
  digest: z.string().regex(/^sha256:[0-9a-f]{64}$/),
});

export const lockedAddonSchema = z.strictObject({
  name: z.string(),
  source: z
    .string()
    .optional()
    .describe('address and version of its chart or file; absent if that is on the workstation'),
  sha256: artifact.shape.sha256.optional(),
  images: z
    .array(lockedImageSchema)
    .readonly()
    .optional()
    .describe('absent until `artifacts lock` or a bundle has pinned them'),
});

const hostKey = z.string().regex(HOST_KEY);

const pinnedMachine = z.strictObject({
  name: z.string(),
  address: z.string(),
  host: z
    .string()
    .regex(/^[\w:][\w.:%-]*$/)
    .optional()
    .describe('address for SSH, if it is another one'),
  port: z.int().positive().optional(),
  key: hostKey,
});

/** Tags as in image names, such as `3.6.8-0` for etcd. */
const kubeadm = z
  .strictObject({ etcd: z.string(), coredns: z.string(), pause: z.string() })
  .describe('tags of the images that kubeadm of this release names');

/**
 * The lock file next to a cluster file, and the answer of `artifacts lock`.
 * It records the digests of the artifacts for the cluster.
 */
export const artifactLockSchema = z.strictObject({
  ...headerOf('ArtifactLock'),
  kubernetes: z.string(),
  architecture: z.string(),
  source: z.enum(['go', 'upstream']),
  kubeadm: kubeadm.optional().describe('absent if kubewright knows the release without asking its kubeadm'),
  artifacts: z.array(artifact).readonly(),
  otherArchitectures: z.array(part).readonly().optional().describe('absent if all nodes have the same architecture'),
  addons: z
    .array(lockedAddonSchema)
    .readonly()
    .optional()
    .describe('charts and manifests; absent if there is nothing to pin'),
  hostKeys: z
    .strictObject({ nodes: z.array(pinnedMachine).readonly(), jumps: z.record(z.string(), hostKey) })
    .optional()
    .describe('SSH host keys of nodes and jump hosts; absent if none is pinned'),
});

export type ArtifactLockJson = z.infer<typeof artifactLockSchema>;
export type LockedAddonJson = z.infer<typeof lockedAddonSchema>;
export type LockedArtifactJson = ArtifactLockJson['artifacts'][number];

export function artifactLockJson(lock: Omit<ArtifactLockJson, 'apiVersion' | 'kind'>): ArtifactLockJson {
  return { apiVersion: API_VERSION, kind: 'ArtifactLock', ...lock };
}
