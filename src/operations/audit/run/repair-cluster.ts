import { allowedIn, type Purpose } from '../../../app/consents/consents.ts';
import type { Fleet } from '../../../app/fleet/fleet.ts';
import { sayWhatIsLeft } from '../../../app/journal/run-journal.ts';
import { observeStarted } from '../../../app/look/observe-started.ts';
import { checkWellFormed, toJson } from '../../../app/plans/plan-json.ts';
import type { RunnablePlan } from '../../../app/plans/runnable-plan.ts';
import type { ReportJson } from '../../../contract/report.ts';
import { AppError } from '../../../errors/app-error.ts';
import { KUBEADM } from '../../../facts/shared-names.ts';
import type { RuleResult } from '../../../rules/finding.ts';
import { planRepair, repairProbes, whyNoApi } from '../plan/plan-repair.ts';
import { hostIdOfMachine, type ByHand } from '../plan/repair-planning.ts';
import { revertedRepairs } from '../plan/reverted-repairs.ts';
import { auditFindings } from '../rules/audit-rules.ts';
import { auditView, type AuditView } from '../rules/audit-view.ts';
import { sharedValueAt } from '../rules/evidence/shared-documents.ts';
import { lookAtCluster, onlyOf, reportOf, type AuditRequest } from './audit-cluster.ts';

export interface RepairRequest extends AuditRequest {
  /** Codes of the findings to repair. Default: all errors and warnings. */
  readonly only: readonly string[];
  readonly purpose: Purpose;
}

/** A plan that repairs findings of an audit. */
export interface PlannedRepair extends RunnablePlan {
  /** Findings that the plan was made from. */
  readonly report: ReportJson;
  /** Findings that the plan does not repair, with manual steps. */
  readonly byHand: readonly ByHand[];
  readonly fleet: Fleet;
  /** Addresses of each machine. Machines whose steps differ only in these values are shown together. */
  readonly ownValues: Readonly<Record<string, readonly string[]>>;
}

/**
 * Audits a cluster, looks again at what the repairs would change, and plans them. Changes nothing.
 * Throws `cluster-unreachable` if no API server answers, because no repair is safe without one.
 */
export async function planClusterRepair(request: RepairRequest): Promise<PlannedRepair> {
  const { signal, only, purpose, onProgress = () => undefined } = request;
  const now = new Date();
  const { snapshot: audited, fleet } = await lookAtCluster(request);
  const view = auditView(audited, now);
  const chosen = toRepair(auditFindings(audited, now), only);
  const { findings } = chosen;
  const cluster = nameOf(view);
  const journalName = cluster;
  sayWhatIsLeft(journalName, { purpose, onProgress });
  const controlPlanes = view.controlPlanes.filter(({ facts }) => facts !== undefined).map(hostIdOfMachine);
  const snapshot = await observeStarted(repairProbes({ findings, view }), {
    fleet,
    controlPlanes,
    signal,
    onProgress,
    purpose,
  });
  const { plan, refused, byHand } = planRepair({ findings, view, snapshot });
  if (whyNoApi({ view, snapshot }) !== undefined && refused.length > 0)
    throw new AppError('cluster-unreachable', 'no API server answers, and every repair needs one', {
      changed: 'nothing',
      details: refused.map(({ id, why }) => `${id}: ${why}`),
      retry: 'safe',
    });
  checkWellFormed(plan);
  return {
    report: reportOf(chosen, audited),
    journalName,
    allowed: allowedIn(purpose),
    plan,
    json: toJson(cluster, plan),
    refused,
    snapshot,
    controlPlanes,
    fleet,
    byHand: [...byHand, ...revertedRepairs({ view, findings })],
    ownValues: Object.fromEntries(view.machines.map(({ name, addresses }) => [name, addresses])),
    artifacts: new Map(),
    expected: undefined,
  };
}

/** Notices are repaired only if the user asks for their codes. */
function toRepair({ findings, unknown }: RuleResult, only: readonly string[]): RuleResult {
  return only.length > 0
    ? onlyOf({ findings, unknown }, only)
    : { findings: findings.filter(({ severity }) => severity !== 'notice'), unknown };
}

const DEFAULT_NAME = 'kubernetes';

/** The cluster name in kubeadm's configuration. Checked, because it becomes the name of a directory. */
function nameOf(view: AuditView): string {
  const name = sharedValueAt(view, KUBEADM, 'clusterName')?.value ?? '';
  return /^[A-Za-z0-9][A-Za-z0-9.-]{0,62}$/.test(name) ? name : DEFAULT_NAME;
}
