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

export type Start = { readonly init: NodeContext } | { readonly running: true } | Unobserved;

interface Unobserved {
  readonly unobserved: string;
  /** What to do, if the cause is known. */
  readonly way?: string;
}

/**
 * Decides whether there is a cluster. kubewright creates one if all control planes are bare. A single one of them may
 * have an init by kubewright that did not succeed (its mark is there).
 * Everything else may be a cluster that is down, and is left alone.
 */
export function decideStart(
  board: DraftBoard,
  contexts: readonly NodeContext[],
  { snapshot, restoration }: { readonly snapshot: Snapshot; readonly restoration?: Restoration | undefined },
): Start {
  const controlPlanes = contexts.filter(({ node }) => node.role === 'control-plane');
  const states = controlPlanes.map((context) => ({
    context,
    state: initState(context.node.name, board.reading(hostIdOfNode(context))),
  }));
  const begun = states.filter(({ state }) => state === 'partial');
  const [only] = begun;
  if (snapshot.cluster.state === 'known') {
    const isOthers = Object.keys(snapshot.cluster.value.nodes).some((name) => name !== only?.context.node.name);
    return only !== undefined && begun.length === 1 && !isOthers ? { init: only.context } : { running: true };
  }
  const unfinished = restoration === undefined ? unfinishedRestore(board, controlPlanes) : undefined;
  if (unfinished !== undefined) return { unobserved: unfinished };
  const unseen = states.find(({ state }) => state === 'unknown');
  if (unseen !== undefined)
    return { unobserved: `${unseen.context.node.name} could not be checked, and may have a cluster` };
  const traced = states.filter(({ state }) => state !== 'absent');
  if (traced.length === 0) return initOn(controlPlanes);
  if (traced.length === 1 && only !== undefined) return { init: only.context };
  const moved = movedWords(controlPlanes, snapshot);
  if (moved !== undefined) return { unobserved: moved.why, way: moved.way };
  const causes = traced.flatMap(({ context }) => whyApiDown(context.node.name, board.reading(hostIdOfNode(context))));
  const why = causes.length === 0 ? '' : `: ${causes.join('; ')}`;
  const holders = traced.map(({ context }) => context.node.name).join(', ');
  return {
    unobserved: `${holders} ${traced.length === 1 ? 'has' : 'have'} a control plane, but no API server answers${why}`,
  };
}

/** Any control plane will do. Nodes are sorted by name, so their order in the file does not matter. */
function initOn(controlPlanes: readonly NodeContext[]): Start {
  const [first] = controlPlanes;
  return first === undefined ? { unobserved: 'the file has no control plane' } : { init: first };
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
