import { CONTROL_PLANE_COMPONENTS, MANIFESTS_DIR, manifestPath } from './kubernetes-paths.ts';
import { parseManifests, printManifests } from './probes/manifests.ts';

/**
 * A file next to kubeadm's manifests that describes one of their pods again.
 * The kubelet reads it too, and may run it instead.
 */
export interface ManifestCopy {
  readonly path: string;
  readonly component: (typeof CONTROL_PLANE_COMPONENTS)[number];
}

/** Prints nothing on most nodes, because they have no other files there. */
export const OTHER_MANIFESTS_SHELL =
  `dir=${MANIFESTS_DIR}\n` + printManifests(CONTROL_PLANE_COMPONENTS.map(manifestPath));

export function parseManifestCopies(text: string): readonly ManifestCopy[] {
  return parseManifests(text).flatMap((manifest) => {
    const component = CONTROL_PLANE_COMPONENTS.find((name) => manifest.type === 'pod' && manifest.name === name);
    return component === undefined ? [] : [{ path: manifest.path, component }];
  });
}
