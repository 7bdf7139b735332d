import type { Action } from '../../actions/action.ts';
import { configuredModeKey, kubeProxyPresenceKey, switchDueKey } from '../../facts/kube-proxy-state.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { kubeProxyModeOf } from '../../model/kube-proxy-mode.ts';
import { objectRefs } from '../../parts/object-refs.ts';
import type { RolloutGroup } from '../../model/rollout.ts';
import type { Planned } from '../../plan/plan.ts';
import { KUBE_PROXY_WORKLOAD } from '../../facts/shared-names.ts';
import type { DraftNeed, SomeStep, StepHandle } from '../board/step-handle.ts';
import { CONTROL_PLANES, goal, means, type NodeChange } from '../board/step-types.ts';
import { Turns } from '../board/turns.ts';
import { hostIdOfNode, type Planning } from '../planning/planning.ts';
import { rollOut } from '../drains/roll-out.ts';
import { kubeProxyChange } from './plan-kube-proxy.ts';
import { awaitPlugin } from '../planning/plugin-waits.ts';
import { hasOneNode } from '../drains/drain-drafts.ts';

/** What kubeadm creates next to the DaemonSet (kubeadm phases/addons/proxy). */
const OTHER_OBJECTS = objectRefs('kube-system', [
  ['ConfigMap', 'kube-proxy'],
  ['ServiceAccount', 'kube-proxy'],
  ['Role', 'kube-proxy'],
  ['RoleBinding', 'kube-proxy'],
  ['ClusterRoleBinding', 'kubeadm:node-proxier'],
]);

interface ModeChange {
  /** Nodes of the cluster that stay. */
  readonly members: readonly NodeContext[];
  readonly groups: readonly RolloutGroup[];
  readonly needs: readonly DraftNeed[];
}

export interface ModeSteps {
  /** Afterwards, new pods of kube-proxy have the new mode. */
  readonly shared: SomeStep;
  readonly last: readonly StepHandle[];
}

/**
 * Drafts the way to another mode of kube-proxy. All nodes get a mark, and then the configuration changes, which running
 * pods ignore. Each node is drained and gets a new pod, because it has no rules for services for a moment.
 * Without kube-proxy, the network plugin already serves the pods, so they stay.
 */
export function planKubeProxyMode(planning: Planning, { members, groups, needs }: ModeChange): ModeSteps {
  const { board, wide } = planning;
  const mode = kubeProxyModeOf(wide);
  const turns = new Turns(board, { needs });
  const change = sharedChange(planning);
  const title = mode === 'none' ? 'remove kube-proxy' : `give new pods of kube-proxy the mode ${mode}`;
  // The step of a chart ends before its pods have the new settings.
  const takeOver = mode === 'none' ? awaitPlugin(planning, { servesServices: true }) : [];
  const shared =
    change &&
    turns.require({
      id: 'cluster/kube-proxy-mode',
      title,
      on: { anyOf: CONTROL_PLANES },
      actions: [...takeOver, goal({ kind: 'kube-proxy-due', mode }), change],
    });
  const due = new Set(board.read(undefined, switchDueKey));
  if (due.size === 0) return { shared, last: turns.last() };
  const drains = mode !== 'none' && !hasOneNode(board);
  rollOut(planning, {
    purpose: 'kube-proxy',
    contexts: members,
    groups,
    turns,
    isDue: ({ node }) => due.has(node.name),
    drains: () => drains,
    changeOf: (context) => modeChange(planning, context),
    work: (context, own) => switchNode(planning, context, own),
  });
  return { shared, last: turns.last() };
}

/** Other settings change with the mode, also in a run that continues an interrupted one. */
function sharedChange(planning: Planning): Planned<Action> | undefined {
  const { board, wide } = planning;
  if (board.read(undefined, kubeProxyPresenceKey) !== true) return undefined;
  if (wide.kubeProxyMode === 'none')
    return goal({ kind: 'objects-absent', title: 'kube-proxy', workload: KUBE_PROXY_WORKLOAD, others: OTHER_OBJECTS });
  const { change } = kubeProxyChange(planning);
  return change && goal(change);
}

function modeChange({ wide }: Planning, { node }: NodeContext): NodeChange {
  return { node: node.name, topic: 'kube-proxy', settings: [{ subject: 'mode', to: kubeProxyModeOf(wide) }] };
}

function switchNode(planning: Planning, context: NodeContext, turns: Turns): void {
  const { board, wide, release } = planning;
  const changes = [modeChange(planning, context)];
  const node = context.node.name;
  const on = { anyOf: CONTROL_PLANES } as const;
  // A user who owns kube-proxy may have deleted it in the middle of a change.
  const mode = board.read(undefined, configuredModeKey) === undefined ? 'none' : kubeProxyModeOf(wide);
  if (mode !== 'none')
    turns.addMeans({
      id: `${node}/kube-proxy-pod`,
      title: `replace kube-proxy on ${node}`,
      on,
      changes,
      part: 'first',
      actions: [means({ kind: 'kube-proxy-replaced', node })],
    });
  turns.addMeans({
    id: `${node}/kube-proxy-rules`,
    title: mode === 'none' ? 'remove the rules of kube-proxy' : `change the rules for services to ${mode}`,
    on: { hostId: hostIdOfNode(context) },
    ...(mode === 'none' && { changes, part: 'first' }),
    actions: [means({ kind: 'kube-proxy-rules', mode, image: release.images['kube-proxy'] })],
  });
  turns.require({
    id: `${node}/kube-proxy-done`,
    title: `record the mode of kube-proxy on ${node}`,
    on,
    changes,
    part: 'last',
    actions: [goal({ kind: 'kube-proxy-switched', node })],
  });
}
