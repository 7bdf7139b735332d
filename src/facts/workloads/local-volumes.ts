import type { Concern } from './concern.ts';
import { selectsNode } from './selectors.ts';
import type { Place, Volume } from './workload-facts.ts';

type Named = Pick<Place, 'name' | 'labels'>;

/**
 * Drivers of local disks name the node in a label of their own, such as `topology.topolvm.io/node`.
 * A disk in a zone outlives the last node there.
 */
function isOnDisk({ path, nodeTerms = [] }: Volume, { name, labels }: Named): boolean {
  const names = [name, labels['kubernetes.io/hostname']];
  const requirements = nodeTerms.flatMap(({ matchExpressions = [], matchFields = [] }) => [
    ...matchExpressions,
    ...matchFields,
  ]);
  return path !== undefined || requirements.some(({ values = [] }) => values.some((value) => names.includes(value)));
}

export interface Departure {
  readonly node: Named;
  /** The nodes that keep their names and their disks. */
  readonly staying: readonly Named[];
  /** The volumes that its pods use. */
  readonly used: ReadonlySet<Volume>;
}

/** The volumes whose only copy is on a node that leaves with its disks. */
export function judgeLocalVolumes(volumes: readonly Volume[], { node, staying, used }: Departure): readonly Concern[] {
  const isLost = (volume: Volume): boolean => {
    const { nodeTerms, path } = volume;
    if (nodeTerms === undefined) return path !== undefined && used.has(volume);
    return (
      selectsNode(nodeTerms, node) && isOnDisk(volume, node) && !staying.some((other) => selectsNode(nodeTerms, other))
    );
  };
  return volumes.filter(isLost).map(({ name, claim, path, nodeTerms }) => {
    const advice =
      nodeTerms === undefined
        ? 'Its pod finds it elsewhere only if all nodes share that directory'
        : 'Copy it first. To start its pod with an empty volume, delete the claim afterwards';
    return {
      effect: 'loses-data',
      object: `volume ${name}`,
      why:
        `the data of the claim ${claim} is only on ${node.name}` +
        `${path === undefined ? '' : `, in ${path}`}. ${advice}`,
      needs: 'data-loss',
    };
  });
}
