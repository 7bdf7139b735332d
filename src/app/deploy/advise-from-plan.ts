import type { Action, ActionKind } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import type { PlanJson } from '../../contract/plan.ts';
import { withNext, type FindingJson, type ReportJson } from '../../contract/report.ts';
import { scaled } from '../../hosts/timeout-factor.ts';
import type { DeployStep } from '../../planners/board/step-types.ts';
import { PREVIEW } from '../consents/consents.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { driftLines } from './drift-lines.ts';
import { cachedSources } from './locked-sources.ts';
import { planWithSources } from './plan-cluster.ts';
import type { PlanContext, PlannedCluster } from './plan-context.ts';
import { firstMode } from './plan-mode.ts';

const PLAN_MS = 60_000;

interface Request extends Pick<PlanContext, 'fleet' | 'signal' | 'diagnosis'> {
  /** The nodes of the first error, if it has no known cause. Empty for the whole cluster. */
  readonly unexplained?: readonly string[] | undefined;
}

/** Undefined if the plan would need a download or a build. */
async function planFromCache(loaded: LoadedCluster, context: PlanContext): Promise<PlannedCluster | undefined> {
  const sources = await cachedSources(loaded, context);
  return sources && planWithSources(loaded, sources, context);
}

/**
 * Checks each advice to run `apply` against its plan, and adds the drift that may explain the first error.
 * If `verify` lacks something for a plan, the report stays.
 */
export async function adviseFromPlan(
  report: ReportJson,
  loaded: LoadedCluster,
  request: Request,
  planWith = planFromCache,
): Promise<ReportJson> {
  const signal = AbortSignal.any([request.signal, AbortSignal.timeout(scaled(PLAN_MS))]);
  const context = { ...request, signal, purpose: PREVIEW, mode: firstMode(loaded), onProgress: () => undefined };
  try {
    const planned = await planWith(loaded, context);
    if (planned === undefined) return report;
    const { unexplained } = request;
    return withAdviceOf(planned, unexplained === undefined ? report : withDrift(report, planned.json, unexplained));
  } catch (error) {
    if (request.signal.aborted) throw error;
    // In an outage, the findings matter more. `apply` reports this error itself.
    return report;
  }
}

/** The difference may be a pending change of the cluster file, so only a person can decide to apply it. */
export function withDrift(report: ReportJson, plan: PlanJson, nodes: readonly string[]): ReportJson {
  const first = report.findings.find(({ severity }) => severity === 'error');
  const lines = plan.isRepair === true ? [] : driftLines(plan, nodes);
  if (first === undefined || lines.length === 0) return report;
  const fix = `read kubewright plan --details. To undo that difference, run kubewright apply. If the error stays, ${first.fix}`;
  const explained = { ...first, evidence: [...lines, ...first.evidence], ...(first.command === undefined && { fix }) };
  return { ...report, findings: report.findings.map((each) => (each === first ? explained : each)) };
}

export function withAdviceOf(planned: Pick<PlannedCluster, 'plan' | 'json'>, report: ReportJson): ReportJson {
  return withNext({ ...report, findings: report.findings.map((finding) => advised(finding, planned)) });
}

const OF_FILES = ['file', 'mode', 'packages', 'unit'] as const;

/** The kinds of actions with which the ordinary plan ends a finding. For other findings, any change may help. */
export const ENDED_BY: Readonly<Record<string, readonly ActionKind[]>> = {
  'addon-missing': ['kubeadm-addon', 'addon-objects'],
  'control-plane-files': [...OF_FILES, 'component-settings', 'kubeadm-upgraded'],
  'control-plane-tainted': ['control-plane-schedulable'],
  drift: [
    'objects',
    'addon-objects',
    'helm-release',
    'kubelet-settings',
    'component-settings',
    'shared-entry',
    'node-settings',
    'file',
  ],
  'endpoint-certified': ['serving-names'],
  'endpoint-name': ['file'],
  'kube-proxy-mode': ['kube-proxy-due', 'kube-proxy-switched'],
  'manifest-identity': ['kubeadm-manifest', 'component-settings', 'kubeadm-upgraded'],
  'node-settings': [...OF_FILES, 'module', 'sysctl'],
  'proxy-upstreams': OF_FILES,
  'service-stopped': [...OF_FILES, 'images', 'program', 'node-started'],
  'super-admin-left': ['absent'],
  'sysctl-overridden': ['sysctl'],
  'virtual-address': OF_FILES,
};

function isFor({ code, node }: FindingJson, { on, actions }: DeployStep): boolean {
  // A join writes all files of its node.
  const helps = (action: Action): boolean =>
    (action.kind === 'kubeadm-join' && node !== undefined) ||
    (ENDED_BY[code]?.includes(action.kind) ?? !kindOf(action).onlyWaits());
  const isThere = node === undefined || !('hostId' in on) || on.hostId === node;
  return isThere && actions.some(({ action }) => helps(action));
}

function advised(finding: FindingJson, { plan, json }: Pick<PlannedCluster, 'plan' | 'json'>): FindingJson {
  const { command, ...rest } = finding;
  if (command?.startsWith('kubewright apply') !== true) return finding;
  const fault = json.faults?.find(({ code, node }) => code === finding.code && node === finding.node);
  if (fault?.command !== undefined && fault.command !== 'kubewright apply') return { ...rest, ...fault };
  // The rest is planned only after the repair.
  if (json.isRepair === true) return fault === undefined ? finding : ofRepair({ ...rest, ...fault }, json);
  if (!plan.steps.some((step) => isFor(finding, step))) {
    const byHand =
      'kubewright apply has no step for this. Run kubewright verify again, and if it stays, correct it by hand';
    return { ...rest, fix: fault === undefined || fault.command !== undefined ? byHand : fault.fix };
  }
  return withFlags(finding, json.allow ?? []);
}

/** A repair may have to wait until the member of a reinstalled control plane has left. */
function ofRepair(finding: FindingJson, { allow = [] }: PlanJson): FindingJson {
  const ofMembers = allow.filter((word) => word.startsWith('reinstalled='));
  return finding.command === undefined ? finding : withFlags(finding, ofMembers);
}

function withFlags(finding: FindingJson, allow: readonly string[]): FindingJson {
  const flags = allow.map((word) => `--allow ${word}`);
  if (flags.length === 0) return finding;
  const fix = `${finding.fix}. Its plan needs ${flags.join(' ')}, so read kubewright plan first`;
  return { ...finding, fix, command: ['kubewright apply', ...flags].join(' ') };
}
