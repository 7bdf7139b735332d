import { compareWithFile } from '../../app/deploy/compare-with-file.ts';
import type { LoadedCluster } from '../../app/files/cluster-file.ts';
import { observeFleet } from '../../app/look/observe-fleet.ts';
import { controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import type { Drift } from '../../facts/drift.ts';
import { never } from '../deployment.ts';
import { SimOperator } from '../sim-operator.ts';
import type { SimWorld } from '../sim-world.ts';

/** What `verify` learns from its comparison with the file. */
export async function driftOn(world: SimWorld, loaded: LoadedCluster): Promise<Drift> {
  const [{ fleet }, signal] = [new SimOperator(world), never()];
  const snapshot = await observeFleet(fleet, [], { signal, controlPlanes: controlPlaneIds(loaded.cluster.nodes) });
  const drift = await compareWithFile(loaded, { fleet, signal, snapshot });
  if (drift?.state !== 'known') throw new Error(`nothing was compared: ${drift?.why}`);
  return drift.value;
}
