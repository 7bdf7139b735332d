import type { Action } from '../../actions/action.ts';
import { operatorProblems } from '../../facts/network-agents.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import {
  after,
  byNode,
  finished,
  isPlanned,
  unrefused,
  type DraftNeed,
  type SomeStep,
  type StepsByNode,
} from '../../planners/board/step-handle.ts';
import { CONTROL_PLANES, goal, means } from '../../planners/board/step-types.ts';
import { ADDON_IMAGES, type AddonWork, type ApplyWork } from '../../planners/planning/addon-work.ts';
import { artifactRef, blobOf } from '../../planners/planning/artifact-refs.ts';
import { artifactsOf, hostIdOfNode, isControlPlane, type Planning } from '../../planners/planning/planning.ts';
import { awaitPlugin } from '../../planners/planning/plugin-waits.ts';
import { HELM } from '../../shell/addon-shell.ts';
import { addonActions, readyActions } from './addon-actions.ts';

/** The steps of charts and manifests so far. */
export interface AddonSteps {
  /** Steps that give nodes what the add-ons need. */
  readonly tools: StepsByNode;
  readonly byName: ReadonlyMap<string, SomeStep>;
}

export const NO_ADDON_STEPS: AddonSteps = { tools: new Map(), byName: new Map() };

interface Turn {
  /** The network plugin and what it needs come before the joins. All others come when the cluster works. */
  readonly isEarly: boolean;
  readonly needs: readonly DraftNeed[];
  readonly nodes: readonly NodeContext[];
  readonly prepared: (node: string) => SomeStep;
}

const on = { anyOf: CONTROL_PLANES } as const;
const isEarlyWork = (work: AddonWork): work is ApplyWork => 'isEarly' in work && work.isEarly;
const usesHelm = ({ operation, about }: AddonWork): boolean =>
  about.type === 'chart' && operation !== 'note' && operation !== 'forget';

function titleOf({ operation, name, about: { type, version } }: AddonWork): string {
  const what = `the ${type} ${name}`;
  if (operation === 'note') return `update the record of ${what}`;
  if (operation === 'forget') return `forget ${what}, whose objects stay`;
  return (
    `${operation === 'upgrade' && type === 'manifests' ? 'update' : operation} ${what}` +
    (version === '' ? '' : ` ${operation === 'upgrade' ? 'to ' : ''}${version}`)
  );
}

/** Drafts one step for each add-on whose turn it is. */
export function planAddonSteps(planning: Planning, before: AddonSteps, turn: Turn): AddonSteps {
  const { board, addonWork = [] } = planning;
  // Only the cluster shows whether a chart has to be removed.
  board.look({ probe: 'file', path: HELM, text: false });
  const due = addonWork.filter((work) => isEarlyWork(work) === turn.isEarly);
  if (due.length === 0) return before;
  const tools = byNode(
    turn.nodes,
    (context) => before.tools.get(context.node.name) ?? planTools(planning, context, turn.prepared(context.node.name)),
  );
  const byName = new Map(before.byName);
  for (const work of due) {
    const needs = [
      ...turn.needs,
      ...finished(...unrefused([...tools.values()])),
      ...after(...work.needs.map((name) => byName.get(name))),
    ];
    byName.set(
      work.name,
      board.add({
        id: `cluster/addon-${work.name}`,
        title: titleOf(work),
        on,
        needs,
        actions: despiteHolds(planning, addonActions(work)),
      }),
    );
  }
  return { tools, byName };
}

function despiteHolds({ board }: Planning, actions: readonly Planned<Action>[]): readonly Planned<Action>[] {
  const nodesDown = board.account.stayingDown().length;
  const ofOthers = board.account.otherWorkers.size > 0 && ({ hasOtherWorkers: true } as const);
  return actions.map((each) =>
    each.action.kind === 'addon-ready' && (nodesDown > 0 || ofOthers !== false)
      ? means({ ...each.action, nodesDown, ...ofOthers, ...board.account.excusedFromRollouts() })
      : each,
  );
}

/** Any control plane may run a step, so each needs Helm. Old images are unpinned while the records still name them. */
function planTools(planning: Planning, context: NodeContext, prepared: SomeStep): SomeStep {
  const { board, addonWork = [] } = planning;
  const draft = { on: { hostId: hostIdOfNode(context) }, needs: after(prepared) };
  const images = [...new Set(addonWork.flatMap(({ released }) => released))];
  const released =
    images.length === 0
      ? undefined
      : board.addMeans({
          ...draft,
          id: `${context.node.name}/unpin`,
          title: 'unpin old images',
          actions: [means({ kind: 'images-released', images })],
        });
  if (!isControlPlane(context) || !addonWork.some(usesHelm)) return released;
  const helm = artifactRef(artifactsOf(planning, context), 'helm');
  const actions = [goal({ kind: 'program', path: HELM, version: helm.version, blob: blobOf(helm) })];
  const installed = board.add({
    ...draft,
    id: `${context.node.name}/helm`,
    title: 'install Helm',
    needs: [...draft.needs, ...finished(released)],
    actions,
  });
  return isPlanned(installed) ? installed : released;
}

/**
 * Waits for the network plugin after the joins, because its operator may need two nodes.
 * Settings that an operator has rejected fail every run, although the chart is as the file says.
 */
export function planEarlyReady(planning: Planning, { byName }: AddonSteps, needs: readonly DraftNeed[]): SomeStep {
  const { board, parts, addonWork = [] } = planning;
  const early = addonWork.filter(isEarlyWork).filter(({ name }) => isPlanned(byName.get(name)));
  const cluster = board.peek();
  const isRejected =
    parts.network.isEntry === true && cluster.state === 'known' && operatorProblems(cluster.value).length > 0;
  const isDue = isRejected || early.some(({ entry }) => entry.isNetwork && entry.waits);
  const actions = [...early.flatMap(readyActions).map(means), ...(isDue ? awaitPlugin(planning) : [])];
  if (actions.length === 0) return undefined;
  return board.addMeans({
    id: 'cluster/network-ready',
    reach: 'joining',
    title: `wait for the ${isDue || planning.wide.cloudProvider === undefined ? 'network plugin' : 'cloud controller'}`,
    on,
    needs: [...needs, ...after(...early.map(({ name }) => byName.get(name)))],
    actions: despiteHolds(planning, actions),
  });
}

/** The images of add-ons that a bundle or the lock has for this node. */
export function addonImageActions(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  return [...artifactsOf(planning, context)]
    .filter(([name]) => name.startsWith(ADDON_IMAGES))
    .map(([archive, ref]) =>
      goal({
        kind: 'images',
        archive,
        blob: blobOf(ref),
        images: ref.images,
        ...(ref.sha256 === '' && { isPulled: true as const }),
      }),
    );
}
