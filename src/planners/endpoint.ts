import { fileAction } from '../actions/kinds/file.ts';
import { fileKey, unitKey } from '../facts/keys.ts';
import { BOOTSTRAP_KUBELET_CONF, SUPER_ADMIN_CONF } from '../facts/kubernetes-paths.ts';
import type { NodeContext } from '../model/cluster.ts';
import type { Need } from '../plan/plan.ts';
import { INIT_MARK, JOIN_MARK } from '../shell/remote-paths.ts';
import { fileOfNode } from './file-of-node.ts';
import { API_PROXY_CA, API_PROXY_INPUTS, API_PROXY_UNIT, apiProxyFiles, apiProxyOf } from './files/api-proxy.ts';
import { modeActions } from './files/modes.ts';
import { prepareStep } from './prepare.ts';
import type { Scene } from './scene.ts';
import { CA_SLOT, joinStateOf, laneOfNode } from './scene.ts';
import { after, goal } from './step-types.ts';

const PROXY = '/proxy';
export const proxyStep = (node: string): string => `${node}${PROXY}`;
export const isProxyStep = (step: string): boolean => step.endsWith(PROXY);

/** Drafts the node's own API proxy, and the CA with which it checks the control planes. A new machine already has the other files from its preparation. */
export function planProxy(scene: Scene, context: NodeContext, caFrom: readonly Need[]): void {
  const { board } = scene;
  const { name } = context.node;
  const lane = laneOfNode(context);
  const authority = board.texts.contentOf(scene.ca ?? CA_SLOT);
  // Steps that use the API wait for the proxies. A node that is left out must not block them.
  const files = board.isRefused(prepareStep(name)) ? [] : apiProxyFiles(apiProxyOf(context));
  board.add({
    id: proxyStep(name),
    title: board.read(lane, unitKey(API_PROXY_UNIT))?.active === 'active' ? 'update the API proxy' : 'start the API proxy',
    on: { lane },
    needs: [...after(prepareStep(name)), ...caFrom],
    actions: [
      ...files.map((file) => goal(fileOfNode(scene, context, file))),
      goal(fileAction({ path: API_PROXY_CA, mode: '644', owner: 'root:root', content: authority }, board.read(lane, fileKey(API_PROXY_CA)))),
      goal({ kind: 'unit', unit: API_PROXY_UNIT, want: 'running', inputs: API_PROXY_INPUTS, onChange: 'reload' }),
    ],
  });
}

/** Drafts the proxies of existing nodes. A drain needs a free control plane, so these go first. The workers then update theirs while the pods move. */
export function planMemberProxies(scene: Scene, members: readonly NodeContext[], { hasDrains }: { readonly hasDrains: boolean }): void {
  const first = hasDrains ? members.filter(({ node }) => node.role === 'control-plane') : [];
  for (const context of first) planProxy(scene, context, []);
  const needs = after(...first.map(({ node }) => proxyStep(node.name)).filter((step) => scene.board.has(step)));
  for (const context of members) if (!first.includes(context)) planProxy(scene, context, needs);
}

export const tidyStep = (node: string): string => `${node}/tidy`;

/**
 * Drafts the removal of files that remain if a run was killed right after kubeadm, or if the kubelet joined without it. These are the kubelet's bootstrap token, marks of finished
 * work, and on the init node `super-admin.conf`. That key bypasses RBAC, and no node should be special.
 */
export function planTidy(scene: Scene, context: NodeContext): void {
  if (joinStateOf(scene, context) !== 'joined') return;
  const marks = [INIT_MARK, JOIN_MARK].map((path) => goal({ kind: 'absent', path, because: 'kubeadm has finished', secret: false }));
  const superAdmin = goal({ kind: 'absent', path: SUPER_ADMIN_CONF, because: 'it bypasses RBAC, and only one node has it', secret: true });
  const bootstrap = goal({ kind: 'absent', path: BOOTSTRAP_KUBELET_CONF, because: 'the kubelet has its own certificate', secret: true });
  scene.board.add({
    id: tidyStep(context.node.name),
    title: 'remove files that kubeadm no longer needs',
    on: { lane: laneOfNode(context) },
    actions: [...(context.node.role === 'control-plane' ? [superAdmin] : []), bootstrap, ...marks, ...modeActions(context.node.role, scene.defaults)],
  });
}
