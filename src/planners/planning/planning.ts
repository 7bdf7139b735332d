import { joinState, type JoinState } from '../../facts/join-state.ts';
import { architectureKey, sizeKey, traitsKey, type HostTraits } from '../../facts/host-traits.ts';
import { architectureNamed, type ByArchitecture } from '../../catalogue/architectures.ts';
import type { Release } from '../../catalogue/release.ts';
import { API_SERVER_PORT, type ClusterWide, type NodeContext } from '../../model/cluster.ts';
import type { Features } from '../../model/features.ts';
import { parseReported, type Reported } from '../../model/reported.ts';
import type { Parts } from '../../parts/parts-of.ts';
import { toHostId, slotId, type HostId, type Slot } from '../../plan/plan.ts';
import { CONNTRACK_SYSCTL } from '../../facts/decisions/conntrack.ts';
import type { AddonWork } from './addon-work.ts';
import type { ArtifactRefs } from './artifact-refs.ts';
import type { ServingNode } from '../board/step-types.ts';
import type { DraftBoard } from '../board/draft-board.ts';
import type { Restoration } from './restoration.ts';
import { sysctlNames } from '../files/system.ts';
import type { FailedCheck } from '../../facts/upgrade/kubeadm-checks.ts';

/** Context that all planners of a deployment share. */
export interface Planning {
  /** Set for the steps that a rollback shares with an upgrade. */
  readonly isRollback?: true;
  readonly wide: ClusterWide;
  readonly board: DraftBoard;
  /** Read them with `artifactsOf`. */
  readonly artifacts: ByArchitecture<ArtifactRefs>;
  readonly release: Release;
  /**
   * The cluster's CA, as read from a control plane.
   * Undefined if there is no cluster yet: a slot gets the CA after init.
   */
  readonly ca: Reported<'certificates'> | undefined;
  /** Set if that CA is an intermediate: the CA with its issuers. Also known before the cluster exists. */
  readonly chain?: string | undefined;
  /** Defaults for settings that are not in the file. A running cluster keeps its own. */
  readonly defaults: Features;
  readonly parts: Parts;
  readonly isContent: IsContent;
  /** What charts and manifests need, in the order of their steps. */
  readonly addonWork?: readonly AddonWork[] | undefined;
  /** Objects of kubeadm that somebody has deleted, and that an upgrade must not bring back. */
  readonly deletedObjects?: readonly string[];
  /** The keys of the cluster file that change the runtime or the kernel of each member. */
  readonly machineKeys?: ReadonlyMap<string, readonly string[]>;
  /** Set while the cluster is being adopted. Its nodes keep their runtime. */
  readonly isAdopting?: true;
  /** Set if a backup becomes the contents of the new cluster. */
  readonly restoration?: Restoration | undefined;
  /** The parts of that backup that a run also needs if it only continues the restore. */
  readonly restored?: Pick<Restoration, 'nodeSettings' | 'ownNodes' | 'network' | 'addons' | 'webhooks'> | undefined;
  /** Checks that `kubeadm upgrade` ignores, on one node or on all. */
  readonly ignoredChecks?: readonly Pick<FailedCheck, 'check' | 'node'>[] | undefined;
}

/** Whether a text with secrets has this sha256. Planners do not have the secrets, so their caller answers. */
export type IsContent = (parts: readonly (string | Slot<'text'>)[], sha256: string) => boolean;

export const hostIdOfNode = ({ node }: NodeContext): HostId => toHostId(node.name);

export const isControlPlane = ({ node }: NodeContext): boolean => node.role === 'control-plane';

export const isLeftOut = ({ board }: Planning, { node }: NodeContext): boolean => board.account.isLeftOut(node.name);

/** Whether the node gets rolling changes in this plan. */
export const takesTurns = ({ board }: Planning, { node }: NodeContext): boolean => board.account.takesTurns(node.name);

const ASKED_SYSCTLS = [...sysctlNames, CONNTRACK_SYSCTL];

/** Properties of the node's host. Undefined if it was not observed. */
export function traitsOf(planning: Pick<Planning, 'board' | 'defaults'>, context: NodeContext): HostTraits | undefined {
  const { board, defaults } = planning;
  const hostId = hostIdOfNode(context);
  const found = board.read(hostId, traitsKey(ASKED_SYSCTLS));
  if (found === undefined) return undefined;
  const traits = defaults.has('reserved-resources') ? { ...found, size: board.read(hostId, sizeKey) } : found;
  if (defaults.has('machine-resolver')) return traits;
  const { isResolvedBypassed: _ignored, ...platform } = traits.platform;
  return { ...traits, platform };
}

/**
 * The artifacts for the node's processor. A node that was not observed gets no steps, so those of any control plane
 * describe its drafts.
 */
export function artifactsOf({ artifacts, board }: Planning, context: NodeContext): ArtifactRefs {
  const [first = new Map()] = artifacts.values();
  if (artifacts.size === 1) return first;
  const own = architectureNamed(board.read(hostIdOfNode(context), architectureKey) ?? '');
  return (own && artifacts.get(own)) ?? first;
}

/**
 * Whether the node has joined, after the steps planned so far.
 * An adoption has checked that for every node, and etcd may not run on the control planes yet.
 */
export function joinStateOf({ board, isAdopting }: Planning, context: NodeContext): JoinState {
  if (isAdopting === true) return 'joined';
  const { name, role } = context.node;
  const reading = board.reading(hostIdOfNode(context));
  const last = joinStates.get(reading);
  if (last?.role === role) return last.state;
  const state = joinState(name, role, reading);
  joinStates.set(reading, { role, state });
  return state;
}

/** Planners ask dozens of times for each node. A reading belongs to one node, and its facts never change. */
const joinStates = new WeakMap<object, { readonly role: string; readonly state: JoinState }>();

const ETCD_PEER_PORT = 2380;

/** The URL at which other members reach the etcd member of a node. */
export function peerURLOf(address: string): string {
  return `https://${address}:${ETCD_PEER_PORT}`;
}

/** The URL of the API server on a control plane, by its own address. */
export function apiServerOf({ node }: NodeContext): string {
  return `https://${node.address.openFor(node.name)}:${API_SERVER_PORT}`;
}

/** These control planes, for `Turns`. */
export function servingNodes(controlPlanes: readonly NodeContext[]): readonly ServingNode[] {
  return controlPlanes.map((context) => {
    const { name, address } = context.node;
    const { virtualAddress } = context.wide;
    return {
      node: name,
      server: parseReported('server', apiServerOf(context)),
      peerURL: peerURLOf(address.openFor(name)),
      ...(virtualAddress !== undefined && { virtualAddress }),
    };
  });
}

/** The control planes that have joined, after the steps planned so far. */
export function joinedControlPlanes(planning: Planning, contexts: readonly NodeContext[]): readonly NodeContext[] {
  return contexts.filter((context) => isControlPlane(context) && joinStateOf(planning, context) === 'joined');
}

/** Facts that traits need and no action asks for. */
export const traitProbes = ASKED_SYSCTLS.map((name) => ({ probe: 'sysctl', name }) as const);

export const TOKEN_SLOT: Slot<'text'> = {
  slot: slotId('join-token'),
  type: 'text',
  secret: true,
  shown: 'bootstrap token of this run',
};
export const CA_SLOT: Slot<'text'> = {
  slot: slotId('cluster-ca'),
  type: 'text',
  secret: false,
  shown: 'certificate authority of the cluster',
};
export const PIN_SLOT: Slot<'text'> = {
  slot: slotId('ca-pin'),
  type: 'text',
  secret: false,
  shown: 'pin of the certificate authority',
};

export function pkiSlot(file: string): Slot<'text'> {
  return { slot: slotId(`pki/${file}`), type: 'text', secret: true, shown: `${file} of the cluster` };
}
