import { READY_STEP, JOINED_READY_STEP, REVOKE_STEP } from './phases/settle.ts';
import { CA_STEP, TOKEN_STEP } from '../nodes/init.ts';
import { ADDRESSES_STEP } from '../nodes/kubelet-certificates.ts';
import type { DeployAnswer } from './plan-deploy.ts';

/** Steps for the whole cluster that every join of a worker needs. */
const OF_JOINS: ReadonlySet<string> = new Set([CA_STEP, TOKEN_STEP, ADDRESSES_STEP, READY_STEP, JOINED_READY_STEP, REVOKE_STEP]);

/**
 * Whether a plan changes the cluster only by the joins of these workers. All other changes through the API may concern every machine. Such a step can also be refused, if its
 * machine was not looked at.
 */
export function isOnlyJoins({ plan, refused }: Pick<DeployAnswer, 'plan' | 'refused'>, workers: ReadonlySet<string>): boolean {
  const planned = plan.steps.flatMap(({ id, on }) => ('hostId' in on ? [] : [id]));
  const ids = [...planned, ...refused.flatMap(({ id, hostId }) => (hostId === undefined ? [id] : []))];
  // The other workers would change their firewalls too.
  if (plan.steps.some(({ id }) => id.endsWith('/firewall-close'))) return false;
  return ids.every((id) => OF_JOINS.has(id) || workers.has(id.split('/')[0] ?? ''));
}
