import { initMarkKey, parseFounding } from '../../facts/founding-record.ts';
import { initState } from '../../facts/join-state.ts';
import { componentOf, valueOf } from '../../facts/machine/components.ts';
import type { AddressFact, MachineFacts } from '../../facts/machine/machine-facts.ts';
import { hostOfNode } from '../../facts/observed.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { whyApiDown } from '../../facts/why-api-down.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { majority } from '../../model/quorum.ts';
import { isIPv4Address, parseRange, rangeContains } from '../../model/ranges.ts';
import { parseReported } from '../../model/reported.ts';
import { command } from '../../shell/quote.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import { hostIdOfNode } from '../planning/planning.ts';
import type { Restoration } from '../planning/restoration.ts';
import { unfinishedRestore } from '../restore/unfinished-restore.ts';
import { unfinishedFounding, type UnfinishedFounding, type Unobserved } from './unfinished-founding.ts';

export type Start =
  /** A new cluster begins on these control planes: on all, or on one if it comes from a backup. */
  { readonly creators: readonly NodeContext[] } | UnfinishedFounding | { readonly running: true } | Unobserved;

/**
 * Decides whether there is a cluster. kubewright creates one if all control planes are bare, or have only the mark and
 * the remains of an attempt that may start over. Everything else may be a cluster that is down, and is left alone.
 */
export function decideStart(
  board: DraftBoard,
  contexts: readonly NodeContext[],
  { snapshot, restoration }: { readonly snapshot: Snapshot; readonly restoration?: Restoration | undefined },
): Start {
  const controlPlanes = contexts.filter(({ node }) => node.role === 'control-plane');
  const isRestore = restoration !== undefined;
  const founding = isRestore ? undefined : unfinishedFounding(board, controlPlanes, snapshot.cluster);
  if (founding !== undefined) return founding;
  const states = controlPlanes.map((context) => ({
    context,
    state: initState(context.node.name, board.reading(hostIdOfNode(context))),
  }));
  const traced = states.filter(({ state }) => state !== 'absent');
  const begun = traced.flatMap(({ context, state }) =>
    state === 'partial' && mayStartOver(board, context) ? context : [],
  );
  const [only] = begun;
  if (snapshot.cluster.state === 'known') {
    const isOthers = Object.keys(snapshot.cluster.value.nodes).some((name) => name !== only?.node.name);
    const isAlone = begun.length === 1 && !isOthers && (isRestore || traced.length === 1);
    return isAlone ? creatorsOf(controlPlanes, begun, isRestore) : { running: true };
  }
  const unfinished = isRestore ? undefined : unfinishedRestore(board, controlPlanes);
  if (unfinished !== undefined) return { unobserved: unfinished };
  const unseen = states.find(({ state }) => state === 'unknown');
  if (unseen !== undefined)
    return { unobserved: `${unseen.context.node.name} could not be checked, and may have a cluster` };
  if (traced.length === begun.length && (!isRestore || begun.length <= 1))
    return creatorsOf(controlPlanes, begun, isRestore);
  return whySilent(board, { controlPlanes, traced }, snapshot);
}

function mayStartOver(board: DraftBoard, context: NodeContext): boolean {
  const text = board.read(hostIdOfNode(context), initMarkKey) ?? '';
  return text === '' || parseFounding(text)?.stage === 'prepared';
}

interface Silent {
  readonly controlPlanes: readonly NodeContext[];
  readonly traced: readonly { readonly context: NodeContext }[];
}

function whySilent(board: DraftBoard, { controlPlanes, traced }: Silent, snapshot: Snapshot): Unobserved {
  const moved = movedWords(controlPlanes, snapshot);
  if (moved !== undefined) return { unobserved: moved.why, way: moved.way };
  const causes = traced.flatMap(({ context }) => whyApiDown(context.node.name, board.reading(hostIdOfNode(context))));
  const why = causes.length === 0 ? '' : `: ${causes.join('; ')}`;
  const holders = traced.map(({ context }) => context.node.name).join(', ');
  return {
    unobserved: `${holders} ${traced.length === 1 ? 'has' : 'have'} a control plane, but no API server answers${why}`,
  };
}

/** Any control plane will do for a backup. Nodes are sorted by name, so their order in the file does not matter. */
function creatorsOf(controlPlanes: readonly NodeContext[], begun: readonly NodeContext[], isRestore: boolean): Start {
  if (controlPlanes.length === 0) return { unobserved: 'the file has no control plane' };
  return { creators: isRestore ? [...begun, ...controlPlanes].slice(0, 1) : controlPlanes };
}

/** A control plane whose machine has lost the address with which it joined. */
interface Move {
  readonly node: string;
  readonly from: string;
  readonly inFile: string;
  /** The address that has replaced it. Undefined if the facts do not show which one that is. */
  readonly to: AddressFact | undefined;
}

/** The address with which the node joined, from the arguments of its kubelet. */
function joinedAt(machine: MachineFacts): string | undefined {
  return parseReported('address', valueOf(componentOf(machine, 'kubelet'), 'node-ip')?.split(',')[0]);
}

function moveOf({ node }: NodeContext, snapshot: Snapshot): readonly Move[] {
  const host = hostOfNode(snapshot, node.name);
  const from = host.state === 'known' ? joinedAt(host.value) : undefined;
  if (host.state !== 'known' || from === undefined) return [];
  const { addresses } = host.value;
  if (addresses.some(({ address }) => address === from)) return [];
  const inFile = node.address.openFor(node.name);
  const isInOldNetwork = ({ address, prefixLength }: AddressFact): boolean => {
    const range = parseRange(`${address}/${prefixLength}`);
    return range !== undefined && rangeContains(range, from);
  };
  const to = addresses.find(({ address }) => address === inFile) ?? addresses.find(isInOldNetwork);
  return [{ node: node.name, from, inFile, to }];
}

/**
 * Explains why no API server answers if control planes have lost the addresses at which etcd knows their members.
 * `way` is what to do before the next run, as an imperative. Undefined if none has.
 */
function movedWords(
  controlPlanes: readonly NodeContext[],
  snapshot: Snapshot,
): { readonly why: string; readonly way: string } | undefined {
  const moves = controlPlanes.flatMap((context) => moveOf(context, snapshot));
  if (moves.length === 0) return undefined;
  const count = controlPlanes.length;
  const listed = moves.map(({ node, from, to }) => `${node} from ${from} to ${to?.address ?? 'another network'}`);
  // The only member of etcd cannot leave and join again, so its node must keep the old address.
  const edits = moves.flatMap(({ node, from, inFile }) =>
    count === 1 && inFile !== from
      ? [`In the cluster file, set the address of ${node} back to ${from}, and set its ssh.host to ${inFile}`]
      : [],
  );
  return {
    why: `control planes have new addresses (${listed.join(', ')}). Only ${count - moves.length} of ${count} etcd members have their old address, and a change needs ${majority(count)}`,
    way: [
      `if no other machine has the old address, add it again: ${moves.map(addingWords).join('; ')}`,
      'Add it to the network settings of the machine too, so that it survives a reboot',
      ...edits,
      'Then run the command again',
      'If the old address is lost for good, restore a snapshot on the new one: kubewright backup list shows them',
    ].join('. '),
  };
}

/** The restart ends the kubelet's delay before it starts etcd again, which is up to five minutes. */
function addingWords({ node, from, to }: Move): string {
  if (to === undefined || !isIPv4Address(from)) return `connect ${node} to the network of ${from}, with that address`;
  const add = command('ip', 'address', 'add', `${from}/32`, 'dev', to.interface);
  return `on ${node}, run ${add} && systemctl restart kubelet`;
}
