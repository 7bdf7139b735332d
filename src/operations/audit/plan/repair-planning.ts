import { serverAt } from '../../../facts/machine/addresses.ts';
import { settingOf, valueOf } from '../../../facts/machine/components.ts';
import type { StaticPod } from '../../../facts/machine/machine-facts.ts';
import type { ComponentName } from '../../../facts/machine/programs.ts';
import { API_SERVER_PORT } from '../../../model/cluster.ts';
import { parseReported } from '../../../model/reported.ts';
import type { AuditView } from '../rules/audit-view.ts';
import { componentOn, apiServerAddress, type Machine } from '../rules/evidence/machine.ts';
import type { Finding } from '../../../rules/finding.ts';
import type { Repair } from '../../../rules/repair.ts';
import { toHostId, type HostId } from '../../../plan/plan.ts';
import type { ServingNode } from '../../../planners/board/step-types.ts';
import type { DraftBoard } from '../../../planners/board/draft-board.ts';

/** A finding that is not repaired here, with instructions for a person. */
export interface ByHand {
  readonly code: string;
  /** The node of the finding, if it has one. */
  readonly node?: string;
  readonly steps: readonly string[];
}

/** Context that all planners of repairs share. */
export interface RepairPlanning {
  readonly board: DraftBoard;
  /** The audit's observation, with the places of files on each machine. */
  readonly view: AuditView;
  readonly findings: readonly Finding[];
  readonly byHand: ByHand[];
}

export type RepairOf<K extends Repair['kind']> = Extract<Repair, { readonly kind: K }>;

/** Repairs of one kind, with the codes of their findings. */
export function repairsOf<K extends Repair['kind']>(
  { findings }: Pick<RepairPlanning, 'findings'>,
  kind: K,
): readonly (RepairOf<K> & { readonly code: string })[] {
  return findings.flatMap(({ code, repair }) =>
    repair !== undefined && isOf(repair, kind) ? [{ ...repair, code }] : [],
  );
}

function isOf<K extends Repair['kind']>(repair: Repair, kind: K): repair is RepairOf<K> {
  return repair.kind === kind;
}

export const hostIdOfMachine = ({ name }: Pick<Machine, 'name'>): HostId => toHostId(name);

/** Explains that a machine could not be observed, so nothing is planned there. */
export function notSeen({ unseen }: Pick<Machine, 'unseen'>): string {
  return `the machine could not be checked${unseen === '' ? '' : ` (${unseen})`}`;
}

/** The port of an API server. An invalid value is ignored, because no API server starts with one. */
export function apiPort(machine: Machine): number {
  return Number(
    parseReported('port', valueOf(componentOn(machine, 'kube-apiserver'), 'secure-port')) ?? API_SERVER_PORT,
  );
}

/** URL of the API server on a control plane, by its own address. */
export function ownServerOf(machine: Machine): string {
  return serverAt(apiServerAddress(machine), apiPort(machine));
}

/** The control planes, for `Turns`. Repairs restart no etcd member. */
export function servingMachines({ view }: RepairPlanning): readonly ServingNode[] {
  return view.controlPlanes.map((machine) => ({
    node: machine.name,
    server: parseReported('server', ownServerOf(machine)),
  }));
}

/** The manifest from which a component of a machine was started. */
export function manifestOf(machine: Machine | undefined, component: ComponentName): StaticPod | undefined {
  return machine && componentOn(machine, component)?.manifest;
}

/** The value of a flag that is in force on a machine. */
export function flagOf(machine: Machine, component: ComponentName, flag: string): string | undefined {
  return settingOf(componentOn(machine, component), flag)?.value;
}
