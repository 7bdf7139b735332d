import { AppError } from '../../errors/app-error.ts';
import { hasMovedEtcd, recordOn, recordProbe } from '../../facts/adoption/adoption-record.ts';
import { adoptionStateOf } from '../../facts/adoption/adoption-state.ts';
import { knownHosts } from '../../facts/snapshot.ts';
import { planFinish } from '../../planners/adopt/plan-finish.ts';
import { planUndo, undoProbes } from '../../planners/adopt/plan-undo.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';
import { ADOPTION_RECORD } from '../../shell/adoption-paths.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import type { SettleContext } from '../look/observe-settled.ts';
import { checkWellFormed, toJson } from '../plans/plan-json.ts';
import { runnableFor } from '../plans/runnable-plan.ts';
import type { RunnablePlan } from '../plans/runnable-plan.ts';
import { lookAtAll } from './look-for-adoption.ts';
import type { WholeLook } from './look-for-adoption.ts';

function refuse(message: string, hint: string, details: readonly string[] = []): never {
  throw new AppError('refused', `${message}; nothing was changed`, { hint, details });
}

/** Plans the way back to the layout from before the adoption. Changes nothing. */
export async function planAdoptionUndo(loaded: LoadedCluster, context: SettleContext): Promise<RunnablePlan> {
  const { cluster, desired } = loaded;
  const look = await lookAtAll(cluster, undoProbes, context);
  const state = adoptionStateOf(look.facts);
  if (state === 'finishing' || state === 'finished') refuse('adopt --finish has ended the way back', 'keep the cluster with kubewright, or build a new one');
  const moved = knownHosts(look.snapshot).flatMap(([name, host]) => (hasMovedEtcd(host) ? [name] : []));
  if (moved.length > 0)
    refuse(`${moved.join(', ')} changed the members of etcd, which cannot be undone`, state === 'converted' ? 'run kubewright adopt --finish' : 'continue with kubewright adopt');
  refuseMissingNodes(loaded, look);
  // Before these states and after them, a node may have no record.
  const lost = knownHosts(look.snapshot).filter(([, host]) => recordOn(host) === undefined && (state === 'begun' || state === 'converted'));
  if (lost.length > 0) refuse(`${lost.map(([name]) => name).join(', ')} cannot go back without ${ADOPTION_RECORD}`, 'put the folder back, or complete the adoption');
  const { plan, refused } = planUndo({ cluster, desired, snapshot: look.snapshot });
  if (refused.length > 0)
    refuse(
      'not every step of the way back can run',
      'fix the first one, then run the command again',
      refused.map(({ id, why }) => `${id}: ${why}`),
    );
  return runnable(loaded, look, plan);
}

/** Plans the end of the way back. Changes nothing. */
export async function planAdoptionFinish(loaded: LoadedCluster, context: SettleContext): Promise<RunnablePlan> {
  const look = await lookAtAll(loaded.cluster, [recordProbe], context);
  const state = adoptionStateOf(look.facts);
  if (state === 'none' || state === 'begun') refuse('the cluster is not converted', 'run kubewright adopt first');
  if (state === 'undoing') refuse('an undo of the adoption is not finished', 'run kubewright adopt --undo');
  return runnable(loaded, look, planFinish(look.snapshot, loaded.desired));
}

/** The shared settings go back for all nodes, so a node that kept kubewright's proxy would lose the API. */
function refuseMissingNodes({ cluster, path }: LoadedCluster, { facts }: WholeLook): void {
  const missing = Object.keys(facts.nodes).filter((name) => cluster.nodes.every((node) => node.name !== name));
  if (missing.length > 0) refuse(`${path} lacks ${missing.join(', ')}`, 'list every node of the cluster');
}

function runnable({ cluster }: LoadedCluster, { snapshot }: WholeLook, plan: DeployPlan): RunnablePlan {
  checkWellFormed(plan);
  return { ...runnableFor(cluster, snapshot), plan, json: toJson(cluster.wide.name, plan), refused: [], snapshot, artifacts: new Map() };
}
