import { droppedSettingsKey, type Leftovers } from '../../actions/kinds/node-settings.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { DraftNeed, SomeStep, StepHandle } from '../board/step-handle.ts';
import type { Planning } from '../planning/planning.ts';
import { CONTROL_PLANES, goal, type Pool, type Draft } from '../board/step-types.ts';

/** The step that lets a node take pods again after a drain. */
export function returnDraft(node: string, title: string, pool: Pool): Draft {
  return {
    id: `${node}/return`,
    title,
    reach: { node },
    on: { anyOf: pool },
    actions: [goal({ kind: 'node-returned', node })],
  };
}

/** Drafts the return of a node that an earlier run drained, and that stays in the cluster. */
export function planReturn({ board }: Planning, { node }: NodeContext, api: readonly DraftNeed[]): StepHandle {
  return board.add({
    ...returnDraft(node.name, `uncordon ${node.name}, which an earlier run drained`, CONTROL_PLANES),
    needs: api,
  });
}

const NOTHING_LEFT: Leftovers = { dropLabels: [], dropTaints: [], isRecorded: false, dropsAnnotations: false };

/** Drafts labels and taints of a Node object. Does nothing if the file has none and none of kubewright's are left. */
export function planNodeSettings(planning: Planning, { node }: NodeContext, needs: readonly DraftNeed[]): SomeStep {
  const labels = node.labels.openFor(node.name);
  const taints = node.taints.openFor(node.name);
  const { dropLabels, dropTaints, isRecorded, dropsAnnotations } =
    planning.board.read(undefined, droppedSettingsKey(node.name, labels, taints)) ?? NOTHING_LEFT;
  if (Object.keys(labels).length + taints.length === 0 && !isRecorded) return undefined;
  const action = {
    kind: 'node-settings',
    node: node.name,
    labels,
    taints,
    dropLabels,
    dropTaints,
    ...(dropsAnnotations && { dropsAnnotations }),
  } as const;
  return planning.board.add({
    id: `${node.name}/settings`,
    title: 'set labels and taints',
    reach: { node: node.name },
    on: { anyOf: CONTROL_PLANES },
    needs,
    actions: [goal(action)],
  });
}
