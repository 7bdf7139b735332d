import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import type { NodeContext } from '../../model/cluster.ts';
import type { BuiltInAddon, PartContext } from '../../parts/part.ts';
import type { Planned } from '../../plan/plan.ts';
import { after, type DraftNeed, type SomeStep } from '../board/step-handle.ts';
import type { Planning } from '../planning/planning.ts';
import { CONTROL_PLANES } from '../board/step-types.ts';
import { applyPart, partContext, removePart } from './part-actions.ts';
import { planDnsSettings } from './plan-dns-settings.ts';
import { coreDnsGoals } from './plan-kubeadm-built-ins.ts';

function planNetwork(planning: Planning, context: PartContext, needs: readonly DraftNeed[]): SomeStep {
  const { parts, board } = planning;
  const [plugin] = applyPart(planning, parts.network, context);
  if (plugin === undefined) return undefined;
  const isInstalled = kindOf(plugin.action).progress(board.reading()) === 'done';
  return board.add({
    id: 'cluster/network',
    title: isInstalled
      ? 'apply the defaults of kube-proxy. A new CPU request restarts its pods'
      : 'install the pod network',
    on: { anyOf: CONTROL_PLANES },
    needs,
    actions: [plugin, ...applyPart(planning, parts.kubeProxy, context)],
  });
}

/** Whether the running network plugin needs an image that members may lack. A lost one must not wait for them. */
function getsOtherImage({ parts: { network }, board, release }: Planning): boolean {
  const cluster = board.peek();
  const wanted: readonly string[] = (network.artifacts?.nodeImages ?? []).map((role) => release.images[role]);
  const running = (network.workloads ?? []).flatMap(({ name }) =>
    cluster.state === 'known' ? (cluster.value.workloads[name]?.images ?? []) : [],
  );
  return running.some((image) => !wanted.includes(image));
}

interface BuiltInNeeds {
  readonly api: readonly DraftNeed[];
  readonly kubeProxy: SomeStep;
  /** Members import the archive of an add-on first. Nodes that join have it by then. */
  readonly images: readonly DraftNeed[];
  /** They record the applied settings, and run first. */
  readonly record: readonly Planned<Action>[];
}

export interface BuiltInSteps {
  /** Writes kubewright's ConfigMap. */
  readonly record: SomeStep;
  readonly network: SomeStep;
  /** The steps of all add-ons, with that of the network. */
  readonly all: readonly SomeStep[];
}

/**
 * Drafts the pod network and the other built-ins, and removes those that are switched off.
 * They start while nodes still join.
 */
export function planBuiltIns(
  planning: Planning,
  nodes: readonly NodeContext[],
  { api, kubeProxy, images, record }: BuiltInNeeds,
): BuiltInSteps {
  const { parts, board } = planning;
  const context = partContext(planning, nodes);
  const on = { anyOf: CONTROL_PLANES } as const;
  const actions = [...record, ...coreDnsGoals(planning), ...applyPart(planning, parts.dns, context)];
  const title =
    parts.dns.owner === 'user' ? 'record the settings' : 'record the settings, and spread CoreDNS over the nodes';
  const dns = board.add({ id: 'cluster/dns', title, on, needs: api, actions });
  const dnsSettings = planDnsSettings(planning, nodes, [...api, ...after(dns)]);
  const network = planNetwork(planning, context, [
    ...api,
    ...after(kubeProxy),
    ...(getsOtherImage(planning) ? images : []),
  ]);
  const draftOf = (addon: BuiltInAddon) => ({
    id: `cluster/${addon.name}`,
    on,
    needs: addon.artifacts?.archive === undefined ? api : [...api, ...images],
  });
  const isPlain = ({ hasOwnPhases }: BuiltInAddon): boolean => hasOwnPhases !== true;
  const installed = parts.addons
    .filter(isPlain)
    .map((addon) =>
      board.add({ ...draftOf(addon), title: addon.steps.install, actions: applyPart(planning, addon, context) }),
    );
  const removed = parts.unwanted
    .filter(isPlain)
    .map((addon) =>
      board.add({ ...draftOf(addon), title: addon.steps.remove, actions: removePart(planning, addon, context) }),
    );
  return { record: dns, network, all: [dns, dnsSettings, network, ...installed, ...removed] };
}
