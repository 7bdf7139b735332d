import type { Action } from '../../../actions/action.ts';
import { TRIED_ENTRY, triedNames } from '../../../facts/recorded-features.ts';
import { NO_FEATURES, canBeTried, without, type Features } from '../../../model/features.ts';
import type { Planned } from '../../../plan/plan.ts';
import type { DraftBoard } from '../../board/draft-board.ts';
import { after } from '../../board/step-handle.ts';
import { CONTROL_PLANES, goal } from '../../board/step-types.ts';
import { appliedSettingsAction } from '../../built-ins/plan-built-ins.ts';
import { appliedSettings, defaultsOfCluster, triedDefaults } from '../../changes/cluster-record.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

/** Records new defaults as tried, before a control plane has them in its copy of the settings. */
export function tryDefaults({ planning, isRunning }: Deployment, { api }: Reached<'api'>): object {
  const { board, defaults } = planning;
  // If the first run has died before it recorded anything, there is no ConfigMap.
  if (!isRunning || appliedSettings(board) === undefined) return {};
  const added = [...without(defaults, defaultsOfCluster(board))].filter(canBeTried);
  if (added.length === 0) return {};
  const step = board.add({
    id: 'cluster/try-defaults',
    title: `record that the cluster tries ${added.join(', ')}`,
    on: { anyOf: CONTROL_PLANES },
    needs: api,
    actions: [triedList([...namesIn(board), ...added])],
  });
  board.hold(after(step));
  return {};
}

/**
 * Ends trials when all other steps have succeeded. The cluster keeps a default once every node has it.
 * A default that has left the file waits for no node, because later plans undo it wherever it is left.
 */
export function settleDefaults(deployment: Deployment, { api }: Reached<'api'>): object {
  const { planning } = deployment;
  const { board, defaults } = planning;
  const tried = triedDefaults(board);
  const dropped = without(tried, defaults);
  const open: Features = reachesAllNodes(deployment) ? NO_FEATURES : without(tried, dropped);
  const ending: ReadonlySet<string> = without(tried, open);
  if (ending.size === 0) return {};
  const kept = [...without(without(tried, open), dropped)];
  board.add({
    id: 'cluster/defaults',
    title:
      kept.length > 0 ? `record that all nodes have ${kept.join(', ')}` : `end the trial of ${[...dropped].join(', ')}`,
    on: { anyOf: CONTROL_PLANES },
    needs: [...api, ...after(...board.planned())],
    actions: [appliedSettingsAction(planning, open), triedList(namesIn(board).filter((name) => !ending.has(name)))],
  });
  return {};
}

function reachesAllNodes({ planning: { board }, isTrial, contexts }: Deployment): boolean {
  return !isTrial && contexts.every(({ node }) => board.account.takesTurns(node.name)) && board.refused().length === 0;
}

function namesIn(board: DraftBoard): readonly string[] {
  const cluster = board.peek();
  return cluster.state === 'known' ? triedNames(cluster.value) : [];
}

const triedList = (names: readonly string[]): Planned<Action> =>
  goal({ kind: 'entry-recorded', entry: TRIED_ENTRY, text: names.join(' ') });
