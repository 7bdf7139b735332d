import { AppError } from '../../../errors/app-error.ts';
import { hasMovedEtcd, recordOn, recordProbe } from '../../../facts/adoption/adoption-record.ts';
import { adoptionStateOf } from '../../../facts/adoption/adoption-state.ts';
import { ownKubeletProbes } from '../../../facts/own-kubelet.ts';
import { knownHosts } from '../../../facts/snapshot.ts';
import { toHostId } from '../../../plan/plan.ts';
import { checkNodes } from '../../../adoptable/plan/checks/check-nodes.ts';
import { Notes } from '../../../adoptable/plan/checks/notes.ts';
import { planFinish } from '../plan/plan-finish.ts';
import { planUndo, undoProbes } from '../plan/plan-undo.ts';
import type { DeployPlan } from '../../../planners/board/step-types.ts';
import { ADOPTION_RECORD } from '../../../shell/adoption-paths.ts';
import type { LoadedCluster } from '../../../app/files/cluster-file.ts';
import type { SettleContext } from '../../../app/look/observe-settled.ts';
import { checkWellFormed, toJson } from '../../../app/plans/plan-json.ts';
import { runnableFor, type RunnablePlan } from '../../../app/plans/runnable-plan.ts';
import { leftOutWords, lookAtAll, seenPartOf, type WholeLook } from '../../../adoptable/run/look-for-adoption.ts';
import { allowedIn } from '../../../app/consents/consents.ts';

function refuse(message: string, hint: string, details: readonly string[] = []): never {
  throw new AppError('refused', message, { changed: 'nothing', hint, details });
}

/** Plans the rollback to the layout from before the adoption. Changes nothing. */
export async function planAdoptionUndo(loaded: LoadedCluster, context: SettleContext): Promise<RunnablePlan> {
  const { cluster, desired } = loaded;
  const look = await lookAtAll(cluster, [...undoProbes, ...ownKubeletProbes], context);
  const state = adoptionStateOf(look.facts);
  if (state === 'finishing' || state === 'finished')
    refuse('adopt --finish has made the adoption final', 'keep the cluster with kubewright, or build a new one');
  const moved = knownHosts(look.snapshot).flatMap(([name, host]) => (hasMovedEtcd(host) ? [name] : []));
  if (moved.length > 0)
    refuse(
      `${moved.join(', ')} changed the etcd membership, which cannot be undone`,
      state === 'converted' ? 'run kubewright adopt --finish' : 'continue with kubewright adopt',
    );
  refuseOtherNodes(loaded, look);
  // Before these states and after them, a node may have no record.
  const lost = knownHosts(look.snapshot).filter(
    ([, host]) => recordOn(host) === undefined && (state === 'begun' || state === 'converted'),
  );
  if (lost.length > 0)
    refuse(
      `${lost.map(([name]) => name).join(', ')} cannot roll back without ${ADOPTION_RECORD}`,
      'put the folder back, or complete the adoption',
    );
  for (const { name } of cluster.nodes.filter((node) => !(node.name in look.snapshot.hosts)))
    context.onProgress(`${name} is on hold and stays as it is`);
  const { plan, refused } = planUndo({ cluster: seenPartOf(cluster, look.snapshot), desired, snapshot: look.snapshot });
  if (refused.length > 0)
    refuse(
      'not every step of the rollback can run',
      `remove what prevents the step ${refused[0]?.id}: ${refused[0]?.why}. Then run the command again`,
      refused.map(({ id, why }) => `${id}: ${why}`),
    );
  // A kubelet starts with its old files, so those that the node has now say nothing about that start.
  return { ...runnable(loaded, look, plan), allowed: allowedIn(context.purpose), intends: ['failing-starts'] };
}

/** Plans the step that makes the adoption final. Changes nothing. */
export async function planAdoptionFinish(loaded: LoadedCluster, context: SettleContext): Promise<RunnablePlan> {
  const look = await lookAtAll(loaded.cluster, [recordProbe, ...ownKubeletProbes], context);
  const state = adoptionStateOf(look.facts);
  if (state === 'none' || state === 'begun') refuse('the cluster is not converted', 'run kubewright adopt first');
  if (state === 'undoing') refuse('an undo of the adoption is not finished', 'run kubewright adopt --undo');
  refuseOtherNodes(loaded, look);
  for (const line of leftOutWords(loaded.cluster, look.snapshot)) context.onProgress(line);
  return runnable(loaded, look, planFinish(look.snapshot, loaded.cluster.wide, loaded.desired));
}

/**
 * The file may have changed since the adoption. Its roles and addresses decide what is restored, and a node that it
 * lacks would be left behind.
 */
function refuseOtherNodes({ cluster, path }: LoadedCluster, { facts, snapshot }: WholeLook): void {
  const hosts = new Map(knownHosts(snapshot));
  const nodes = cluster.nodes.flatMap(({ name, role, address }) => {
    const host = hosts.get(toHostId(name));
    return host === undefined ? [] : [{ name, role, address: address.openFor(name), host }];
  });
  const notes = new Notes();
  checkNodes({ facts, nodes }, notes, cluster);
  const details = notes
    .findings()
    .flatMap(({ node, evidence }) => evidence.map((line) => (node === undefined ? line : `${node}: ${line}`)));
  if (details.length > 0)
    refuse(
      `the nodes of ${path} are not those of the cluster`,
      'list every node with its name, role and address',
      details,
    );
}

function runnable({ cluster }: LoadedCluster, { snapshot }: WholeLook, plan: DeployPlan): RunnablePlan {
  checkWellFormed(plan);
  return {
    ...runnableFor(cluster, snapshot),
    plan,
    json: toJson(cluster.wide.name, plan),
    refused: [],
    snapshot,
    artifacts: new Map(),
  };
}
