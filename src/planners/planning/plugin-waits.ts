import type { Action } from '../../actions/action.ts';
import { foundNetworkOf } from '../../facts/found-network.ts';
import type { FoundAgent } from '../../model/network-agent.ts';
import type { Planned } from '../../plan/plan.ts';
import { means } from '../board/step-types.ts';
import type { ApplyWork } from './addon-work.ts';
import type { Planning } from './planning.ts';
import { OPERATED_AGENTS } from '../../facts/probes/plugin-state.ts';

/** A node may have to pull the images. */
export const AGENT_SECONDS = 600;

/** The change of the entry that is the network plugin, if this plan has one. */
export const pluginWorkOf = ({ addonWork = [] }: Planning): ApplyWork | undefined =>
  addonWork.find((work): work is ApplyWork => 'entry' in work && work.entry.isNetwork);

/** The plugin's agents that exist before the run. kubewright's own flannel is not among them. */
export function runningAgents({ board, parts: { found = [] } }: Planning): readonly FoundAgent[] {
  const { agents = [] } = foundNetworkOf(board.peek()) ?? {};
  return agents.filter(({ role, workload }) => role === 'plugin' && found.some(({ name }) => name === workload));
}

/** Waits for the agents that run, and for those that the plan installs. Empty if there are none. */
export function awaitPlugin(
  planning: Planning,
  how: { readonly servesServices?: true } = {},
): readonly Planned<Action>[] {
  const [work, running] = [pluginWorkOf(planning), runningAgents(planning)];
  const coming = (work?.workloads ?? []).filter(({ kind }) => kind === 'DaemonSet');
  const isOperated =
    running.some((agent) => agent.isOperated === true) ||
    planning.parts.network.name === 'calico' ||
    work?.pending.some(({ apiVersion, kind }) => `${apiVersion}/${kind}` === 'operator.tigera.io/v1/Installation') ===
      true;
  const names = new Set([
    ...running.map(({ workload }) => workload),
    ...coming.map(({ namespace = '', name }) => `${namespace}/DaemonSet/${name}`),
    ...(isOperated ? [OPERATED_AGENTS] : []),
  ]);
  if (names.size === 0) return [];
  const deadlineSeconds = Math.max(AGENT_SECONDS, work?.entry.timeoutSeconds ?? 0);
  const agents = [...names].sort();
  const rest = { ...(isOperated && { isOperated }), ...how, ...planning.board.account.excusedFromRollouts() };
  return [means({ kind: 'plugin-ready', agents, ...rest, deadlineSeconds })];
}
