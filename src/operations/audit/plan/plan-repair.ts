import { bareSnapshot } from '../../../facts/bare-host.ts';
import type { ProbeRequest } from '../../../facts/probe-request.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import { DraftBoard, type RefusedStep } from '../../../planners/board/draft-board.ts';
import { CONTROL_PLANES, goal, type DeployPlan, type Draft } from '../../../planners/board/step-types.ts';
import { restartDigest, restartOfWorkload, rolledOut } from '../../../planners/settings/restart-workload.ts';
import type { Finding } from '../../../rules/finding.ts';
import { canonicalJson } from '../../../util/canonical-json.ts';
import { sha256 } from '../../../util/sha256.ts';
import type { AuditView } from '../rules/audit-view.ts';
import { planManifests } from './manifests.ts';
import { hostIdOfMachine, repairsOf, type ByHand, type RepairPlanning } from './repair-planning.ts';
import { rolloutObstacle } from './rollout-obstacle.ts';
import { planSharedValues } from './shared-values.ts';
import { planStableEndpoint } from './stable-endpoint.ts';

export interface RepairInput {
  readonly findings: readonly Finding[];
  /** The audit's observation, from which the findings were made. */
  readonly view: AuditView;
  /** A second observation, of everything that the repairs change. */
  readonly snapshot: Snapshot;
}

export interface RepairAnswer {
  readonly plan: DeployPlan;
  /** Steps that are left out, because something that they rely on could not be observed. */
  readonly refused: readonly RefusedStep[];
  /**
   * Findings that no step fixes, with instructions for a person.
   * Either the rule has no repair, or the repair is not possible in this cluster.
   */
  readonly byHand: readonly ByHand[];
}

/**
 * Plans the repair of findings. Shared state never names an address that nobody serves, and control planes change one
 * at a time. Pure.
 */
export function planRepair({ findings, view, snapshot }: RepairInput): RepairAnswer {
  const away = whyNoApi({ view, snapshot });
  const { board, byHand } =
    away === undefined
      ? draftRepair({ findings, view, snapshot })
      : { board: refuseAll(findings, snapshot, away), byHand: [] };
  return {
    plan: board.plan(sha256(canonicalJson(findings.map(({ fix, repair }) => repair ?? fix)))),
    refused: board.refused(),
    byHand: [...handwork(findings), ...byHand],
  };
}

/**
 * Returns why nothing can be planned. Without an API server, shared settings cannot be read, so nobody knows whether a
 * machine's value comes from them. Also, no API server would serve while another one restarts.
 * Both observations need one, because the findings depend on the first.
 */
export function whyNoApi({ view, snapshot }: Pick<RepairInput, 'view' | 'snapshot'>): string | undefined {
  if (snapshot.cluster.state !== 'known') return `no API server answers (${snapshot.cluster.why}). Start one first`;
  return view.cluster === undefined
    ? 'no API server answered when the cluster was audited: run the command again'
    : undefined;
}

/** Refuses by the codes of the findings, because their steps are not known. */
function refuseAll(findings: readonly Finding[], snapshot: Snapshot, why: string): DraftBoard {
  const board = new DraftBoard(snapshot);
  for (const { code, repair } of findings) if (repair !== undefined) board.refuse(code, undefined, why);
  return board;
}

/** The probes that the planner needs on every machine. It finds them by planning for machines without any software. */
export function repairProbes({ findings, view }: Omit<RepairInput, 'snapshot'>): readonly ProbeRequest[] {
  return draftRepair({ findings, view, snapshot: bareSnapshot(view.machines.map(hostIdOfMachine)) }).board.probes();
}

function draftRepair({ findings, view, snapshot }: RepairInput): RepairPlanning {
  const planning: RepairPlanning = { board: new DraftBoard(snapshot, 'it is a cure'), view, findings, byHand: [] };
  const shared = planSharedValues(planning);
  planStableEndpoint(planning, planManifests(planning, shared));
  planLeftovers(planning);
  return planning;
}

function handwork(findings: readonly Finding[]): readonly ByHand[] {
  return findings.flatMap(({ code, node, fix, repair }) =>
    repair === undefined ? [{ code, ...(node !== undefined && { node }), steps: [fix] }] : [],
  );
}

/**
 * Drafts independent repairs, which come last: files and tokens that were left behind, variables of workloads, and
 * restarts of pods.
 */
function planLeftovers(planning: RepairPlanning): void {
  planFiles(planning);
  planTokens(planning);
  planEnvironment(planning);
  for (const { workload, digest } of repairsOf(planning, 'restart-workload')) {
    addRollout(planning, workload, {
      id: `workload/${workload}`,
      title:
        digest === undefined
          ? `spread the pods of ${workload}`
          : `start the pods of ${workload} with their configuration`,
      on: { anyOf: CONTROL_PLANES },
      // Without a digest, the current pods are the problem.
      // Their names identify the restart, because new pods have other names.
      actions: restartOfWorkload(workload, digest ?? restartDigest(workloadPods(planning.view, workload))),
    });
  }
}

function addRollout(planning: RepairPlanning, workload: string, draft: Draft): void {
  const obstacle = rolloutObstacle(planning, workload);
  if (obstacle === undefined) planning.board.add(draft);
  else planning.board.refuse(draft.id, undefined, obstacle);
}

/** Removes variables of workloads. Those of static pods are in their manifests. */
function planEnvironment(planning: RepairPlanning): void {
  for (const { workloads, variables } of repairsOf(planning, 'drop-environment')) {
    for (const workload of workloads) {
      addRollout(planning, workload, {
        id: `workload-variables/${workload}`,
        title: `remove ${variables.join(', ')} from ${workload}`,
        on: { anyOf: CONTROL_PLANES },
        actions: [goal({ kind: 'workload-variables-absent', workload, variables }), goal(rolledOut(workload))],
      });
    }
  }
}

function planFiles(planning: RepairPlanning): void {
  const files = repairsOf(planning, 'remove-files').flatMap((repair) =>
    repair.files.map((file) => ({ ...file, code: repair.code })),
  );
  for (const machine of planning.view.machines) {
    const here = files.filter(({ node }) => node === machine.name);
    if (here.length === 0) continue;
    planning.board.add({
      id: `${machine.name}/left-files`,
      title: 'remove leftover files',
      on: { hostId: hostIdOfMachine(machine) },
      actions: here.map(({ path, code }) => goal({ kind: 'absent', path, because: code, secret: true })),
    });
  }
}

function planTokens(planning: RepairPlanning): void {
  const ids = [...new Set(repairsOf(planning, 'delete-tokens').flatMap((repair) => repair.ids))].sort();
  if (ids.length === 0) return;
  planning.board.add({
    id: 'shared/tokens',
    title: 'delete bootstrap tokens',
    on: { anyOf: CONTROL_PLANES },
    actions: [goal({ kind: 'tokens-absent', ids })],
  });
}

/** Names of the pods of a workload in kube-system, sorted. */
function workloadPods({ cluster }: Pick<AuditView, 'cluster'>, workload: string): readonly string[] {
  const name = workload.split('/').at(-1) ?? '';
  return (cluster?.pods ?? [])
    .map((pod) => pod.name)
    .filter((pod) => pod.startsWith(`${name}-`))
    .sort();
}
