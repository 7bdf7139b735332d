import { AppError } from '../../../errors/app-error.ts';
import { controlPlaneIds } from '../../../facts/decisions/control-plane-authorities.ts';
import { planKeyRotation, rotationProbes } from '../../../planners/encryption/plan-key-rotation.ts';
import { count } from '../../../util/count.ts';
import type { LoadedCluster } from '../../../app/files/cluster-file.ts';
import { observeStarted } from '../../../app/look/observe-started.ts';
import type { SettleContext } from '../../../app/look/observe-settled.ts';
import { unseenLines } from '../../../app/look/unseen-fact.ts';
import { runnableFor, type RunnablePlan } from '../../../app/plans/runnable-plan.ts';
import { checkWellFormed, toJson } from '../../../app/plans/plan-json.ts';
import { refuseDisputed } from '../../../app/refusals/refuse-disputed.ts';
import { judgeEffects } from '../../../app/refusals/judge-effects.ts';

/**
 * Looks at the control planes and plans the replacement of the key that encrypts Secrets. Changes nothing. Throws
 * `host-unreachable` if a control plane is unreachable, because it could not read Secrets afterwards.
 * Throws `refused` if there is no key to replace or the cluster is not complete.
 */
export async function planEncryptionKeyRotation(
  { cluster, desired }: LoadedCluster,
  context: SettleContext,
): Promise<RunnablePlan> {
  const controlPlanes = controlPlaneIds(cluster.nodes);
  const fleet = new Map([...context.fleet].filter(([hostId]) => controlPlanes.includes(hostId)));
  context.onProgress(`inspecting ${count(fleet.size, 'control plane')}`);
  const snapshot = await observeStarted(rotationProbes, { ...context, fleet, controlPlanes });
  refuseUnseen(snapshot.hosts);
  refuseDisputed(cluster.nodes, snapshot);
  if (snapshot.cluster.state !== 'known')
    throw new AppError(
      'cluster-unreachable',
      `no API server answers, so kubewright cannot encrypt Secrets again: ${snapshot.cluster.why}`,
      { retry: 'safe' },
    );
  const answer = planKeyRotation({ cluster, desired, snapshot });
  if ('obstacle' in answer)
    throw new AppError('refused', answer.obstacle.why, { changed: 'nothing', hint: answer.obstacle.hint });
  const { plan, rotation } = answer;
  context.onProgress(
    rotation.isBegun
      ? `an earlier run started to replace ${rotation.old} with ${rotation.next}. This run finishes it`
      : `${rotation.next} replaces ${rotation.old}`,
  );
  checkWellFormed(plan);
  const judged = await judgeEffects(plan, { cluster, snapshot }, context);
  return {
    ...runnableFor(cluster, snapshot),
    isJudged: true,
    fleet,
    plan: judged.plan,
    json: toJson(cluster.wide.name, judged.plan),
    refused: [],
    snapshot,
    artifacts: new Map(),
  };
}

function refuseUnseen(hosts: RunnablePlan['snapshot']['hosts']): void {
  const unseen = Object.entries(hosts).flatMap(([name, fact]) => (fact.state === 'known' ? [] : [{ name, fact }]));
  if (unseen.length === 0) return;
  throw new AppError(
    'host-unreachable',
    `${unseen.map(({ name }) => name).join(', ')} could not be checked, and every control plane needs the new key`,
    {
      changed: 'nothing',
      details: unseenLines(unseen.map(({ fact }) => fact)),
      hint: 'make these control planes reachable, or remove them from the cluster. Then run the command again',
    },
  );
}
