import { withoutHolds } from '../../model/cluster.ts';
import { planDeploy, type DeployAnswer, type DeployInput } from './plan-deploy.ts';
import { FAILED_CHANGE, UNAVAILABLE } from '../../facts/decisions/rollout-stops.ts';
import { NO_DAMAGE_LEFT } from '../repair/left-damage.ts';

interface NodeWork {
  readonly node: string;
  /** The titles of its steps. */
  readonly waiting: readonly string[];
  /** Why the list may be incomplete. */
  readonly unknown?: string;
}

export interface WaitingWork {
  /** Has every node on hold. */
  readonly held: readonly NodeWork[];
  readonly others: readonly { readonly node: string; readonly why: string; readonly waiting: readonly string[] }[];
}

/**
 * What a run that succeeds leaves undone. For a node that the account keeps waiting, these are the steps that it has
 * only in a plan without holds, limits and `--until`.
 */
export function waitingWork(input: DeployInput, { plan, account, commands }: DeployAnswer): WaitingWork {
  const [held, deferred] = [account.named('held'), account.named('deferred')];
  if (held.length + deferred.length === 0) return { held: [], others: commands };
  const released = planDeploy({
    ...input,
    cluster: withoutHolds(input.cluster),
    allowed: [{ code: UNAVAILABLE }, ...account.entries().map(({ name }) => ({ code: FAILED_CHANGE, node: name }))],
    left: NO_DAMAGE_LEFT,
    until: undefined,
    reinstalled: undefined,
  });
  const planned = new Set(plan.steps.map(({ id }) => id));
  const later = released.plan.steps.filter(({ id }) => !planned.has(id));
  const workOf = (node: string): NodeWork => {
    const isOwn = ({ id }: { readonly id: string }): boolean => id.startsWith(`${node}/`);
    const unknown = released.refused.find(isOwn)?.why;
    const waiting = [...new Set(later.filter(isOwn).map(({ title }) => title))];
    return { node, waiting, ...(unknown !== undefined && { unknown }) };
  };
  // A rollback with `--until` also ends before the control planes.
  const ofUntil = (deferred.length === 0 ? [] : account.named('deferred', 'free'))
    .map(workOf)
    .flatMap(({ node, waiting }) => (waiting.length === 0 ? [] : { node, why: 'a run without --until', waiting }));
  return { held: held.map(workOf), others: [...ofUntil, ...commands] };
}
