import { clusterKey, encryptionFactsKey } from '../../facts/keys.ts';
import { joinState } from '../../facts/join-state.ts';
import type { Cluster, ClusterNode } from '../../model/cluster.ts';
import { rotationOf, type HeldKeys, type KeyRotation } from '../../model/key-rotation.ts';
import { isBefore } from '../../model/kubernetes-version.ts';
import { toHostId } from '../../plan/plan.ts';
import { ENCRYPTION_CONFIG } from '../../shell/remote-paths.ts';
import type { DraftBoard } from '../board/draft-board.ts';

/** Why the key cannot be replaced now, and what the user can do. */
export interface RotationObstacle {
  readonly why: string;
  readonly hint: string;
  /** The values of `--allow` that pass it, as a last resort. */
  readonly allow?: readonly string[];
}

export interface Rotatable {
  /** Every control plane of the cluster with its keys. */
  readonly held: readonly { readonly name: string; readonly keys: HeldKeys }[];
  readonly rotation: KeyRotation;
}

export const APPLY_FIRST = 'run kubewright apply first';
export const obstacle = (why: string, hint: string): { readonly obstacle: RotationObstacle } => ({
  obstacle: { why, hint },
});

/** Each round of a rotation waits for that report. */
export const showsKeysInUse = ({ kubernetesVersion }: Pick<Cluster['wide'], 'kubernetesVersion'>): boolean =>
  !isBefore(kubernetesVersion, '1.34');
export const KEYS_UNSEEN = 'API servers before Kubernetes 1.34 do not report which keys they use';

/**
 * Finds the control planes that need the new key, or why not all of them can get it.
 * One without it could no longer read Secrets.
 */
export function whatCanRotate(
  board: DraftBoard,
  { nodes, wide }: Cluster,
): Rotatable | { readonly obstacle: RotationObstacle } {
  const listed = nodes.filter(({ role }) => role === 'control-plane');
  const states = listed.map((node) => ({
    node,
    state: joinState(node.name, node.role, board.reading(toHostId(node.name))),
  }));
  const members = states.filter(({ state }) => state !== 'absent');
  if (members.length === 0) return obstacle('there is no cluster on these machines yet', APPLY_FIRST);
  const half = members.find(({ state }) => state !== 'joined');
  if (half !== undefined) return obstacle(`${half.node.name} has not joined the cluster completely`, APPLY_FIRST);
  const joined = members.map(({ node }) => node);
  const [stranger] = strangersOf(board, joined);
  if (stranger !== undefined)
    return obstacle(`the cluster file lacks the control plane ${stranger}`, `${APPLY_FIRST}, or add it to the file`);
  const held = joined.map(({ name }) => ({
    name,
    ...(board.read(toHostId(name), encryptionFactsKey) ?? { keys: [], digest: '' }),
  }));
  if (held.every(({ digest }) => digest === ''))
    return obstacle(
      `cluster ${wide.name} was created without encryption of Secrets`,
      'to encrypt them, write defaults: [encrypted-secrets] below spec in the cluster file, and run kubewright apply',
    );
  const rotation = rotationOf(held.map(({ keys }) => keys));
  if (rotation !== undefined) return { held, rotation };
  const words = held
    .map(({ name, keys }) => `${name} has ${keys.join(' and ') || 'none that kubewright wrote'}`)
    .join(', ');
  return obstacle(
    `the control planes have different encryption keys, and not because of a rotation: ${words}`,
    `compare ${ENCRYPTION_CONFIG} on the control planes, and copy the correct one to all of them`,
  );
}

/** Other control planes of the cluster, found by their Node objects and by the addresses of its API servers. */
function strangersOf(board: DraftBoard, joined: readonly ClusterNode[]): readonly string[] {
  const names = new Set<string>(joined.map(({ name }) => name));
  const addresses = new Set(joined.map(({ name, address }) => address.openFor(name)));
  const strangers = clusterKey(
    'control planes that the file lacks',
    ({ nodes, apiEndpoints }) => [
      ...Object.values(nodes).flatMap(({ name, isControlPlane }) => (isControlPlane && !names.has(name) ? [name] : [])),
      ...apiEndpoints.filter((address) => !addresses.has(address)),
    ],
    (found) => found.join(' ') || 'none',
  );
  return board.read(undefined, strangers) ?? [];
}
