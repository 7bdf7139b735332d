import { CA_FILES, TRUST_STATES, heldCas, type HeldCas, type TrustState } from '../../../facts/ca-rotation.ts';
import { fileKey } from '../../../facts/keys.ts';
import { PKI_DIR } from '../../../facts/kubernetes-paths.ts';
import { afterMissedRotation } from '../../../facts/left-behind.ts';
import type { View } from '../../../facts/snapshot.ts';
import type { Cluster, NodeContext } from '../../../model/cluster.ts';
import { known, type FactKey } from '../../../plan/fact.ts';
import type { DraftBoard } from '../../../planners/board/draft-board.ts';
import { API_PROXY_CA } from '../../../planners/files/api-proxy.ts';
import { hostIdOfNode } from '../../../planners/planning/planning.ts';
import { obstacle, type RotationObstacle } from '../../../planners/encryption/rotation-obstacle.ts';
import { nameRanges } from '../../../util/name-ranges.ts';
import { wholeCluster, type Exceptions } from './whole-cluster.ts';

/** How far one node is with the replacement of the CAs. */
export interface CaStanding {
  readonly context: NodeContext;
  readonly state: TrustState;
  /** Digest of the CA that is replaced. Undefined if no node has it any more. */
  readonly old: string | undefined;
  /** It has the files of the new CAs. */
  readonly hasNew: boolean;
  /** The programs of the last round must restart once more. */
  readonly isRestarting: boolean;
  readonly isKubeletIssued: boolean;
  /** The new CA has signed its `admin.conf`. True for workers, which have none. */
  readonly hasLogin: boolean;
}

interface Member {
  readonly context: NodeContext;
  readonly held: HeldCas;
}

/**
 * How far every node of the cluster is, or why the CAs cannot be replaced.
 * A node that is left out would lose the cluster.
 */
export function caStandings(
  board: DraftBoard,
  cluster: Cluster,
  exceptions: Exceptions = {},
): { readonly standings: readonly CaStanding[] } | { readonly obstacle: RotationObstacle } {
  const found = wholeCluster(board, cluster, 'no longer trust the cluster', exceptions);
  if ('obstacle' in found) return found;
  const { members: contexts } = found;
  const keyless = contexts
    .map((context) => ({ context, file: missingKey(board, context) }))
    .find(({ file }) => file !== undefined);
  if (keyless !== undefined)
    return obstacle(
      `${keyless.context.node.name} has no ${keyless.file}. kubewright replaces only CAs whose keys are on every control plane`,
      EXTERNAL_HINT,
    );
  const members = contexts.map((context): Member => ({
    context,
    held: board.read(hostIdOfNode(context), heldKey) ?? NOTHING_HELD,
  }));
  return standingsOf(members);
}

const EXTERNAL_HINT = 'follow https://kubernetes.io/docs/tasks/tls/manual-rotation-of-ca-certificates/';
const NOTHING_HELD: HeldCas = {
  trusted: [],
  proxied: [],
  next: undefined,
  isRestarting: false,
  isKubeletIssued: false,
  hasLogin: false,
};

const heldKey: FactKey<View, HeldCas> = {
  key: 'CAs that the node trusts',
  pick: ({ host }) => (host.state === 'known' ? known(heldCas(host.value, API_PROXY_CA)) : host),
  show: ({ trusted }) => trusted.map((digest) => digest.slice(0, 12)).join(' '),
};

function missingKey(board: DraftBoard, context: NodeContext): string | undefined {
  if (context.node.role === 'worker') return undefined;
  return CA_FILES.map((name) => `${PKI_DIR}/${name}.key`).find(
    (path) => board.read(hostIdOfNode(context), fileKey(path))?.type !== 'file',
  );
}

/** Judges all nodes against the same two CAs. Any other certificate in a file is not from kubewright. */
export function standingsOf(
  members: readonly Member[],
): { readonly standings: readonly CaStanding[] } | { readonly obstacle: RotationObstacle } {
  const [next, ...otherNew] = new Set(members.flatMap(({ held }) => held.next ?? []));
  const [old, ...otherOld] = new Set(members.flatMap(({ held }) => held.trusted).filter((digest) => digest !== next));
  if (otherNew.length + otherOld.length > 0) return differentCas(members);
  const standings = members.map(({ context, held }) => ({ context, held, state: trustOf(held, old, next) }));
  const odd = standings.find(({ state }) => state === undefined);
  if (odd !== undefined)
    return obstacle(
      `${odd.context.node.name} does not have the CA of the other nodes in ${PKI_DIR}/ca.crt`,
      'copy the file from another node to it',
    );
  return {
    standings: standings.map(({ context, held, state = 'old' }) => ({
      context,
      state,
      old,
      hasNew: held.next !== undefined,
      isRestarting: held.isRestarting,
      isKubeletIssued: held.isKubeletIssued,
      hasLogin: context.node.role === 'worker' || held.hasLogin,
    })),
  };
}

function differentCas(members: readonly Member[]): { readonly obstacle: RotationObstacle } {
  const isWorker = ({ context }: Member): boolean => context.node.role === 'worker';
  const ofControlPlanes = members.flatMap((each) => (isWorker(each) ? [] : each.held.trusted));
  const behind = members.flatMap(({ context, held }) =>
    held.trusted.some((digest) => ofControlPlanes.includes(digest)) || held.trusted.length === 0
      ? []
      : context.node.name,
  );
  const [first] = behind;
  return first === undefined
    ? obstacle(
        'the nodes trust different CAs, and not because of a rotation by kubewright',
        `compare ${PKI_DIR}/ca.crt on all nodes. Each must have the same single CA before kubewright can replace it`,
      )
    : obstacle(
        `${PKI_DIR}/ca.crt on ${nameRanges(behind)} has no CA of the control planes`,
        `if ${first} has missed a rotation, ${afterMissedRotation(first)}`,
      );
}

function trustOf(
  { trusted, proxied }: HeldCas,
  old: string | undefined,
  next: string | undefined,
): TrustState | undefined {
  const forms: Readonly<Record<TrustState, readonly (string | undefined)[]>> = {
    old: [old],
    both: [old, next],
    issued: [next, old],
    new: [next],
  };
  const own = TRUST_STATES.find((state) => trusted.length > 0 && forms[state].join(' ') === trusted.join(' '));
  if (own === undefined || proxied.length === 0) return own;
  // `apply` may have written another state into the file of the proxy. Its order does not matter.
  const ofProxy: TrustState =
    next === undefined || !proxied.includes(next)
      ? 'old'
      : old !== undefined && proxied.includes(old)
        ? 'issued'
        : 'new';
  return TRUST_STATES[Math.min(TRUST_STATES.indexOf(own), TRUST_STATES.indexOf(ofProxy))];
}
