import { nativeArchitecture } from '../../artifacts/architecture.ts';
import { ensureGraph } from '../../artifacts/ensure-artifacts.ts';
import { cachedWorkstationGraphs, workstationGraph } from '../../artifacts/maker.ts';
import { AppError } from '../../errors/app-error.ts';
import type { ArtifactSource, ObtainedArtifacts, SourceContext } from '../../app/releases/artifact-source.ts';
import type { ProgramOf } from './local-tools.ts';
import { readArtifact } from '../../artifacts/artifact-record.ts';
import { findRelease, presumedRelease } from '../../catalogue/catalogue.ts';

type Source = Pick<ArtifactSource, 'maker' | 'release' | 'bundle' | 'upstream'>;

/**
 * Uses the programs of the nodes if they run here. Otherwise the source makes them for the workstation.
 * For macOS, only upstream has them.
 */
export function workstationPrograms(
  { maker, release, bundle, upstream }: Source,
  obtained: ObtainedArtifacts,
  { signal, onArtifact }: SourceContext,
): ProgramOf {
  return async (name) => {
    const native = nativeArchitecture();
    const ofNodes = native && obtained.get(native)?.get(name)?.path;
    if (ofNodes !== undefined) return ofNodes;
    const graph =
      (bundle === undefined ? workstationGraph(maker, release, upstream) : undefined) ??
      workstationGraph('upstream', release, upstream);
    const made = graph && (await ensureGraph(graph, [name], { signal, onProgress: onArtifact })).get(name);
    if (made === undefined)
      throw new AppError('program-missing', `there is no ${name} for this workstation`, {
        hint: 'use Linux or macOS, on amd64 or arm64',
      });
    return made.path;
  };
}

/** Only the programs that the cache has for this version of Kubernetes. Throws `program-missing` for the others. */
export function cachedPrograms(kubernetes: string): ProgramOf {
  return async (name) => {
    const release = findRelease(kubernetes) ?? presumedRelease(kubernetes);
    for (const graph of release === undefined ? [] : cachedWorkstationGraphs(release)) {
      const cached = await readArtifact(graph.dirOf(name));
      if (cached !== undefined) return cached.path;
    }
    throw new AppError('program-missing', `its objects need ${name}, which is not in the cache yet`);
  };
}
