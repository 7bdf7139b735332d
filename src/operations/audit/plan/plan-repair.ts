import { bareSnapshot } from '../../../facts/bare-host.ts';
import type { ProbeRequest } from '../../../facts/probe-request.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import type { AuditView } from '../rules/audit-view.ts';
import type { Finding } from '../../../rules/finding.ts';
import { canonicalJson } from '../../../util/canonical-json.ts';
import { sha256 } from '../../../util/sha256.ts';
import { DraftBoard, type RefusedStep } from '../../../planners/board/draft-board.ts';
import type { DeployPlan } from '../../../planners/board/step-types.ts';
import { planLeftovers } from './leftovers.ts';
import { planManifests } from './manifests.ts';
import { hostIdOfMachine, type ByHand, type RepairPlanning } from './repair-planning.ts';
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
  const planning: RepairPlanning = { board: new DraftBoard(snapshot), view, findings, byHand: [] };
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
