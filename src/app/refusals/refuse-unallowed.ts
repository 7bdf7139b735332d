import type { Snapshot } from '../../facts/snapshot.ts';
import type { DeployAnswer } from '../../planners/deploy/plan-deploy.ts';
import { checkMemberConsents } from '../consents/member-consents.ts';
import { checkRemovalConsents } from '../consents/removal-consents.ts';
import type { SettleContext } from '../look/observe-settled.ts';
import { refuseBlockedDrains } from './refuse-blocked-drains.ts';
import { refuseRejectedPods } from './refuse-rejected-pods.ts';

/** Rejects what the user has not allowed, and what pods prevent. */
export async function refuseUnallowed(answer: DeployAnswer, { cluster, hosts }: Snapshot, context: SettleContext): Promise<void> {
  const { signal, purpose, fleet, onProgress } = context;
  checkRemovalConsents(answer.removals, context);
  checkMemberConsents(answer.unstarted, context);
  for (const line of answer.risks) onProgress(line);
  if (cluster.state !== 'known') return;
  const asked = fleet.get(cluster.value.via);
  if (asked === undefined) return;
  const seen = hosts[cluster.value.via];
  const [waiting] = await Promise.all([
    refuseBlockedDrains(answer, asked, signal, { nodes: cluster.value.nodes, lock: seen?.state === 'known' ? seen.value.lock : undefined }),
    purpose.kind === 'run' ? refuseRejectedPods(answer.plan, asked, signal) : undefined,
  ]);
  for (const line of waiting) onProgress(line);
}
