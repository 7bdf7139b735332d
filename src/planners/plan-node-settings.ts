import type { Action } from '../actions/action.ts';
import type { Need, Planned } from '../plan/plan.ts';
import type { Leftovers } from '../actions/kinds/node-settings.ts';
import { droppedSettingsKey } from '../actions/kinds/node-settings.ts';
import type { NodeContext } from '../model/cluster.ts';
import type { Scene } from './scene.ts';
import { CONTROL_PLANES, after, goal } from './step-types.ts';
import { joinStep, proveStep } from './join.ts';
import { mendSteps } from './mend-member.ts';

export const nodeSettingsStep = (node: string): string => `${node}/settings`;
export const returnStep = (node: string): string => `${node}/return`;
export const returnActions = (node: string): readonly Planned<Action>[] => [goal({ kind: 'node-returned', node })];

/** Drafts the return of a node that an earlier run drained, and that stays in the cluster. */
export function planReturn({ board }: Scene, { node }: NodeContext, api: readonly Need[]): void {
  board.add({ id: returnStep(node.name), title: 'accept pods again', on: { anyOf: CONTROL_PLANES }, needs: api, actions: returnActions(node.name) });
}

const NOTHING_LEFT: Leftovers = { dropLabels: [], dropTaints: [], isRecorded: false, dropsAnnotations: false };

/** Drafts labels and taints of a Node object. Does nothing if the file has none and none of kubewright's are left, or if the step is planned. */
export function planNodeSettings(scene: Scene, { node }: NodeContext, api: readonly Need[]): void {
  if (scene.board.has(nodeSettingsStep(node.name))) return;
  const labels = node.labels.openFor(node.name);
  const taints = node.taints.openFor(node.name);
  const { dropLabels, dropTaints, isRecorded, dropsAnnotations } = scene.board.read(undefined, droppedSettingsKey(node.name, labels, taints)) ?? NOTHING_LEFT;
  if (Object.keys(labels).length + taints.length === 0 && !isRecorded) return;
  const action = { kind: 'node-settings', node: node.name, labels, taints, dropLabels, dropTaints, ...(dropsAnnotations && { dropsAnnotations }) } as const;
  scene.board.add({
    id: nodeSettingsStep(node.name),
    title: 'set labels and taints',
    on: { anyOf: CONTROL_PLANES },
    needs: [...api, ...after(...mendSteps(node.name), joinStep(node.name), proveStep(node.name))],
    actions: [goal(action)],
  });
}
