import type { Action } from '../../../actions/action.ts';
import { fileKey, unitKey } from '../../../facts/keys.ts';
import type { NodeContext } from '../../../model/cluster.ts';
import type { Planned } from '../../../plan/plan.ts';
import { finished, isPlanned, type SomeStep } from '../../board/step-handle.ts';
import { goal } from '../../board/step-types.ts';
import { hostIdOfNode, joinStateOf, type Planning } from '../../planning/planning.ts';
import type { Deployment } from '../deployment.ts';
import { kindOf } from '../../../actions/kinds.ts';
import { addonImageActions } from '../../../addons/plan/plan-addon-steps.ts';
import {
  API_PROXY_CONFIG,
  API_PROXY_INPUTS,
  API_PROXY_UNIT,
  apiProxyFiles,
  apiProxyOf,
} from '../../files/api-proxy.ts';
import { KUBELET_UNIT } from '../../files/kubelet.ts';
import { CONTAINERD_UNIT } from '../../files/runtime.ts';
import { fileOfNode } from '../../machine/file-of-node.ts';
import { ruleActions, wantedRules } from '../../machine/firewall-actions.ts';
import { keepingLogin } from '../../machine/keeping-login.ts';
import { widerFilter } from '../../machine/settings/kubelet-filter.ts';
import { imageActions } from '../../machine/prepare.ts';
import { RELOAD_FILTER } from './settings.ts';

type Actions = readonly Planned<Action>[];

/** The nodes on hold that answer, and are still members. */
export const reachedHeld = ({ planning, held }: Pick<Deployment, 'planning' | 'held'>): readonly NodeContext[] =>
  held.filter((context) => joinStateOf(planning, context) === 'joined');

/**
 * Gives nodes on hold what they need to stay in the cluster. It starts and enables no service.
 * Later steps wait for that, but also run if it fails.
 */
export function connectHeld(deployment: Deployment): object {
  const { planning } = deployment;
  const { board } = planning;
  const steps = reachedHeld(deployment).flatMap((context) => {
    const hostId = hostIdOfNode(context);
    const add = (id: string, title: string, actions: Actions): SomeStep =>
      actions.some(
        ({ role, action }) => role === 'goal' && kindOf(action).progress(board.reading(hostId)) === 'unknown',
      )
        ? undefined
        : board.add({ id: `${context.node.name}/${id}`, title, on: { hostId }, keepsConnected: true, actions });
    return [
      add('firewall', 'admit the nodes in the firewall', firewall(planning, context)),
      add('kubelet-filter', 'admit more addresses to the kubelet', kubeletFilter(planning, context)),
      add('proxy', 'update the list of API servers', apiServers(planning, context)),
      add('images', 'provide the images of DaemonSets', images(planning, context)),
    ];
  });
  board.hold(finished(...steps.filter(isPlanned)));
  return {};
}

function runs({ board }: Planning, context: NodeContext, name: string): boolean {
  const unit = board.read(hostIdOfNode(context), unitKey(name));
  return unit?.active === 'active' && unit.enabled === 'enabled';
}

function firewall(planning: Planning, context: NodeContext): Actions {
  if (planning.wide.machines?.firewall === undefined) return [];
  const rules = wantedRules(planning, 'worker', context);
  return keepingLogin(planning, context, ruleActions(planning, hostIdOfNode(context), rules, 'open'));
}

function kubeletFilter(planning: Planning, context: NodeContext): Actions {
  const hostId = hostIdOfNode(context);
  // The reload would enable the kubelet.
  const isEnabled = planning.board.read(hostId, unitKey(KUBELET_UNIT))?.enabled === 'enabled';
  return isEnabled ? [...widerFilter(planning, hostId), RELOAD_FILTER] : [];
}

const serversIn = (config: string): string => config.match(/^ *server \S+ \S+/gm)?.join() ?? '';

/** Other differences in the proxy's configuration stay as long as it lists the right servers. */
function apiServers(planning: Planning, context: NodeContext): Actions {
  const wanted = apiProxyFiles(apiProxyOf(context)).find(({ path }) => path === API_PROXY_CONFIG);
  const found = planning.board.read(hostIdOfNode(context), fileKey(API_PROXY_CONFIG));
  if (wanted === undefined || found?.type !== 'file' || found.text === undefined) return [];
  // If the text is the wanted one, an interrupted run may still owe the reload.
  if (found.text !== wanted.text && serversIn(found.text) === serversIn(wanted.text)) return [];
  const reload = goal({
    kind: 'unit',
    unit: API_PROXY_UNIT,
    want: 'running',
    inputs: API_PROXY_INPUTS,
    onChange: 'reload',
  });
  return [goal(fileOfNode(planning, context, wanted)), ...(runs(planning, context, API_PROXY_UNIT) ? [reload] : [])];
}

/** Kubernetes replaces the pods of DaemonSets on every node, and a node may be unable to pull their images. */
function images(planning: Planning, context: NodeContext): Actions {
  if (!runs(planning, context, CONTAINERD_UNIT)) return [];
  return [...imageActions(planning, context), ...addonImageActions(planning, context)];
}
