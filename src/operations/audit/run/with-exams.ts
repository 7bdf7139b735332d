import { EXAM_MS, examScript } from '../../../facts/damage/exam-script.ts';
import { parseExam, type Exam } from '../../../facts/damage/exam.ts';
import { ELECTED } from '../../../facts/damage/ties.ts';
import { valueOf } from '../../../facts/machine/components.ts';
import type { Host } from '../../../hosts/host.ts';
import { toHostId } from '../../../plan/plan.ts';
import { STATIC_PODS } from '../../../facts/kubernetes-paths.ts';
import type { AuditSnapshot } from '../facts/audit-snapshot.ts';
import { auditView, type AuditView } from '../rules/audit-view.ts';
import { componentOn, seenMachines, type Machine } from '../rules/evidence/machine.ts';
import { factOf } from './look-at-machine.ts';
import type { AuditLook } from './observe-for-audit.ts';
import { STALE_MS } from '../../../rules/damage/suspects.ts';

/** Some are enough to show a cause. */
const MOST_WORKERS = 20;

/**
 * Asks the machines on which something is down for its last error. A healthy cluster costs no round trip.
 * `startedAt` is a time before the look, so that a slow look makes no lease seem old.
 */
export async function withExams(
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
  const exams = asked.map(async (machine) => {
    const host = fleet.get(toHostId(machine.name));
    if (host === undefined) return [];
    const leases = machine.name === leasesVia ? old : [];
    return [[machine.name, await factOf(host, signal, () => examine(host, machine, leases, signal))] as const];
  });
  return {
    ...snapshot,
    exams: Object.fromEntries((await Promise.all(exams)).flat()),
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

async function examine(host: Host, machine: Machine, old: readonly string[], signal: AbortSignal): Promise<Exam> {
  const wish = { isControlPlane: machine.isControlPlane, workloads: [], leases: old.length > 0 };
  const exam = parseExam(await host.read(examScript(wish), { signal, timeoutMs: EXAM_MS }), wish);
  if (exam === undefined) throw new Error('it is incomplete');
  const stale = Object.entries(exam.staleLeases).filter(([name]) => old.includes(name));
  return { ...exam, staleLeases: Object.fromEntries(stale) };
}
