import { AppError } from '../../../errors/app-error.ts';
import { advising } from '../../../errors/advice.ts';
import { quote } from '../../../shell/quote.ts';
import { controlPlaneIds } from '../../../facts/decisions/control-plane-authorities.ts';
import { planDefragmentation } from '../plan/plan-defragmentation.ts';
import { count } from '../../../util/count.ts';
import type { LoadedCluster } from '../../../app/files/cluster-file.ts';
import { observeStarted } from '../../../app/look/observe-started.ts';
import type { SettleContext } from '../../../app/look/observe-settled.ts';
import { runnableFor, type RunnablePlan } from '../../../app/plans/runnable-plan.ts';
import { checkWellFormed, toJson } from '../../../app/plans/plan-json.ts';
import { refuseDisputed } from '../../../app/refusals/refuse-disputed.ts';

/**
 * Looks at the control planes and plans the defragmentation of etcd. Changes nothing.
 * Throws `refused` if no member may stop answering now.
 */
export async function planEtcdDefragmentation(
  { cluster, desired, path }: LoadedCluster,
  context: SettleContext,
): Promise<RunnablePlan> {
  const controlPlanes = controlPlaneIds(cluster.nodes);
  const fleet = new Map([...context.fleet].filter(([hostId]) => controlPlanes.includes(hostId)));
  context.onProgress(`inspecting ${count(fleet.size, 'control plane')}`);
  const snapshot = await observeStarted([], { ...context, fleet, controlPlanes });
  refuseDisputed(cluster.nodes, snapshot);
  const { cluster: seen } = snapshot;
  if (seen.state !== 'known' || seen.value.etcdMembers.state !== 'known') {
    const why =
      seen.state !== 'known' ? seen.why : seen.value.etcdMembers.state !== 'known' ? seen.value.etcdMembers.why : '';
    throw new AppError('cluster-unreachable', `the etcd members could not be checked: ${why}`, { retry: 'safe' });
  }
  const answer = planDefragmentation({ cluster, desired, snapshot });
  if ('obstacle' in answer) {
    const { why, hint: text, command } = answer.obstacle;
    throw new AppError('refused', why, { changed: 'nothing', ...advising({ text, command }, ` -f ${quote(path)}`) });
  }
  const { plan, others } = answer;
  if (others.length > 0)
    context.onProgress(`skipping the etcd members ${others.join(', ')}, which are not in the cluster file`);
  checkWellFormed(plan);
  return {
    ...runnableFor(cluster, snapshot),
    fleet,
    plan,
    json: toJson(cluster.wide.name, plan),
    refused: [],
    snapshot,
    artifacts: new Map(),
  };
}
