import type { Action } from '../../actions/action.ts';
import { clusterKey, platformKey } from '../../facts/keys.ts';
import {
  ETCD_PEER_CERTIFICATE,
  lastingNames,
  ownAddressesKey,
  peerCertificateKey,
  temporaryAddresses,
} from '../../facts/peer-certificate.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { parseRange, rangeContains } from '../../model/ranges.ts';
import type { Planned } from '../../plan/plan.ts';
import { isPlanned, type StepHandle, type DraftNeed } from '../board/step-handle.ts';
import { Turns } from '../board/turns.ts';
import { heldConfiguration } from '../changes/cluster-record.ts';
import type { Removal } from '../changes/departures.ts';
import { hostIdOfNode, isControlPlane, type Planning } from '../planning/planning.ts';
import { goal } from '../board/step-types.ts';

/** A node that leaves, and the node in the file as which its machine joins. */
export interface Rejoin {
  readonly removal: Removal;
  readonly context: NodeContext;
}

const addressOf = ({ node }: NodeContext): string => node.address.openFor(node.name);

const knownAddressesKey = (node: string) =>
  clusterKey(`addresses of ${node}`, ({ nodes }) => (nodes[node]?.internalIPs ?? []).join(' '), String);

/** Whether a control plane leaves the cluster to join again with another address. */
function isMove({ board }: Planning, { removal, context }: Rejoin): boolean {
  if (!isControlPlane(context) || removal.role !== 'control-plane' || removal.hostId !== hostIdOfNode(context))
    return false;
  const known = board.read(undefined, knownAddressesKey(removal.node)) ?? '';
  return known !== '' && !known.split(' ').includes(addressOf(context));
}

const temporaryOf = ({ board }: Planning, context: NodeContext): readonly string[] =>
  temporaryAddresses(board.read(hostIdOfNode(context), peerCertificateKey) ?? []);

function ownAddresses({ board, wide }: Planning, context: NodeContext): readonly string[] {
  const addresses =
    board.read(hostIdOfNode(context), ownAddressesKey([wide.network.podCIDR, wide.network.serviceCIDR])) ?? '';
  return addresses.split(' ').filter((address) => address !== '');
}

/**
 * Whether control planes get other addresses in this run, or did in one that was interrupted.
 * Members may then connect from their old or their new address.
 */
export function areControlPlanesMoving(
  planning: Planning,
  contexts: readonly NodeContext[],
  rejoins: readonly Rejoin[],
): boolean {
  planning.board.look({ probe: 'certificate', path: ETCD_PEER_CERTIFICATE });
  return (
    rejoins.some((rejoin) => isMove(planning, rejoin)) ||
    contexts.filter(isControlPlane).some((context) => temporaryOf(planning, context).length > 0)
  );
}

const networksKey = platformKey('addresses with their networks', ({ addresses }) =>
  addresses.map(({ address, prefixLength }) => `${address}/${prefixLength}`).join(' '),
);

/**
 * Whether a control plane that joins may reach others from another address than its own.
 * If a run ended after a moving one had left, only its second address shows that it moves.
 */
export function mayConnectFromOtherAddress({ board }: Planning, context: NodeContext): boolean {
  const others = (board.read(hostIdOfNode(context), networksKey) ?? '')
    .split(' ')
    .filter((entry) => !entry.startsWith(`${addressOf(context)}/`));
  const peers = context.controlPlanes.members.filter(({ name }) => name !== context.node.name);
  return others
    .flatMap((entry) => parseRange(entry) ?? [])
    .some((network) => peers.some(({ address }) => rangeContains(network, address)));
}

/**
 * Adds the new addresses to the peer certificates of control planes that will leave and join again.
 * Returns the steps that must come before any control plane leaves or joins.
 */
export function planBothAddresses(planning: Planning, rejoins: readonly Rejoin[]): readonly StepHandle[] {
  const { board } = planning;
  return rejoins.flatMap((rejoin) => {
    const { context } = rejoin;
    const hostId = hostIdOfNode(context);
    const now = board.read(hostId, peerCertificateKey);
    if (now === undefined || !isMove(planning, rejoin)) return [];
    const names = lastingNames(now);
    const temporary = ownAddresses(planning, context).filter((address) => !names.includes(address));
    if (temporary.length === 0) return [];
    const action = goal({ kind: 'peer-certificate', node: rejoin.removal.node, names, temporary, others: [] });
    return [
      board.add({
        id: `${context.node.name}/both-addresses`,
        title: 'let etcd connect from the old and the new address',
        on: { hostId },
        actions: [action],
      }),
    ].filter(isPlanned);
  });
}

/**
 * The peer certificate with which a control plane joins while others move. kubeadm keeps it, because it has all names
 * that kubeadm wants.
 */
export function peerCertificateToJoin(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const { name } = context.node;
  const shared = heldConfiguration(planning.board)?.etcd?.local?.peerCertSANs ?? [];
  const names = [...new Set([name, 'localhost', addressOf(context), '127.0.0.1', '::1', ...shared])];
  const temporary = ownAddresses(planning, context).filter((address) => !names.includes(address));
  return temporary.length === 0 ? [] : [goal({ kind: 'peer-certificate', node: name, names, temporary, others: [] })];
}

/** Removes the temporary addresses from the peer certificates when all control planes have moved. */
export function planFinalAddresses(
  planning: Planning,
  contexts: readonly NodeContext[],
  needs: readonly DraftNeed[],
): void {
  const { board } = planning;
  const controlPlanes = contexts.filter(isControlPlane);
  const turns = new Turns(board, { needs });
  for (const context of controlPlanes) {
    const { name } = context.node;
    if (temporaryOf(planning, context).length === 0) continue;
    const names = lastingNames(board.read(hostIdOfNode(context), peerCertificateKey) ?? []);
    const others = controlPlanes.filter((other) => other !== context).map(addressOf);
    const action = goal({ kind: 'peer-certificate', node: name, names, temporary: [], others });
    turns.require({
      id: `${name}/final-addresses`,
      title: 'remove temporary addresses from the etcd peer certificate',
      on: { hostId: hostIdOfNode(context) },
      actions: [action],
    });
  }
}
