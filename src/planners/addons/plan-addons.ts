import { APPLIED_DIGEST_ENTRY } from '../../actions/kinds/objects.ts';
import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { SharedDocument } from '../../model/scope.ts';
import { builtInAddons } from '../../parts/addons/built-in-addons.ts';
import type { Addon, PartContext } from '../../parts/part.ts';
import type { Need, Planned } from '../../plan/plan.ts';
import { awaitNetworkPods, joinedSoFar } from '../await-joined.ts';
import { APPLIED_SETTINGS, appliedSettingsObjects } from '../documents/applied-settings.ts';
import { sharedText } from '../documents/shared-text.ts';
import { proveStep } from '../join.ts';
import { prepareStep } from '../prepare.ts';
import type { Scene } from '../scene.ts';
import { CONTROL_PLANES, after, finished, goal } from '../step-types.ts';
import { applyPart, awaitedWorkloads, partContext, removePart } from './part-actions.ts';
import { KUBE_PROXY_STEP, coreDnsGoal } from './plan-kubeadm-addons.ts';
import { digestOf } from './objects-action.ts';

const READY_SECONDS = 180;
const ROLLOUT_SECONDS = 180;

const NETWORK_STEP = 'cluster/network';
export const READY_STEP = 'cluster/ready';
export const JOINED_READY_STEP = 'cluster/joined-ready';
const DNS_STEP = 'cluster/dns';
export const REVOKE_STEP = 'cluster/tokens';
const addonStep = ({ name }: Addon): string => `cluster/${name}`;

/** Steps that install what nodes need to become Ready. */
export const addonSteps = (): readonly string[] => [DNS_STEP, NETWORK_STEP, ...builtInAddons.map(addonStep)];

/** Records the applied settings in the cluster. Later runs compare the file with them. */
function appliedSettingsAction({ wide, board, defaults }: Scene): Planned<Action> {
  const [map] = appliedSettingsObjects(wide, defaults) as [SharedDocument & { readonly data: object }];
  const digest = digestOf([map]);
  const objects = board.texts.add(sharedText({ ...map, data: { ...map.data, [APPLIED_DIGEST_ENTRY]: digest } } as SharedDocument));
  return goal({ kind: 'objects', title: 'the settings of the cluster file', objects, witness: APPLIED_SETTINGS.replace('/', '/ConfigMap/'), digest });
}

function planNetwork(scene: Scene, context: PartContext, needs: readonly Need[]): void {
  const { parts, board } = scene;
  const [plugin] = applyPart(scene, parts.network, context);
  if (plugin === undefined) return;
  const isInstalled = kindOf(plugin.action).progress(board.reading()) === 'done';
  board.add({
    id: NETWORK_STEP,
    title: isInstalled ? 'set the CPU request of kube-proxy, which restarts its pods' : 'install the pod network',
    on: { anyOf: CONTROL_PLANES },
    needs: [...needs, ...after(KUBE_PROXY_STEP)],
    actions: [plugin, ...applyPart(scene, parts.kubeProxy, context)],
  });
}

interface AddonNeeds {
  readonly api: readonly Need[];
  /** Members import the archive of an add-on first. Nodes that join have it by then. */
  readonly images: readonly Need[];
}

/** Drafts the pod network and the add-ons, and removes those that are switched off. They start while nodes still join. */
export function planAddons(scene: Scene, nodes: readonly NodeContext[], { api, images }: AddonNeeds): void {
  const { parts, board } = scene;
  const context = partContext(scene, nodes);
  const on = { anyOf: CONTROL_PLANES } as const;
  const dns = [appliedSettingsAction(scene), coreDnsGoal(scene), ...applyPart(scene, parts.dns, context)];
  board.add({ id: DNS_STEP, title: 'record the settings, and spread CoreDNS over the nodes', on, needs: api, actions: dns });
  planNetwork(scene, context, api);
  const draftOf = (addon: Addon) => ({ id: addonStep(addon), on, needs: addon.artifacts?.archive === undefined ? api : [...api, ...images] });
  for (const addon of parts.addons) board.add({ ...draftOf(addon), title: addon.steps.install, actions: applyPart(scene, addon, context) });
  for (const addon of parts.unwanted) board.add({ ...draftOf(addon), title: addon.steps.remove, actions: removePart(scene, addon, context) });
}

/**
 * Drafts the last step, which waits until every node is Ready and every add-on is rolled out. Without kubewright's network plugin, no node can become Ready yet, so it does not
 * wait.
 */
export function planSettled(scene: Scene, nodes: readonly string[], joins: readonly Need[], { isUpgrade = false } = {}): void {
  const { parts, board } = scene;
  if (parts.network.owner === 'user') return;
  board.add({
    id: READY_STEP,
    title: 'wait for the nodes and the add-ons',
    on: { anyOf: CONTROL_PLANES },
    // If a machine could not be observed, its preparation is refused, and then this step is refused too.
    needs: [...after(...nodes.map(prepareStep)), ...joins, ...after(KUBE_PROXY_STEP, ...addonSteps())],
    actions: [
      goal({ kind: 'nodes-ready', nodes, deadlineSeconds: READY_SECONDS }),
      ...awaitedWorkloads(scene, { isUpgrade }).map((workload) => goal({ kind: 'rolled-out', workload, deadlineSeconds: ROLLOUT_SECONDS })),
    ],
  });
  if (board.isRefused(READY_STEP)) planJoinedReady(scene);
}

/** While a machine is unreachable, the cluster cannot settle. The run still waits for the nodes that it joins. */
function planJoinedReady({ board }: Scene): void {
  const joining = joinedSoFar(board);
  if (joining.length === 0) return;
  board.add({
    id: JOINED_READY_STEP,
    title: 'wait for the new nodes',
    on: { anyOf: CONTROL_PLANES },
    needs: after(NETWORK_STEP, ...joining.map(proveStep)),
    actions: joining.flatMap((node) => [goal({ kind: 'nodes-ready', nodes: [node], deadlineSeconds: READY_SECONDS }), awaitNetworkPods(node)]),
  });
}

/** Drafts the revocation of all tokens that kubewright made, also in failed runs. */
export function planRevocation({ board }: Scene, joins: readonly string[]): void {
  board.add({ id: REVOKE_STEP, title: 'revoke bootstrap tokens', on: { anyOf: CONTROL_PLANES }, needs: finished(...joins), actions: [goal({ kind: 'tokens-revoked' })] });
}
