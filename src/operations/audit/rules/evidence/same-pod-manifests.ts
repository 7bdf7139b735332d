import type { ManifestFact } from '../../../../facts/machine/machine-facts.ts';

/** The paths of manifests that describe the same pod, by its name. */
export function samePodManifests(manifests: readonly ManifestFact[]): ReadonlyMap<string, readonly string[]> {
  const paths = new Map<string, readonly string[]>();
  for (const manifest of manifests)
    if (manifest.type === 'pod') paths.set(manifest.name, [...(paths.get(manifest.name) ?? []), manifest.path]);
  return new Map([...paths].filter(([, ofPod]) => ofPod.length > 1));
}
