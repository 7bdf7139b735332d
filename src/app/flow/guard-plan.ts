import { kindOf } from '../../actions/kinds.ts';
import type { OnProgress } from '../../util/progress.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { toJson } from '../plans/plan-json.ts';
import type { RunnablePlan } from '../plans/runnable-plan.ts';
import { judgeEffects } from '../refusals/judge-effects.ts';
import { refuseFailingStarts } from '../refusals/refuse-failing-starts.ts';
import { refuseRejectedWrites } from '../refusals/refuse-rejected-writes.ts';
import { clusterHost } from '../fleet/api-servers.ts';

interface Asking {
  readonly fleet: Fleet;
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
}

/**
 * Runs all guards, for every command that changes a cluster. Throws `refused` if the plan would do harm that it does not
 * intend and the user has not allowed, if the cluster would reject its writes, or if a node would not survive a restart.
 */
export async function guardPlan<P extends RunnablePlan>(given: P, asking: Asking): Promise<P> {
  const { snapshot, intends = [], allowed = [] } = given;
  if (snapshot.cluster.state !== 'known') return given;
  const { nodes, workloads } = snapshot.cluster.value;
  const planned = given.isJudged ? given : await judged(given, asking);
  const { plan } = planned;
  const admitsPods = plan.steps.some(({ actions }) => actions.some(({ action }) => kindOf(action).admitsPods()));
  const host = admitsPods || intends.includes('rejected-writes') ? undefined : clusterHost(asking.fleet, snapshot);
  const ends = await Promise.allSettled([
    host && refuseRejectedWrites({ ...asking, plan, nodes, workloads, allowed, host }),
    intends.includes('failing-starts') ? undefined : refuseFailingStarts(planned, asking),
  ]);
  for (const end of ends) if (end.status === 'rejected') throw end.reason;
  return planned;
}

async function judged<P extends RunnablePlan>(planned: P, asking: Asking): Promise<P> {
  const { json, snapshot, desiredCluster: cluster, intends, given, allowed = [] } = planned;
  const purpose = { kind: 'run', consents: { allowed } } as const;
  const { plan, workloads } = await judgeEffects(
    planned.plan,
    { cluster, snapshot, intends, given },
    { ...asking, purpose },
  );
  return workloads === undefined
    ? planned
    : { ...planned, plan, json: { ...json, ...toJson(json.cluster, plan), workloads } };
}
