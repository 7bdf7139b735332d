import type { Snapshot } from '../../facts/snapshot.ts';
import type { Cluster } from '../../model/cluster.ts';
import { toHostId } from '../../plan/plan.ts';
import { isOnlyJoins } from '../../planners/deploy/only-joins.ts';
import type { DeployAnswer } from '../../planners/deploy/plan-deploy.ts';
import type { Fleet } from '../fleet/fleet.ts';

/** Nodes of the file that were not looked at. */
export function notLookedAt({ nodes }: Pick<Cluster, 'nodes'>, looked: Fleet): readonly string[] {
  return nodes.flatMap(({ name }) => (looked.has(toHostId(name)) ? [] : [name]));
}

/** A look at a part of the fleet, because only `changed` nodes are said to change. */
interface PartialLook {
  readonly looked: Fleet;
  readonly changed: ReadonlySet<string>;
  readonly snapshot: Snapshot;
}

/**
 * Whether the other nodes of the file need no steps, as far as the cluster shows it.
 * They must be nodes already, and the file must have no other changes. `answer`: the plan for all nodes of the file.
 */
export function isEnough(
  cluster: Pick<Cluster, 'nodes'>,
  { looked, changed, snapshot }: PartialLook,
  answer: () => DeployAnswer,
): boolean {
  const seen = snapshot.cluster;
  return (
    seen.state === 'known' &&
    notLookedAt(cluster, looked).every((name) => name in seen.value.nodes) &&
    isOnlyJoins(answer(), changed)
  );
}
