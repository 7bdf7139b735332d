import { nodeImagesOf } from '../../parts/lists-of.ts';
import type { Planning } from '../planning/planning.ts';

/** Images of the pods that run on every node. Those that a node pulls are unpacked already. */
export function firstImages({ wide, release, parts }: Planning): readonly string[] {
  return wide.pull === undefined ? nodeImagesOf(parts).map((role) => release.images[role]) : [];
}
