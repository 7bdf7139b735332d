import { onlyForControlPlanes, type ArtifactName } from '../../artifacts/artifact.ts';
import { architectureNamed, type Architecture } from '../../catalogue/architectures.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { ArtifactSource, WantedArtifacts } from '../releases/artifact-source.ts';

interface Observed {
  readonly cluster: Pick<Cluster, 'nodes'>;
  readonly snapshot: Snapshot;
}

/**
 * Which of these artifacts the observed nodes need for each architecture.
 * The first architecture gets all of them, also if no control plane has answered.
 */
export function wantedBy(
  { cluster, snapshot }: Observed,
  names: readonly ArtifactName[],
  source: Pick<ArtifactSource, 'architectures'>,
): WantedArtifacts {
  const architecturesOf = (role: string): readonly Architecture[] =>
    cluster.nodes.flatMap((node) => {
      const host = node.role === role ? hostOfNode(snapshot, node.name) : undefined;
      return (host?.state === 'known' ? architectureNamed(host.value.platform.architecture) : undefined) ?? [];
    });
  const [ofControlPlanes, ofWorkers] = [architecturesOf('control-plane'), architecturesOf('worker')];
  const whole = new Set(
    ofControlPlanes.length > 0 ? ofControlPlanes : [...ofWorkers, ...source.architectures].slice(0, 1),
  );
  const forWorkers = names.filter((name) => !onlyForControlPlanes.includes(name));
  return new Map(
    [...new Set([...whole, ...ofWorkers])].map((architecture) => [
      architecture,
      whole.has(architecture) ? names : forWorkers,
    ]),
  );
}

/** All artifacts of a source for these architectures. */
export function everything(
  { names }: Pick<ArtifactSource, 'names'>,
  architectures: readonly Architecture[],
): WantedArtifacts {
  return new Map(architectures.map((architecture) => [architecture, names]));
}
