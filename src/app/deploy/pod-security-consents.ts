import { ENFORCE_LABEL } from '../../facts/workloads/pod-security.ts';
import { known } from '../../plan/fact.ts';
import { podSecurityOf } from '../../model/pod-security.ts';
import { DraftBoard } from '../../planners/board/draft-board.ts';
import { defaultsOfCluster, wantedDefaults } from '../../planners/changes/cluster-record.ts';
import { CLUSTER_NAMESPACES } from '../../planners/files/api-server.ts';
import type { ChangedKey } from '../../planners/changes/changed-key.ts';
import { allowFlags } from '../consents/consent-words.ts';
import { allowedIn, type Consent } from '../consents/consents.ts';
import { requireFlags } from '../consents/missing-consents.ts';
import { clusterHost } from '../fleet/api-servers.ts';
import { tryPodSecurity } from '../look/try-pod-security.ts';
import { unseenFact } from '../look/unseen-fact.ts';
import type { Look } from './look-for-plan.ts';
import type { PlanContext } from './plan-context.ts';

/**
 * Reports the workloads whose next pod a new Pod Security level would reject. Returns the consents that the plan
 * needs, and rejects a run without them.
 */
export async function checkPodSecurity(
  keys: readonly ChangedKey[],
  { input: { cluster, snapshot }, fleet }: Look,
  { purpose, mode, signal, onProgress }: PlanContext,
): Promise<readonly Consent[]> {
  const board = new DraftBoard(snapshot);
  const level = podSecurityOf(cluster.wide, wantedDefaults(board, cluster.wide));
  const host = clusterHost(fleet, snapshot);
  const comesAsDefault = podSecurityOf(cluster.wide, defaultsOfCluster(board)) === undefined;
  const isNew = comesAsDefault || keys.some(({ key }) => key === 'spec.podSecurity');
  if (level === undefined || !isNew || host === undefined || mode.kind === 'restore') return [];

  const answer = await tryPodSecurity(host, { level, exempt: CLUSTER_NAMESPACES }, signal).then(
    known,
    (error: unknown) => unseenFact(error, signal),
  );
  if (answer.state !== 'known') {
    onProgress(`not checked: which pods the level ${level} rejects (${answer.why})`);
    return [];
  }
  for (const { namespace, unchecked } of answer.value)
    if (unchecked !== undefined)
      onProgress(`not checked: which pods in ${namespace} the level ${level} rejects (${unchecked})`);

  const harmed = answer.value.filter(({ rejected }) => rejected.length > 0);
  const consentOf = (namespace: string): Consent => ({ code: 'pod-security', node: namespace });
  for (const { namespace, rejected } of harmed) {
    const what = `spec.podSecurity: ${level} rejects the next pods of workloads in the namespace ${namespace}`;
    const flag = allowFlags(consentOf(namespace));
    const isAllowed = allowedIn(purpose).some(({ code, node }) => code === 'pod-security' && node === namespace);
    const details = rejected.map((line) => `${namespace}: ${line}`);
    const hint = `change them, or run kubectl label namespace ${namespace} ${ENFORCE_LABEL}=privileged. To continue anyway, add ${flag}`;
    if (purpose.kind === 'run' && !isAllowed)
      requireFlags(purpose, { what, details, consents: [consentOf(namespace)], hint, hasSaferWay: true });
    else for (const line of [isAllowed ? what : `${what}; apply needs ${flag}`, ...details]) onProgress(line);
  }
  return harmed.map(({ namespace }) => consentOf(namespace));
}
