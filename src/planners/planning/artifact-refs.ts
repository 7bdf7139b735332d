import type { BlobRef } from '../../actions/kind.ts';
import type { ImageRef } from '../../actions/kinds/images.ts';

export interface ArtifactRef {
  readonly name: string;
  readonly version: string;
  /** File name of a program on a host. */
  readonly fileName: string;
  readonly sha256: string;
  readonly sizeBytes: number;
  readonly images: readonly ImageRef[];
  /** Where machines can download the program themselves. `member` is its path if the file is an archive. */
  readonly published?: { readonly url: string; readonly member?: string; readonly archiveSha256?: string };
}

/** The artifacts for one architecture, by name. */
export type ArtifactRefs = ReadonlyMap<string, ArtifactRef>;

/** Throws a plain error if the artifact is missing. The caller knows before planning which artifacts a plan needs. */
export function artifactRef(artifacts: ArtifactRefs, name: string): ArtifactRef {
  const found = artifacts.get(name);
  if (found === undefined) throw new Error(`the plan needs artifact ${name}, which was not given`);
  return found;
}

export function blobOf({ name, sha256, sizeBytes }: ArtifactRef): BlobRef {
  return { artifact: name, sha256, sizeBytes };
}
