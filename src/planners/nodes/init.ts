import { decideConntrack } from '../../facts/decisions/conntrack.ts';
import type { HostFacts } from '../../facts/host-facts.ts';
import type { HostTraits } from '../../facts/host-traits.ts';
import { initState } from '../../facts/join-state.ts';
import { CLUSTER_CA, SUPER_ADMIN_CONF } from '../../facts/kubernetes-paths.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Action } from '../../actions/action.ts';
import type { Content, Planned } from '../../plan/plan.ts';
import { ENCRYPTION_CONFIG } from '../../shell/remote-paths.ts';
import { after, type StepHandle, type SomeStep, type DraftNeed } from '../board/step-handle.ts';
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
import { chainActions, companyCaActions } from './company-ca.ts';

const TOKEN_STEP = 'cluster/token';
/** As long as the token of `kubeadm init`. */
const TOKEN_MINUTES = 24 * 60;

/** The steps that create the cluster. */
export interface Creation {
  readonly init: StepHandle;
  readonly token?: StepHandle;
}

/** Drafts the creation of the cluster on one control plane. Nothing remembers later which one it was. */
export function planInit(
  planning: Planning,
  context: NodeContext,
  hosts: readonly HostFacts[],
  images: SomeStep,
): Creation {
  const { node } = context;
  const { board } = planning;
  const [id, hostId] = [`${node.name}/init`, hostIdOfNode(context)];
  const traits = traitsOf(planning, context);
  if (traits === undefined) return { init: board.refuse(id, hostId, 'the machine could not be checked') };
  const reset = goal({ kind: 'kubeadm-reset', node: node.name, endsCluster: true });
  const isInterrupted = initState(node.name, board.reading(hostId)) === 'partial';
  const clean = isInterrupted
    ? board.add({
        id: `${node.name}/clean`,
        title: 'clean up after an interrupted kubeadm init',
        on: { hostId },
        actions: [reset],
      })
    : undefined;
  // It needs the same steps as init, so that no token is made if init cannot run.
  const token = board.addMeans({
    id: TOKEN_STEP,
    title: 'make a bootstrap token',
    on: { hostId },
    needs: after(images),
    actions: [means({ kind: 'token-generate', slot: TOKEN_SLOT })],
  });
  const init = board.add({
    id,
    title: planning.restoration === undefined ? 'create the cluster' : 'create the cluster from the backup',
    on: { hostId },
    needs: after(images, clean, token),
    actions: [
      ...beforeInit(planning, context),
      ...chainActions(planning, context),
      goal({
        kind: 'kubeadm-init',
        node: node.name,
        config: initContent(planning, context, traits, hosts),
        ...etcdImageOf(planning),
        ...(planning.wide.kubeProxyMode === 'none' && { lacksKubeProxy: true }),
        ...(planning.restoration !== undefined && { keepsDns: true }),
        ...(planning.restoration !== undefined &&
          planning.wide.dns?.provider !== 'none' && { dnsImage: planning.release.images.coredns }),
      }),
      goal({
        kind: 'absent',
        path: SUPER_ADMIN_CONF,
        because: 'it bypasses RBAC, and only one node has it',
        secret: true,
      }),
      ...modeActions(node.role),
    ],
  });
  return { init, token };
}

/** Files that kubeadm does not make. */
function beforeInit(planning: Planning, { node }: NodeContext): readonly Planned<Action>[] {
  const { restoration, release, defaults } = planning;
  const member = { node: node.name, peerURL: peerURLOf(node.address.openFor(node.name)), image: etcdOf(release).image };
  if (restoration !== undefined) return restoreActions(member, restoration);
  return [
    means({ kind: 'etcd-founded', ...member }),
    ...companyCaActions(planning),
    ...(defaults.has('encrypted-secrets') ? [means({ kind: 'encryption-key', path: ENCRYPTION_CONFIG })] : []),
  ];
}

function initContent(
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
export function planAuthority({ board }: Planning, init: SomeStep): StepHandle {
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
    needs: after(init),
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
 * `creator`: the control plane that runs init in this plan.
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
