import type { Cluster } from '../../model/cluster.ts';
import { isShared } from '../../facts/decisions/authority-votes.ts';
import { compareAuthorities, controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import { joinProbes } from '../../facts/join-state.ts';
import { ledgerKey } from '../../facts/keys.ts';
import { isBegun } from '../../facts/ledger/ledger-facts.ts';
import { CLUSTER_CA } from '../../facts/kubernetes-paths.ts';
import type { ProbeRequest } from '../../facts/probe-request.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { toHostId } from '../../plan/plan.ts';
import { DraftBoard, type RefusedStep } from '../board/draft-board.ts';
import { HOSTS_FILE } from '../files/system.ts';
import type { DeployPlan } from '../board/step-types.ts';
import { authorityOf, isNamedBy, otherAuthorities, whyNotOurs, type OwnAuthority } from './why-not-ours.ts';
import { planMachineReset } from './plan-machine-reset.ts';

export interface ResetInput {
  readonly cluster: Cluster;
  readonly desired: string;
  readonly snapshot: Snapshot;
}

/** A machine, and why nothing is undone there. */
export interface NotOurs {
  readonly node: string;
  readonly why: string;
}

export interface ResetAnswer {
  readonly plan: DeployPlan;
  /** Steps of machines that could not be observed. */
  readonly refused: readonly RefusedStep[];
  /** Nothing may run while there are any. */
  readonly notOurs: readonly NotOurs[];
  /** Nodes of the cluster that the file does not have. Their machines would be left without a cluster. */
  readonly leftBehind: readonly string[];
  /**
   * Machines that do not show to which cluster they belong.
   * Their ledger is from an earlier version, and shows only that kubewright has changed them.
   */
  readonly unproven: readonly string[];
  /** Whether the cluster listed its nodes. Without that list, nodes outside the file cannot be found. */
  readonly sawNodes: boolean;
  /** Things that stay on each machine, as text. */
  readonly stays: Readonly<Record<string, readonly string[]>>;
  /** Copies of secrets that are deleted, by machine. */
  readonly copies: Readonly<Record<string, readonly string[]>>;
  /** Containers of other software that would end, by machine. */
  readonly others: Readonly<Record<string, readonly string[]>>;
}

/** Probes of a reset for every machine. */
export const resetProbes: readonly ProbeRequest[] = [
  ...joinProbes,
  { probe: 'ledger' },
  { probe: 'file', path: HOSTS_FILE, text: true },
  { probe: 'file', path: CLUSTER_CA, text: false },
];

/**
 * Plans the removal of a whole cluster from its machines. Each returns to the state that its ledger describes.
 * Machines do not wait for each other. Pure.
 */
export function planReset({ cluster, desired, snapshot }: ResetInput): ResetAnswer {
  const board = new DraftBoard(snapshot);
  const caOf = (node: string): OwnAuthority | undefined => authorityOf(board.reading(toHostId(node)));
  const whyNot = cluster.nodes.flatMap(({ name }) => {
    const why = whyNotOurs(board.reading(toHostId(name)), cluster.wide);
    return why === undefined ? [] : [{ node: name, why }];
  });
  // Compares with the CA of the control planes, because a worker's CA says nothing about the others.
  const { trusted } = compareAuthorities(snapshot.hosts, controlPlaneIds(cluster.nodes));
  const others = otherAuthorities([...trusted, ...cluster.nodes.map(({ name }) => name)], caOf);
  const notOurs = [...whyNot, ...others];
  // This comes before the steps, because they change the facts on the board.
  const unproven = unprovenOf(board, cluster, caOf);
  const left = cluster.nodes.map(({ name }) => ({ name, ...planMachineReset(board, { node: name }) }));
  const nodes = snapshot.cluster.state === 'known' ? Object.keys(snapshot.cluster.value.nodes) : [];
  const known = new Set<string>(cluster.nodes.map(({ name }) => name));
  return {
    plan: board.plan(desired),
    refused: board.refused(),
    notOurs,
    unproven,
    leftBehind: nodes.filter((name) => !known.has(name)).sort(),
    sawNodes: snapshot.cluster.state === 'known',
    stays: byNode(left, ({ stays }) => stays),
    copies: byNode(left, ({ copies }) => copies),
    others: byNode(left, ({ others }) => others),
  };
}

/** Lists by machine, without empty ones. */
function byNode<T extends { readonly name: string }>(
  all: readonly T[],
  of: (one: T) => readonly string[],
): Readonly<Record<string, readonly string[]>> {
  return Object.fromEntries(all.flatMap((one) => (of(one).length === 0 ? [] : [[one.name, of(one)]])));
}

/**
 * The endpoint's line or the ledger proves to which cluster a machine belongs.
 * The CA of such a machine proves others with the same CA.
 */
function unprovenOf(
  board: DraftBoard,
  { nodes, wide }: Cluster,
  caOf: (node: string) => OwnAuthority | undefined,
): readonly string[] {
  const names = nodes.map(({ name }) => name).filter((name) => isLedgerBegun(board, name));
  const proven = names.filter((name) => isNamedBy(board.reading(toHostId(name)), wide));
  const authorities = new Set(proven.flatMap((name) => [...(caOf(name) ?? [])]));
  return names.filter((name) => !proven.includes(name) && !isShared(caOf(name) ?? new Set(), authorities));
}

function isLedgerBegun(board: DraftBoard, node: string): boolean {
  const ledger = board.read(toHostId(node), ledgerKey);
  return ledger !== undefined && isBegun(ledger);
}
