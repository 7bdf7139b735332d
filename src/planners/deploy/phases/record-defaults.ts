import type { Action } from '../../../actions/action.ts';
import { TRIED_ENTRY, triedNames } from '../../../facts/recorded-features.ts';
import type { NodeContext } from '../../../model/cluster.ts';
import { canBeTried, without } from '../../../model/features.ts';
import type { Planned } from '../../../plan/plan.ts';
import type { DraftBoard } from '../../board/draft-board.ts';
import { after } from '../../board/step-handle.ts';
import { CONTROL_PLANES, goal } from '../../board/step-types.ts';
import { appliedSettingsActions } from '../../changes/record-settings.ts';
import { appliedSettings, defaultsOfCluster, lostDefaults, triedDefaults } from '../../changes/cluster-record.ts';
import { isControlPlane } from '../../planning/planning.ts';
import type { Deployment } from '../deployment.ts';
import type { Reached } from '../milestones.ts';

/** Records new defaults as tried, before a control plane has them in its copy of the settings. */
export function tryDefaults({ planning, isRunning }: Deployment, { api }: Reached<'api'>): object {
  const { board, defaults } = planning;
  // If the first run has died before it recorded anything, there is no ConfigMap.
  if (!isRunning || appliedSettings(board) === undefined) return {};
  const added = [...without(without(defaults, defaultsOfCluster(board)), lostDefaults(board))].filter(canBeTried);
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
 * A default that has left the file waits for no worker, because later plans undo it wherever it is left.
 * It waits for the control planes, whose copies would otherwise show it as lost.
 */
export function settleDefaults(deployment: Deployment, { api }: Reached<'api'>): object {
  const { planning, contexts, isTrial } = deployment;
  const { board, defaults } = planning;
  const tried = triedDefaults(board);
  if (tried.size === 0) return {};
  const isEverywhere = !isTrial && board.refused().length === 0 && reachesAll(deployment, contexts);
  const kept = isEverywhere ? [...tried].filter((name) => defaults.has(name)) : [];
  const dropped = reachesAll(deployment, contexts.filter(isControlPlane)) ? [...without(tried, defaults)] : [];
  const ending = new Set([...kept, ...dropped]);
  if (ending.size === 0) return {};
  const left = namesIn(board).filter((name) => !(ending as ReadonlySet<string>).has(name));
  board.add({
    id: 'cluster/defaults',
    title: kept.length > 0 ? `record that all nodes have ${kept.join(', ')}` : `end the trial of ${dropped.join(', ')}`,
    on: { anyOf: CONTROL_PLANES },
    needs: [...api, ...after(...board.planned())],
    actions: [...appliedSettingsActions(planning, without(tried, ending)), triedList(left)],
  });
  return {};
}

/** Whether the plan has all the steps that these nodes need, and a failure of one stops the steps after it. */
function reachesAll({ planning: { board } }: Deployment, nodes: readonly NodeContext[]): boolean {
  const refused = new Set<string | undefined>(board.refused().map(({ hostId }) => hostId));
  return nodes.every(({ node: { name } }) => board.account.standingOf(name).is === 'free' && !refused.has(name));
}

function namesIn(board: DraftBoard): readonly string[] {
  const cluster = board.peek();
  return cluster.state === 'known' ? triedNames(cluster.value) : [];
}

const triedList = (names: readonly string[]): Planned<Action> =>
  goal({ kind: 'entry-recorded', entry: TRIED_ENTRY, text: names.join(' ') });
