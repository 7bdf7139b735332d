import type { Action, ActionByKind } from '../actions/action.ts';
import { networkAgentsOf } from '../facts/network-agents.ts';
import { KUBE_PROXY_WORKLOAD } from '../facts/shared-names.ts';
import { awaitOn } from './run-phases.ts';
import { calicoAgent } from './sim-agents.ts';
import { ScriptFailed, type Effect, type Work } from './work.ts';
import { OPERATED_AGENTS } from '../facts/probes/plugin-state.ts';

/** The step of a plugin ends at once. Its agents then restart one after another, while all nodes stay Ready. */
const ROLLOUT_MS = 240_000;

const isRolling = ({ world }: Work): boolean => world.clock.now() < (world.cluster?.agentsBusyUntilMs ?? 0);

/** Lets the network plugin react to an action, and records those that come while its agents restart. */
export function notePlugin(action: Action, work: Work): void {
  const { violations } = work.world;
  if (action.kind === 'addon-begun' && action.about.isNetwork) startRollout(action, work);
  if (!isRolling(work)) return;
  if (action.kind === 'node-drained') violations.push(`${action.node} is drained while the agents restart`);
  if (action.kind === 'objects-absent' && action.workload === KUBE_PROXY_WORKLOAD)
    violations.push('kube-proxy goes before the agents serve the services');
}

/** The API server accepts settings that Calico's operator rejects. The old agents then keep running. */
function startRollout({ pending }: ActionByKind['addon-begun'], { world }: Work): void {
  const { cluster, clock, operatorComplaint } = world;
  if (cluster === undefined) return;
  if (pending.some(({ kind }) => kind === 'Installation')) {
    cluster.plugin = operatorComplaint === undefined ? undefined : { complaints: [operatorComplaint] };
    if (operatorComplaint !== undefined) return;
    const agent = { ...calicoAgent(), isOperated: true, hasTypha: true } as const;
    const workload = { annotations: {}, desired: 1, ready: 1, isRolledOut: true, podNodes: [], agent };
    cluster.workloads = { ...cluster.workloads, [OPERATED_AGENTS]: { ...workload, images: [agent.image] } };
  }
  if (networkAgentsOf(cluster).length > 0) cluster.agentsBusyUntilMs = clock.now() + ROLLOUT_MS;
}

export const pluginReady: Effect<ActionByKind['plugin-ready']> = ({ isOperated, deadlineSeconds }, work) => {
  const [complaint] = work.world.cluster?.plugin?.complaints ?? [];
  if (isOperated === true && complaint !== undefined)
    throw new ScriptFailed(`the operator rejects the settings: ${complaint}`);
  return awaitOn(work, deadlineSeconds, () => !isRolling(work));
};
