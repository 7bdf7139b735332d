import { basename } from 'node:path';
import type { ByArchitecture } from '../../catalogue/architectures.ts';
import type { Release } from '../../catalogue/release.ts';
import {
  anyClusterArtifacts,
  artifactFileName,
  artifactVersion,
  type Artifact,
  type ArtifactName,
} from '../../artifacts/artifact.ts';
import type { PublishedProgram } from '../../artifacts/upstream/published-programs.ts';
import type { ArtifactRefs } from '../../planners/planning/artifact-refs.ts';
import type { ObtainedArtifacts, PublishedFor } from '../releases/artifact-source.ts';

/**
 * Artifacts in the form that plans use. `published` contains the addresses from which nodes
 * download programs themselves.
 */
export function artifactRefsOf(obtained: ObtainedArtifacts, published?: PublishedFor): ByArchitecture<ArtifactRefs> {
  return new Map(
    [...obtained].map(([architecture, artifacts]) => [architecture, refsOf(artifacts, published?.(architecture))]),
  );
}

/** The files that a run can send, by their sha256. */
export function filesOf(obtained: ObtainedArtifacts): ReadonlyMap<string, Artifact> {
  return new Map(
    [...obtained.values()].flatMap((artifacts) =>
      [...artifacts.values()].map((artifact) => [artifact.sha256, artifact]),
    ),
  );
}

function refsOf(
  artifacts: ReadonlyMap<string, Artifact>,
  published: ReadonlyMap<string, PublishedProgram> = new Map(),
): ArtifactRefs {
  return new Map(
    [...artifacts].map(([key, { name, version, sha256, sizeBytes, path, images }]) => {
      const place = published.get(name);
      return [
        key,
        {
          name,
          version,
          sha256,
          sizeBytes,
          fileName: basename(path),
          images: images ?? [],
          ...(place !== undefined && { published: place }),
        },
      ];
    }),
  );
}

/**
 * References to artifacts that are not built yet, without digests and sizes. They are enough to decide what to ask the
 * nodes and what kubewright must reject. They are the same for all architectures.
 * The steps of such a plan must not run.
 */
export function predictedArtifactRefs(
  release: Release,
  names: readonly ArtifactName[] = anyClusterArtifacts,
): ByArchitecture<ArtifactRefs> {
  const refs: ArtifactRefs = new Map(
    names.map((name) => [
      name,
      {
        name,
        version: artifactVersion(release, name),
        sha256: '',
        sizeBytes: 0,
        fileName: artifactFileName(name),
        images: [],
      },
    ]),
  );
  return new Map([['amd64', refs]]);
}
