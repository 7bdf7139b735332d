import { inspectionQuestion } from '../../../app/damage/diagnose-damage.ts';
import { askNode } from '../../../app/fleet/ask-node.ts';
import type { AuditReach } from '../../../app/fleet/open-named-hosts.ts';
import { unseenLines, withAdvice } from '../../../app/look/unseen-fact.ts';
import { ruleJson, verdictOf, type ReportJson, type RuleJson } from '../../../contract/report.ts';
import { AppError } from '../../../errors/app-error.ts';
import type { Inspection } from '../../../facts/damage/inspection.ts';
import { ELECTED } from '../../../facts/damage/ties.ts';
import { STATIC_PODS } from '../../../facts/kubernetes-paths.ts';
import { valueOf } from '../../../facts/machine/components.ts';
import { COMPONENTS } from '../../../facts/machine/programs.ts';
import type { Host } from '../../../hosts/host.ts';
import { toHostId } from '../../../plan/plan.ts';
import { STALE_MS } from '../../../rules/damage/suspects.ts';
import type { RuleResult } from '../../../rules/finding.ts';
import type { OnProgress } from '../../../util/progress.ts';
import type { AuditFacts } from '../facts/audit-facts.ts';
import type { AuditSnapshot } from '../facts/audit-snapshot.ts';
import { auditFindings, auditRules } from '../rules/audit-rules.ts';
import { auditView, type AuditView } from '../rules/audit-view.ts';
import { componentOn, seenMachines, type Machine } from '../rules/evidence/machine.ts';
import { upgradeRules } from '../rules/upgrade/upgrade-rules.ts';
import { apiServersOf } from './api-servers-of.ts';
import { EarlySearch } from './early-search.ts';
import { factOf } from './look-at-machine.ts';
import { lookForAudit, type AuditLook, type OnControlPlanes } from './observe-for-audit.ts';

export interface AuditRequest {
  readonly reach: AuditReach;
  readonly signal: AbortSignal;
  /** Receives one line per activity. */
  readonly onProgress?: OnProgress;
}

/**
 * Inspects any cluster that was made with kubeadm, and changes nothing. The report lists what could not be seen.
 * Throws `cluster-unreachable` if no machine answers or none is part of a cluster.
 */
export async function auditCluster({
  only = [],
  ...request
}: AuditRequest & { readonly only?: readonly string[] }): Promise<ReportJson> {
  const startedAt = new Date();
  const snapshot = await withInspections(await lookAtCluster(request), startedAt, request.signal);
  return reportOf(onlyOf(auditFindings(snapshot, new Date()), only), snapshot);
}

/** Findings with these codes, or all findings if no code is given. */
export function onlyOf({ findings, unknown }: RuleResult, only: readonly string[]): RuleResult {
  return { findings: only.length === 0 ? findings : findings.filter(({ code }) => only.includes(code)), unknown };
}

/** Inspects the whole cluster once. Throws `cluster-unreachable` if no machine answers or none is part of a cluster. */
export async function lookAtCluster(request: AuditRequest): Promise<AuditLook> {
  using search = new EarlySearch(request.signal);
  return await withSearch(await lookWithoutSearch(request, (found) => search.begin(found)), search);
}

/** The same without the search for addresses, which reads most objects of the cluster. */
export async function lookWithoutSearch(
  { reach, signal, onProgress = () => undefined }: AuditRequest,
  onControlPlanes?: OnControlPlanes,
): Promise<AuditLook> {
  onProgress('inspecting the machines and the cluster');
  const look = await lookForAudit(reach, signal, onProgress, onControlPlanes);
  const { machines, cluster } = look.snapshot;
  for (const line of [...look.doubts, ...trustWords(reach, cluster)]) onProgress(line);
  if (!machines.some(({ facts }) => facts.state === 'known')) {
    const details = unseenLines(machines.flatMap(({ facts }) => (facts.state === 'known' ? [] : [facts])));
    throw new AppError('cluster-unreachable', 'kubewright could not inspect any machine', {
      retry: 'safe',
      hint: 'check the SSH access to one control plane, then run the command again',
      details,
    });
  }
  onProgress(`inspected ${machines.map(({ name }) => name).join(', ')}`);
  if (cluster.state !== 'known' && !machines.some(({ facts }) => facts.state === 'known' && holdsCluster(facts.value)))
    throw noClusterOn(machines);
  return look;
}

async function withSearch(look: AuditLook, early: EarlySearch): Promise<AuditLook> {
  const { cluster } = look.snapshot;
  if (cluster.state !== 'known') return look;
  const asked = apiServersOf(look).find(({ hasAnswered }) => hasAnswered);
  const addresses = Object.values(cluster.value.nodes).flatMap((node) => (node.isControlPlane ? node.internalIPs : []));
  const search =
    asked === undefined
      ? ({ state: 'unknown', why: `${cluster.value.via} was not inspected as a control plane` } as const)
      : await early.answerTo({ ...asked, addresses });
  return { ...look, snapshot: { ...look.snapshot, search } };
}

/** Without a cluster file, kubewright does not know the control planes. It trusts the machines that the user named. */
function trustWords({ given, controlPlanes }: AuditReach, cluster: AuditSnapshot['cluster']): readonly string[] {
  if (cluster.state !== 'known' || controlPlanes !== undefined) return [];
  const { via } = cluster.value;
  const isNamed = given.some(({ target }) => target.name === via);
  return [
    isNamed
      ? `${via} reports the state of the cluster. kubewright trusts it because you named it`
      : `${via} reports the state of the cluster. kubewright trusts it because its certificate is from the CA of ${given.map(({ target }) => target.name).join(', ')}, which you named`,
  ];
}

const KUBERNETES = new Set<string>(COMPONENTS);

/** A node runs at least a kubelet, or has a static pod or a kubeconfig for one. */
function holdsCluster({ processes, manifests, kubeconfigs }: AuditFacts): boolean {
  return (
    processes.some(({ name }) => KUBERNETES.has(name)) || manifests.length > 0 || Object.keys(kubeconfigs).length > 0
  );
}

function noClusterOn(machines: AuditSnapshot['machines']): AppError {
  const seen = machines.filter(({ facts }) => facts.state === 'known').map(({ name }) => name);
  return new AppError(
    'cluster-unreachable',
    `there is no cluster on ${seen.join(', ')}: no kubelet, static pod or kubeconfig of Kubernetes was found`,
    {
      hint: 'name a control plane of the cluster',
      details: unseenLines(machines.flatMap(({ facts }) => (facts.state === 'known' ? [] : [facts]))),
    },
  );
}

/** Findings in the form that commands print. */
export function reportOf({ findings, unknown }: RuleResult, { machines }: Pick<AuditSnapshot, 'machines'>): ReportJson {
  const factsOf = Object.fromEntries(machines.map(({ name, facts }) => [name, facts]));
  return verdictOf({ findings, unknown: withAdvice(unknown, factsOf) }).report;
}

const ALL_RULES = [...auditRules, ...upgradeRules];

/** Describes a rule. Undefined if no rule has this code. */
export function explainRule(code: string): RuleJson | undefined {
  const rule = ALL_RULES.find((candidate) => candidate.code === code);
  if (rule === undefined) return undefined;
  const { severity, grades, title, why, fix, isRepaired = false } = rule;
  return ruleJson({ code, severity, ...(grades !== undefined && { grades }), title, why, fix, isRepaired });
}

export function ruleCodes(): readonly string[] {
  return ALL_RULES.map(({ code }) => code);
}

/** Some are enough to show a cause. */
const MOST_WORKERS = 20;

/**
 * Asks the machines on which something is down for its last error. A healthy cluster costs no round trip.
 * `startedAt` is a time before the look, so that a slow look makes no lease seem old.
 */
async function withInspections(
  { snapshot, fleet }: AuditLook,
  startedAt: Date,
  signal: AbortSignal,
): Promise<AuditSnapshot> {
  const view = auditView(snapshot, startedAt);
  const via = view.machines.find(({ name }) => fleet.get(toHostId(name))?.target.name === view.cluster?.via);
  const old = via === undefined ? [] : oldLeases(via, view);
  const leasesVia = old.length > 0 ? via?.name : undefined;
  const suspects = seenMachines(view).filter((machine) => isDown(machine, view) || machine.name === leasesVia);
  const asked = [
    ...suspects.filter(({ isControlPlane }) => isControlPlane),
    ...suspects.filter(({ isControlPlane }) => !isControlPlane).slice(0, MOST_WORKERS),
  ];
  const inspections = asked.map(async (machine) => {
    const host = fleet.get(toHostId(machine.name));
    if (host === undefined) return [];
    const leases = machine.name === leasesVia ? old : [];
    return [[machine.name, await factOf(host, signal, () => examine(host, machine, leases, signal))] as const];
  });
  return {
    ...snapshot,
    inspections: Object.fromEntries((await Promise.all(inspections)).flat()),
    ...(leasesVia !== undefined && { leasesVia }),
  };
}

function isDown(machine: Machine, { members = [] }: AuditView): boolean {
  const pods = STATIC_PODS.flatMap((name) => componentOn(machine, name) ?? []);
  return (
    machine.node?.isReady === false ||
    pods.some(({ process }) => process === undefined) ||
    members.some(({ name, isHealthy, isLearner }) => name === machine.name && !isHealthy && !isLearner)
  );
}

/** The workstation's clock only decides whether to ask the machine. */
function oldLeases(machine: Machine, { cluster, now }: AuditView): readonly string[] {
  return ELECTED.filter((name) => {
    const component = componentOn(machine, name);
    const flag = (wanted: string): string | undefined => component && valueOf(component, wanted);
    const staleMs = flag('leader-elect-lease-duration') === undefined ? STALE_MS.usual : STALE_MS.changed;
    return flag('leader-elect') !== 'false' && now.getTime() - Date.parse(cluster?.renewals?.[name] ?? '') > staleMs;
  });
}

async function examine(host: Host, machine: Machine, old: readonly string[], signal: AbortSignal): Promise<Inspection> {
  const wish = { isControlPlane: machine.isControlPlane, workloads: [], leases: old.length > 0 };
  const inspection = await askNode(host, inspectionQuestion(wish), signal);
  if (inspection === undefined) throw new Error('it is incomplete');
  const stale = Object.entries(inspection.staleLeases).filter(([name]) => old.includes(name));
  return { ...inspection, staleLeases: Object.fromEntries(stale) };
}
