import { resolve } from 'node:path';
import type { Artifact, ArtifactName } from '../../artifacts/artifact.ts';
import { anyClusterArtifacts } from '../../artifacts/artifact.ts';
import { ensureGraph } from '../../artifacts/ensure-artifacts.ts';
import type { MakerName } from '../../artifacts/maker.ts';
import { deployArtifacts } from '../../artifacts/maker.ts';
import { writeBundle } from '../../artifacts/write-bundle.ts';
import type { ArtifactBundleJson } from '../../contract/artifact-bundle.ts';
import { artifactBundleJson } from '../../contract/artifact-bundle.ts';
import { AppError } from '../../errors/app-error.ts';
import { lookForLock } from './artifact-lock.ts';
import { artifactNarrator } from './artifact-narrator.ts';
import type { ArtifactContext } from './artifacts.ts';
import { settleMaker } from './artifacts.ts';
import { readClusterFile } from '../files/cluster-file.ts';

export interface BundleChoice {
  readonly directory: string;
  /** Cluster file that names the Kubernetes release. Without it, `kubernetes` counts. Without both, the default release counts. */
  readonly file?: string | undefined;
  readonly kubernetes?: string | undefined;
  /** Default: chosen automatically. */
  readonly source?: MakerName | undefined;
  /** Hard links to the cache's files instead of copies. */
  readonly isLinked: boolean;
  readonly isCompressed: boolean;
  /** Whether to include the packages that nodes install from their distribution. */
  readonly withPackages: boolean;
}

/**
 * Creates a directory with everything that a deployment needs. Keeps files that are already there. Throws `artifact-failed`, `program-missing`, `local-file`.
 */
export async function bundleArtifacts(choice: BundleChoice, { signal, onProgress }: ArtifactContext): Promise<ArtifactBundleJson> {
  const { isLinked, isCompressed, withPackages } = choice;
  const loaded = choice.file === undefined ? undefined : await readClusterFile(choice.file, signal);
  const kubernetes = loaded?.cluster.wide.kubernetesVersion ?? choice.kubernetes;
  // A bundle for a cluster file has the images that its lock names.
  const held = loaded && (await lookForLock(loaded.path))?.lock;
  const { maker: source, graph } = await settleMaker({ kubernetes, source: choice.source, held }, { signal, onProgress });
  const names = withPackages ? deployArtifacts : anyClusterArtifacts;
  const made = await ensureGraph(graph, names, { signal, onProgress: artifactNarrator(onProgress) });
  const artifacts = names.map((name) => artifactOf(made, name));
  const directory = resolve(choice.directory);
  const order = { kubernetes: graph.release.kubernetes, architecture: graph.architecture, source, artifacts, directory, isLinked, isCompressed };
  const index = await writeBundle(order, { signal, onProgress });
  const listed = index.artifacts.map(({ name, version, sha256, sizeBytes }) => ({ name, version, sha256, sizeBytes }));
  const compressedBytes = index.artifacts.reduce((sum, { gzip }) => sum + (gzip?.sizeBytes ?? 0), 0);
  return artifactBundleJson({ directory, kubernetes: index.kubernetes, architecture: index.architecture, source, artifacts: listed, ...(isCompressed && { compressedBytes }) });
}

function artifactOf(made: ReadonlyMap<ArtifactName, Artifact>, name: ArtifactName): Artifact {
  const found = made.get(name);
  if (found === undefined) throw new AppError('internal', `artifact ${name} was requested, but is missing`);
  return found;
}
