import { decideConntrack } from '../../facts/decisions/conntrack.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import type { HostTraits } from '../../facts/host-traits.ts';
import { initState } from '../../facts/join-state.ts';
import { CLUSTER_CA, SUPER_ADMIN_CONF } from '../../facts/kubernetes-paths.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Action } from '../../actions/action.ts';
import type { Content, Planned } from '../../plan/plan.ts';
import { after, type StepHandle, type SomeStep, type DraftNeed, type StepsByNode } from '../board/step-handle.ts';
import { TOKEN_MARK, initConfiguration, nodeRemarks } from '../documents/kubeadm-node.ts';
import { clusterConfiguration, kubeProxyConfiguration, kubeletConfiguration } from '../documents/kubeadm-shared.ts';
import { nodeText, sharedText } from '../documents/shared-text.ts';
import { withSlots } from '../documents/with-slots.ts';
import { modeActions } from '../files/modes.ts';
import { restoreActions } from '../restore/plan-restored.ts';
import {
  CA_SLOT,
  PIN_SLOT,
  TOKEN_SLOT,
  hostIdOfNode,
  peerURLOf,
  traitsOf,
  type Planning,
} from '../planning/planning.ts';
import { sharedSecrets } from './shared-secrets.ts';
import { CONTROL_PLANES, goal, means } from '../board/step-types.ts';
import { etcdOf } from '../../catalogue/etcd-patches.ts';
import { etcdImageOf } from './join.ts';
import { chainActions } from './company-ca.ts';
import type { KubeadmInitAction } from '../../actions/kinds/kubeadm-init.ts';
import type { Restoration } from '../planning/restoration.ts';

const TOKEN_STEP = 'cluster/token';
/** As long as the token of `kubeadm init`. */
const TOKEN_MINUTES = 24 * 60;

export const UNCHECKED = 'the machine could not be checked';

/** The steps that create the cluster. */
export interface Creation {
  /** One for each node that runs `kubeadm init`. */
  readonly inits: readonly StepHandle[];
  readonly token?: SomeStep;
  /** Provides the CA and its pin before any init. The founders then have their proxies too. */
  readonly authority?: StepHandle;
  readonly proxies?: StepsByNode;
}

export const initId = ({ node }: NodeContext): string => `${node.name}/init`;

/** Drafts the removal of what an earlier attempt to create the cluster has left on a machine. */
export function planCleanInit({ board }: Planning, context: NodeContext): SomeStep {
  const [node, hostId] = [context.node.name, hostIdOfNode(context)];
  if (initState(node, board.reading(hostId)) !== 'partial') return undefined;
  return board.add({
    id: `${node}/clean`,
    title: 'clean up after an interrupted kubeadm init',
    on: { hostId },
    actions: [goal({ kind: 'kubeadm-reset', node, endsCluster: true })],
  });
}

/** `kubeadm init`, and what follows it on every node. */
export function initActions(
  planning: Planning,
  { node }: NodeContext,
  own: Omit<KubeadmInitAction, 'kind' | 'node'>,
): readonly Planned<Action>[] {
  return [
    goal({
      kind: 'kubeadm-init',
      node: node.name,
      ...own,
      ...etcdImageOf(planning),
      ...(planning.wide.kubeProxyMode === 'none' && { lacksKubeProxy: true }),
    }),
    goal({
      kind: 'absent',
      path: SUPER_ADMIN_CONF,
      because: 'it bypasses RBAC, and only one node has it',
      secret: true,
    }),
    ...modeActions(node.role),
  ];
}

interface Restoring {
  readonly restoration: Restoration;
  readonly hosts: readonly HostFacts[];
  readonly images: SomeStep;
}

/** Drafts the cluster of a backup on one control plane. The others join, and nothing remembers which one it was. */
export function planRestoringInit(
  planning: Planning,
  context: NodeContext,
  { restoration, hosts, images }: Restoring,
): Creation {
  const { node } = context;
  const { board, release, wide } = planning;
  const [id, hostId] = [initId(context), hostIdOfNode(context)];
  const traits = traitsOf(planning, context);
  if (traits === undefined) return { inits: [board.refuse(id, hostId, UNCHECKED)] };
  const clean = planCleanInit(planning, context);
  // It needs the same steps as init, so that no token is made if init cannot run.
  const token = board.addMeans({
    id: TOKEN_STEP,
    title: 'make a bootstrap token',
    on: { hostId },
    needs: after(images),
    actions: [means({ kind: 'token-generate', slot: TOKEN_SLOT })],
  });
  const member = { node: node.name, peerURL: peerURLOf(node.address.openFor(node.name)), image: etcdOf(release).image };
  const init = board.add({
    id,
    title: 'create the cluster from the backup',
    on: { hostId },
    needs: after(images, clean, token),
    actions: [
      ...restoreActions(member, restoration),
      ...chainActions(planning, context),
      ...initActions(planning, context, {
        config: initContent(planning, context, traits, hosts),
        keepsDns: true,
        ...(wide.dns?.provider !== 'none' && { dnsImage: release.images.coredns }),
      }),
    ],
  });
  return { inits: [init], token };
}

export function initContent(
  planning: Planning,
  context: NodeContext,
  traits: HostTraits,
  hosts: readonly HostFacts[],
): Content {
  const conntrack = decideConntrack(hosts);
  const shared = sharedText(
    clusterConfiguration(planning.wide, planning.defaults),
    kubeletConfiguration(planning.wide, planning.defaults),
    kubeProxyConfiguration(planning.wide, conntrack),
  );
  const own =
    `${nodeRemarks(traits)}# conntrack of kube-proxy: ${conntrack.why}\n` +
    nodeText(initConfiguration(context, traits));
  return withSlots(planning.board.texts, `${own}---\n${shared}`, { [TOKEN_MARK]: TOKEN_SLOT });
}

/**
 * Drafts the step that reads the cluster's CA and its pin, which proxies and joins need.
 * The files exist as soon as init has ended.
 */
export function planAuthority({ board }: Planning, inits: readonly StepHandle[]): StepHandle {
  const authority = {
    title: 'the certificate authority',
    files: [{ path: CLUSTER_CA, slot: CA_SLOT }],
    pin: { path: CLUSTER_CA, slot: PIN_SLOT },
  };
  return board.addMeans({
    id: 'cluster/ca',
    reach: 'joining',
    title: 'read the CA certificate',
    on: { anyOf: CONTROL_PLANES },
    needs: after(...inits),
    actions: [means({ kind: 'read-files', ...authority })],
  });
}

/** Drafts the token with which nodes join a running cluster. */
export function planToken({ board }: Planning, api: readonly DraftNeed[]): StepHandle {
  const actions = [means({ kind: 'token-create', slot: TOKEN_SLOT, minutes: TOKEN_MINUTES })];
  return board.addMeans({
    id: TOKEN_STEP,
    reach: 'joining',
    title: 'make a bootstrap token',
    on: { anyOf: CONTROL_PLANES },
    needs: api,
    actions,
  });
}

/**
 * Drafts the step that reads the keys for control planes that join.
 * `creator`: the control plane on which this plan restores a backup.
 */
export function planSharedKeys(
  { board, defaults }: Planning,
  creator: NodeContext | undefined,
  api: readonly DraftNeed[],
): StepHandle {
  return board.addMeans({
    id: 'cluster/pki',
    title: 'read the keys that joining control planes need',
    // Only the creator has the keys. In the pool, the step would queue behind all add-ons.
    on: creator === undefined ? { anyOf: CONTROL_PLANES } : { hostId: hostIdOfNode(creator) },
    needs: api,
    actions: [means({ kind: 'read-files', title: 'the authorities, both halves', files: sharedSecrets(defaults) })],
  });
}
