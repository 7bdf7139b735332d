import { NO_ADDON_STEPS, planAddonSteps } from '../../../addons/plan/plan-addon-steps.ts';
import { after, finished, ofNodes, unrefused, type DraftNeed } from '../../board/step-handle.ts';
import { CONTROL_PLANES } from '../../board/step-types.ts';
import { planBuiltIns } from '../../built-ins/plan-built-ins.ts';
import { planKubeProxy } from '../../built-ins/plan-kubeadm-built-ins.ts';
import { appliedSettings } from '../../changes/cluster-record.ts';
import { appliedSettingsActions } from '../../changes/record-settings.ts';
import { planNodeList } from '../../nodes/plan-node-list.ts';
import { awaitPlugin, pluginWorkOf, runningAgents } from '../../planning/plugin-waits.ts';
import type { Deployment } from '../deployment.ts';
import { arrivalsOf, type Reached } from '../milestones.ts';

/**
 * Installs a network plugin that is a chart or manifests.
 * It comes after the record of the settings, which tells a later run which plugin the cluster has.
 */
export function installNetworkAddons(
  deployment: Deployment,
  { api, prepared, kubeProxy, builtIns }: Reached<'api' | 'prepared' | 'kubeProxy' | 'builtIns'>,
): Reached<'addons' | 'builtIns'> {
  const { planning, staying } = deployment;
  const needs = [...api, ...after(kubeProxy, ...builtIns.all)];
  const addons = planAddonSteps(planning, NO_ADDON_STEPS, {
    isEarly: true,
    needs,
    nodes: staying,
    prepared: (node) => prepared.get(node)?.machine,
  });
  const steps = [...addons.byName.values()];
  holdForAgents(deployment, [...api, ...after(...unrefused(steps))]);
  return {
    addons,
    builtIns: { ...builtIns, network: steps.at(-1) ?? builtIns.network, all: [...builtIns.all, ...steps] },
  };
}

/**
 * All later steps wait for the agents, because a drain must not move pods to a node whose agent restarts.
 * An upgrade always waits: an earlier run or the user may have started a rollout.
 */
function holdForAgents({ planning, upgrade }: Deployment, needs: readonly DraftNeed[]): void {
  const isDue = upgrade !== undefined || pluginWorkOf(planning)?.entry.waits === true;
  if (!isDue || runningAgents(planning).length === 0) return;
  const ready = planning.board.addMeans({
    id: 'cluster/agents-ready',
    title: 'wait for the agents of the network plugin',
    on: { anyOf: CONTROL_PLANES },
    needs,
    actions: awaitPlugin(planning),
  });
  planning.board.hold(after(ready));
}

/**
 * Installs charts and manifests when the cluster works, and removes those that have left the file.
 * An unreachable worker does not hold them up.
 */
export function installAddons(
  { planning, concerned }: Deployment,
  reached: Reached<
    'api' | 'prepared' | 'joins' | 'proofs' | 'upgraded' | 'undrained' | 'builtIns' | 'addons' | 'ready'
  >,
): Reached<'addons'> {
  const { api, prepared, upgraded, undrained, builtIns, ready } = reached;
  const needs = [
    ...api,
    ...after(...arrivalsOf(reached, concerned), ...unrefused([...upgraded, ready]), ...undrained, ...builtIns.all),
  ];
  return {
    addons: planAddonSteps(planning, reached.addons, {
      isEarly: false,
      needs,
      nodes: concerned,
      prepared: (node) => prepared.get(node)?.machine,
    }),
  };
}

/** Installs everything that needs only an API server. */
export function installBuiltIns(
  { planning, cluster, contexts, hosts, leaving, notes }: Deployment,
  { api, prepared, members }: Reached<'api' | 'prepared' | 'members'>,
): Reached<'kubeProxy' | 'builtIns' | 'addresses'> {
  const applied = appliedSettings(planning.board);
  if (applied !== undefined && applied.mtu !== planning.wide.network.mtu)
    notes.risks.push('running nodes and pods keep their old MTU. Afterwards, run kubewright node reboot for all nodes');
  // It comes first, because joins wait for it.
  const leavers = leaving.all.flatMap(({ node, keepsMachine }) => (keepsMachine ? [] : node));
  const addresses = planNodeList(planning, cluster, api, leavers);
  const kubeProxy = planKubeProxy(planning, hosts, api);
  const builtIns = planBuiltIns(planning, contexts, {
    api,
    kubeProxy,
    record: appliedSettingsActions(planning),
    images: finished(...ofNodes(prepared, members).map(({ images }) => images)),
  });
  return { kubeProxy, builtIns, addresses };
}
