import { APPLIED_ANNOTATION, APPLIED_DIGEST_ENTRY } from '../../actions/kinds/objects.ts';
import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import { clusterKey } from '../../facts/keys.ts';
import { KUBEADM_ADDONS } from '../../facts/kubeadm-addons.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { SharedDocument } from '../../model/scope.ts';
import { takesSystemPods } from '../../model/system-pods.ts';
import type { Need, Planned } from '../../plan/plan.ts';
import { awaitNetworkPods, joinedSoFar } from '../await-joined.ts';
import { APPLIED_SETTINGS, appliedSettingsObjects } from '../documents/applied-settings.ts';
import { sharedText } from '../documents/shared-text.ts';
import { proveStep } from '../join.ts';
import { prepareStep } from '../prepare.ts';
import type { Scene } from '../scene.ts';
import { CONTROL_PLANES, after, finished, goal } from '../step-types.ts';
import { COREDNS_WORKLOAD, coreDnsObjects } from '../../parts/addons/coredns/coredns-objects.ts';
import { FLANNEL_WORKLOAD, flannelObjects } from '../../parts/network/flannel/flannel-objects.ts';
import { kubeProxyChanges, kubeProxyRequest } from './kube-proxy-request.ts';
import { KUBE_PROXY_STEP, coreDnsGoal } from './plan-kubeadm-addons.ts';
import { digestOf, objectsAction } from './objects-action.ts';
import { POLICY_STEP, policyWorkloads } from './plan-policies.ts';
import { METRICS_SERVER_COMPANIONS, METRICS_SERVER_WORKLOAD, metricsServerObjects } from '../../parts/addons/metrics-server/metrics-server-objects.ts';

const READY_SECONDS = 180;
const ROLLOUT_SECONDS = 180;

const NETWORK_STEP = 'cluster/network';
const METRICS_STEP = 'cluster/metrics-server';
export const READY_STEP = 'cluster/ready';
export const JOINED_READY_STEP = 'cluster/joined-ready';
const DNS_STEP = 'cluster/dns';
export const REVOKE_STEP = 'cluster/tokens';

/** Steps that install what nodes need to become Ready. */
export const ADDON_STEPS: readonly string[] = [DNS_STEP, NETWORK_STEP, POLICY_STEP, METRICS_STEP];

const isOwnKey = (workload: string) => clusterKey(`kubewright installed ${workload}`, ({ workloads }) => APPLIED_ANNOTATION in (workloads[workload]?.annotations ?? {}), String);

/** Records the applied settings in the cluster. Later runs compare the file with them. */
function appliedSettingsAction({ wide, board, defaults }: Scene): Planned<Action> {
  const [map] = appliedSettingsObjects(wide, defaults) as [SharedDocument & { readonly data: object }];
  const digest = digestOf([map]);
  const objects = board.texts.add(sharedText({ ...map, data: { ...map.data, [APPLIED_DIGEST_ENTRY]: digest } } as SharedDocument));
  return goal({ kind: 'objects', title: 'the settings of the cluster file', objects, witness: APPLIED_SETTINGS.replace('/', '/ConfigMap/'), digest });
}

const isSingle = (nodes: readonly NodeContext[]): boolean => nodes.filter(({ node }) => takesSystemPods(node.taints.openFor(node.name))).length <= 1;

/** kubewright's changes to kubeadm's CoreDNS. */
export function coreDnsChanges(scene: Scene, nodes: readonly NodeContext[]): readonly SharedDocument[] {
  return coreDnsObjects({ isSingleNode: isSingle(nodes), defaults: scene.defaults });
}

export function coreDnsSpread(scene: Scene, nodes: readonly NodeContext[]): Planned<Action> {
  return objectsAction(scene, 'the spread of CoreDNS', coreDnsChanges(scene, nodes), COREDNS_WORKLOAD);
}

function planNetwork(scene: Scene, needs: readonly Need[]): void {
  const { wide, release, defaults, board } = scene;
  const flannel = objectsAction(scene, 'flannel', flannelObjects(wide, release, defaults), FLANNEL_WORKLOAD);
  const isInstalled = kindOf(flannel.action).progress(board.reading()) === 'done';
  board.add({
    id: NETWORK_STEP,
    title: isInstalled ? 'set the CPU request of kube-proxy, which restarts its pods' : 'install the pod network',
    on: { anyOf: CONTROL_PLANES },
    needs: [...needs, ...after(KUBE_PROXY_STEP)],
    actions: [flannel, ...kubeProxyRequest(scene)],
  });
}

/** Drafts the pod network and other add-ons that need only an API server. They start while nodes still join. */
export function planAddons(scene: Scene, nodes: readonly NodeContext[], needs: readonly Need[]): void {
  const { wide, release, board } = scene;
  const isSingleNode = isSingle(nodes);
  const add = (id: string, title: string, ...actions: readonly Planned<Action>[]): boolean => board.add({ id, title, on: { anyOf: CONTROL_PLANES }, needs, actions });
  add(DNS_STEP, 'record the settings, and spread CoreDNS over the nodes', appliedSettingsAction(scene), coreDnsGoal(scene), coreDnsSpread(scene, nodes));
  if (wide.network.plugin === 'flannel') planNetwork(scene, needs);
  if (wide.metricsServer)
    add(
      METRICS_STEP,
      'install metrics-server',
      objectsAction(scene, 'metrics-server', metricsServerObjects(release, { isSingleNode, defaults: scene.defaults }), METRICS_SERVER_WORKLOAD),
    );
  // kubewright does not remove a metrics-server that somebody else has installed.
  else if (board.read(undefined, isOwnKey(METRICS_SERVER_WORKLOAD)) === true)
    add(METRICS_STEP, 'remove metrics-server', goal({ kind: 'objects-absent', title: 'metrics-server', workload: METRICS_SERVER_WORKLOAD, others: METRICS_SERVER_COMPANIONS }));
}

/**
 * Drafts the last step, which waits until every node is Ready and every add-on is rolled out. Without kubewright's network plugin, no node can become Ready yet, so it does not
 * wait.
 */
export function planSettled(scene: Scene, nodes: readonly string[], joins: readonly Need[], { isUpgrade = false } = {}): void {
  const { wide, board } = scene;
  if (wide.network.plugin === 'none') return;
  const kubeProxy = isUpgrade || kubeProxyChanges(scene).length > 0 ? [KUBEADM_ADDONS['kube-proxy'].workload] : [];
  const workloads = [...kubeProxy, FLANNEL_WORKLOAD, ...policyWorkloads(scene), COREDNS_WORKLOAD, ...(wide.metricsServer ? [METRICS_SERVER_WORKLOAD] : [])];
  board.add({
    id: READY_STEP,
    title: 'wait for the nodes and the add-ons',
    on: { anyOf: CONTROL_PLANES },
    // If a machine could not be observed, its preparation is refused, and then this step is refused too.
    needs: [...after(...nodes.map(prepareStep)), ...joins, ...after(DNS_STEP, KUBE_PROXY_STEP, NETWORK_STEP, POLICY_STEP, METRICS_STEP)],
    actions: [
      goal({ kind: 'nodes-ready', nodes, deadlineSeconds: READY_SECONDS }),
      ...workloads.map((workload) => goal({ kind: 'rolled-out', workload, deadlineSeconds: ROLLOUT_SECONDS })),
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
