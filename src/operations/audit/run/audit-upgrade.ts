import { askNode } from '../../../app/fleet/ask-node.ts';
import type { ReportJson } from '../../../contract/report.ts';
import { AppError } from '../../../errors/app-error.ts';
import { OWN_CONFIG_MAP } from '../../../facts/adoption/adoption-state.ts';
import type { Question } from '../../../facts/question.ts';
import { parseApiUse } from '../../../facts/upgrade/parse-upgrade.ts';
import type { ApiUse } from '../../../facts/upgrade/upgrade-facts.ts';
import { apiUseScript } from '../../../facts/upgrade/upgrade-script.ts';
import { judgeMaintenance } from '../../../facts/workloads/judge-maintenance.ts';
import { WORKLOAD_LISTS, workloadsOf } from '../../../facts/workloads/parse-workloads.ts';
import { readLists } from '../../../app/look/read-lists.ts';
import { compareVersions, minorsBetween, minorsOnTheWay, nextMinor } from '../../../model/kubernetes-version.ts';
import { DEFAULT_DRAIN } from '../../../model/rollout.ts';
import { auditView } from '../rules/audit-view.ts';
import { unseenOf } from '../rules/evidence/unseen.ts';
import { upgradeFindings } from '../rules/upgrade/upgrade-rules.ts';
import type { UpgradeView } from '../rules/upgrade/upgrade-view.ts';
import { apiServersOf, type RunningServer } from './api-servers-of.ts';
import { type AuditRequest, lookWithoutSearch, reportOf } from './audit-cluster.ts';
import { lookAtAdoption } from './look-at-adoption.ts';
import { factOf } from './look-at-machine.ts';
import { known, unknown as unknownFact } from '../../../plan/fact.ts';
import { readCluster } from '../../../app/look/observe-fleet.ts';
import { networkAgentsOf } from '../../../facts/network-agents.ts';
import { toHostId } from '../../../plan/plan.ts';
import { plainVersion } from '../rules/evidence/versions.ts';
import { gatesOfCluster } from '../rules/upgrade/feature-gates.ts';
import { openCachedPrograms } from '../../../app/releases/cached-programs.ts';
import { rejectedGates } from '../../../app/releases/rejected-gates.ts';
import { isUnanswered } from '../../../app/releases/release-programs.ts';
import { takesSystemPods } from '../../../model/system-pods.ts';
import { keptPods } from '../../../planners/drains/drain-drafts.ts';

const apiUseQuestion = (
  minors: readonly string[],
  server: Pick<RunningServer, 'server' | 'pid'>,
): Question<ApiUse> => ({
  id: 'api-use',
  script: apiUseScript(minors, server),
  parse: parseApiUse,
  timeoutMs: 120_000,
});

/**
 * Reports what stands in the way of an upgrade of any kubeadm cluster. Changes nothing and downloads nothing.
 * `version` is `1.37` or `1.37.2`. Throws `usage` if the cluster is newer.
 */
export async function auditUpgrade(version: string, request: AuditRequest): Promise<ReportJson> {
  const { signal, onProgress } = request;
  const look = await lookWithoutSearch(request);
  const { snapshot, fleet } = look;
  const audit = auditView(snapshot, new Date());
  const servers = apiServersOf(look);
  const asked = servers.find(({ hasAnswered }) => hasAnswered);
  const from = plainVersion(audit.cluster?.version ?? '');
  if (asked === undefined || from === undefined)
    throw new AppError('cluster-unreachable', 'no control plane answers for the cluster, so no upgrade can be judged', {
      details: unseenOf(snapshot).map(({ why }) => why),
      hint: 'run the audit without --upgrade to see why',
      retry: 'safe',
    });
  const to = targetOf(from, version);
  onProgress?.(`checking what stands in the way of an upgrade from ${from} to ${version}`);
  const isKept = audit.cluster?.configMaps[OWN_CONFIG_MAP] !== undefined;
  const [facts, drains, apiUse, gates, adoption] = await Promise.all([
    readCluster(toHostId(asked.name), asked.host, signal),
    lookAtDrains(asked, signal),
    lookAtApiUse(servers, { from, to }, signal),
    lookAtGates(audit, { from, to }, signal),
    isKept ? known('kept' as const) : lookAtAdoption(asked.host, fleet, signal),
  ]);
  const agents = facts.state === 'known' ? known(networkAgentsOf(facts.value)) : facts;
  const { findings, unknown } = upgradeFindings({
    audit,
    from,
    to,
    drains,
    apiUse,
    agents,
    rejectedGates: gates,
    adoption,
  });
  const report = reportOf({ findings, unknown: [...unseenOf(snapshot), ...unknown] }, snapshot);
  return { ...report, upgrade: { from, to: version } };
}

/** A minor version stands for any of its releases that is not older than the cluster. */
function targetOf(from: string, version: string): string {
  if (from.startsWith(`${version}.`)) return from;
  const to = version.split('.').length === 2 ? `${version}.0` : version;
  if (compareVersions(from, to) > 0)
    throw new AppError('usage', `the cluster has Kubernetes ${from}, which is newer than ${version}`, {
      hint: `name a later version, as in --upgrade ${nextMinor(from)}`,
    });
  return to;
}

function lookAtDrains({ host }: RunningServer, signal: AbortSignal): Promise<UpgradeView['drains']> {
  return factOf(host, signal, async () => {
    const facts = workloadsOf(await readLists(host, WORKLOAD_LISTS, signal));
    const takers = facts.nodes
      .filter((node) => !node.isCordoned && takesSystemPods(node.taints))
      .map(({ name }) => name);
    const nodes = facts.nodes.map(({ name }) => ({
      node: name,
      drain: { how: 'evicts', together: name, canWait: true, ...keptPods(takers, [name]) } as const,
    }));
    return judgeMaintenance({ nodes, arrivals: [], policy: DEFAULT_DRAIN }, facts);
  });
}

/** Asks the programs of the new version, if the cache has them. A patch release removes no gate. */
async function lookAtGates(
  audit: UpgradeView['audit'],
  { from, to }: Pick<UpgradeView, 'from' | 'to'>,
  signal: AbortSignal,
): Promise<UpgradeView['rejectedGates']> {
  const gates = minorsBetween(from, to) === 0 ? [] : gatesOfCluster(audit);
  if (gates.length === 0) return known([]);
  try {
    await using programs = await openCachedPrograms(to, signal);
    return known(await rejectedGates(programs, gates));
  } catch (error) {
    if (isUnanswered(error)) return unknownFact(error.message);
    throw error;
  }
}

/** Each API server knows only its own clients. */
async function lookAtApiUse(
  servers: readonly RunningServer[],
  { from, to }: Pick<UpgradeView, 'from' | 'to'>,
  signal: AbortSignal,
): Promise<UpgradeView['apiUse']> {
  if (minorsBetween(from, to) === 0) return {};
  const minors = minorsOnTheWay(from, `${nextMinor(to)}.0`);
  const answers = servers.map(async ({ name, host, ...server }) => {
    const question = apiUseQuestion(minors, server);
    const use = await factOf(host, signal, () => askNode(host, question, signal));
    return [name, use] as const;
  });
  return Object.fromEntries(await Promise.all(answers));
}
