import { decideConntrack } from '../facts/decisions/conntrack.ts';
import type { HostFacts } from '../facts/host-facts.ts';
import type { HostTraits } from '../facts/host-traits.ts';
import { initState } from '../facts/join-state.ts';
import { CLUSTER_CA, SUPER_ADMIN_CONF } from '../facts/kubernetes-paths.ts';
import type { NodeContext } from '../model/cluster.ts';
import type { Action } from '../actions/action.ts';
import type { Content, Planned } from '../plan/plan.ts';
import { ENCRYPTION_CONFIG } from '../shell/remote-paths.ts';
import { TOKEN_MARK, initConfiguration, nodeRemarks } from './documents/kubeadm-node.ts';
import { clusterConfiguration, kubeProxyConfiguration, kubeletConfiguration } from './documents/kubeadm-shared.ts';
import { nodeText, sharedText } from './documents/shared-text.ts';
import { withSlots } from './documents/with-slots.ts';
import { modeActions } from './files/modes.ts';
import { imagesStep } from './prepare.ts';
import { restoreActions } from './restore/plan-restored.ts';
import type { Scene } from './scene.ts';
import { CA_SLOT, PIN_SLOT, TOKEN_SLOT, laneOfNode, traitsOf } from './scene.ts';
import { sharedSecrets } from './shared-secrets.ts';
import { CONTROL_PLANES, after, goal, means } from './step-types.ts';

export const CA_STEP = 'cluster/ca';
export const TOKEN_STEP = 'cluster/token';
export const PKI_STEP = 'cluster/pki';
/** As long as the token of `kubeadm init`. */
const TOKEN_MINUTES = 24 * 60;

export const initStep = (node: string): string => `${node}/init`;

/** Drafts the creation of the cluster on one control plane. Nothing remembers later which one it was. */
export function planInit(scene: Scene, context: NodeContext, hosts: readonly HostFacts[]): void {
  const { node } = context;
  const { board } = scene;
  const lane = laneOfNode(context);
  const traits = traitsOf(scene, context);
  if (traits === undefined) {
    board.refuse(initStep(node.name), lane, 'the machine could not be checked');
    return;
  }
  const clean = `${node.name}/clean`;
  if (initState(node.name, board.reading(lane)) === 'partial') {
    board.add({ id: clean, title: 'clean up after an interrupted kubeadm init', on: { lane }, actions: [goal({ kind: 'kubeadm-reset', node: node.name, endsCluster: true })] });
  }
  // It needs the same steps as init, so that no token is made if init cannot run.
  board.addMeans({
    id: TOKEN_STEP,
    title: 'make a bootstrap token',
    on: { lane },
    needs: after(imagesStep(node.name)),
    actions: [means({ kind: 'token-generate', slot: TOKEN_SLOT })],
  });
  board.add({
    id: initStep(node.name),
    title: scene.restoration === undefined ? 'create the cluster' : 'create the cluster from the backup',
    on: { lane },
    needs: after(imagesStep(node.name), clean, TOKEN_STEP),
    actions: [
      ...beforeInit(scene, context),
      goal({ kind: 'kubeadm-init', node: node.name, config: initContent(scene, context, traits, hosts) }),
      goal({ kind: 'absent', path: SUPER_ADMIN_CONF, because: 'it bypasses RBAC, and only one node has it', secret: true }),
      ...modeActions(node.role, scene.defaults),
    ],
  });
}

/** Files that kubeadm does not make. */
function beforeInit(scene: Scene, context: NodeContext): readonly Planned<Action>[] {
  if (scene.restoration !== undefined) return restoreActions(scene, context, scene.restoration);
  return scene.defaults.has('encrypted-secrets') ? [means({ kind: 'encryption-key', path: ENCRYPTION_CONFIG })] : [];
}

function initContent(scene: Scene, context: NodeContext, traits: HostTraits, hosts: readonly HostFacts[]): Content {
  const conntrack = decideConntrack(hosts);
  const shared = sharedText(clusterConfiguration(scene.wide, scene.defaults), kubeletConfiguration(scene.wide, scene.defaults), kubeProxyConfiguration(scene.wide, conntrack));
  const own = `${nodeRemarks(traits)}# conntrack of kube-proxy: ${conntrack.why}\n${nodeText(initConfiguration(context, traits, { isRestored: scene.restoration !== undefined }))}`;
  return withSlots(scene.board.texts, `${own}---\n${shared}`, { [TOKEN_MARK]: TOKEN_SLOT });
}

/** Drafts the step that reads the cluster's CA and its pin, which proxies and joins need. The files exist as soon as init has ended. */
export function planAuthority({ board }: Scene, begun: NodeContext | undefined): void {
  const authority = { title: 'the certificate authority', files: [{ path: CLUSTER_CA, slot: CA_SLOT }], pin: { path: CLUSTER_CA, slot: PIN_SLOT } };
  const needs = begun === undefined ? [] : after(initStep(begun.node.name));
  board.addMeans({ id: CA_STEP, title: 'read the CA certificate', on: { anyOf: CONTROL_PLANES }, needs, actions: [means({ kind: 'read-files', ...authority })] });
}

/** Drafts other secrets that joins need: a token unless init made one, and the keys for control planes. */
export function planSecrets({ board, defaults }: Scene, wanted: { readonly begun: NodeContext | undefined; readonly pki: boolean }, api: readonly string[]): void {
  const draft = { on: { anyOf: CONTROL_PLANES }, needs: after(...api) } as const;
  const { begun } = wanted;
  if (begun === undefined)
    board.addMeans({ ...draft, id: TOKEN_STEP, title: 'make a bootstrap token', actions: [means({ kind: 'token-create', slot: TOKEN_SLOT, minutes: TOKEN_MINUTES })] });
  if (wanted.pki)
    board.addMeans({
      ...draft,
      // Only this node has the keys. In the pool, the step would queue behind all add-ons.
      ...(begun !== undefined && { on: { lane: laneOfNode(begun) } }),
      id: PKI_STEP,
      title: 'read the keys that joining control planes need',
      actions: [means({ kind: 'read-files', title: 'the authorities, both halves', files: sharedSecrets(defaults) })],
    });
}
