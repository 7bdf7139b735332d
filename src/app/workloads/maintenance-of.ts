import { MACHINE, type NodeEffect } from '../../actions/effects.ts';
import { kindOf, nodeEffectsOf } from '../../actions/kinds.ts';
import { DRAINED_ANNOTATION, type ClusterFacts } from '../../facts/cluster-facts.ts';
import type { NodeMaintenance } from '../../facts/workloads/judge-maintenance.ts';
import { lacking } from '../../facts/workloads/amounts.ts';
import { staticPodIn } from '../../facts/workloads/static-pod.ts';
import type { Cluster } from '../../model/cluster.ts';
import { toHostId, type HostId } from '../../plan/plan.ts';
import type { DeployPlan, DeployStep } from '../../planners/board/step-types.ts';
import type { Removal } from '../../planners/changes/departures.ts';
import { readYaml } from '../../facts/read-yaml.ts';
import { isFields, type Fields } from '../../util/fields.ts';
import { kubeletConfiguration } from '../../planners/documents/kubeadm-shared.ts';
import { reservationFor, sizeOf } from '../../model/reservation.ts';
import { mergePatch } from '../../planners/settings/merge-patch.ts';
import { KUBELET_CONFIG, MANIFESTS_DIR } from '../../facts/kubernetes-paths.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import { DraftBoard } from '../../planners/board/draft-board.ts';
import { wantedDefaults } from '../../planners/changes/cluster-record.ts';
import { overwrittenFiles, type OverwrittenFile } from './overwritten-files.ts';
import type { Features } from '../../model/features.ts';
import { textOfFile } from '../../facts/applied-copy.ts';

export interface PlanBackground {
  readonly cluster: Cluster | undefined;
  readonly snapshot: Snapshot;
  readonly nodes: ClusterFacts['nodes'];
  readonly removals: readonly Removal[];
  /** The last run did not end. Its drains may have used budgets up, until the new pods are ready. */
  readonly hasCrashed: boolean;
}

const KEEPS_NONE = { keepsSystemPods: false, keeps: undefined };
const STARTS_KUBELET: readonly string[] = [NODE_SERVICES.kubelet, MACHINE];

/**
 * Lists the drains, taints and restarts of a plan in their order.
 * It follows from the effects of the actions, so no planner can forget to say it.
 */
export function maintenanceOf(plan: DeployPlan, background: PlanBackground): readonly NodeMaintenance[] {
  const [{ steps, texts }, { cluster, snapshot, nodes, removals, hasCrashed }] = [plan, background];
  const leaving = new Map(removals.map((removal) => [removal.node, leavingOf(removal)]));
  const isContinued =
    hasCrashed || removals.some(({ node }) => nodes[node]?.annotations[DRAINED_ANNOTATION] !== undefined);
  const generatedConfig = configsOfFile(cluster, snapshot);
  const found: NodeMaintenance[] = [];
  const [drained, judged, restarted, growing] = [
    new Set<string>(),
    new Set<string>(),
    new Set<string>(),
    new Set<string>(),
  ];
  const follow = (effect: NodeEffect, { id }: DeployStep): void => {
    const { node } = effect;
    if (effect.does === 'returns') drained.delete(node);
    if (effect.does === 'taints' && effect.taints.some((taint) => taint.effect === 'NoExecute'))
      found.push({ node, taints: effect.taints });
    if (effect.does !== 'evicts' && effect.does !== 'releases') return;
    drained.add(node);
    if (judged.has(node)) return;
    judged.add(node);
    const [how, { keepsSystemPods = false, keeps }] = [effect.does, effect.does === 'evicts' ? effect : KEEPS_NONE];
    const leaves = leaving.get(node);
    const drain = { how, together: id, canWait: leaves === undefined || isContinued, keepsSystemPods, keeps };
    found.push({ node, drain, ...(leaves && { leaves }) });
  };
  /** A kubelet reads its new configuration when it starts next. */
  const unread = new Map<string, OverwrittenFile>();
  const restart = (node: HostId): void => {
    const file = unread.get(node);
    const config = file && (file.text === undefined ? generatedConfig(node) : fieldsIn(file.text));
    const isDrained = drained.has(node) || nodes[node]?.annotations[DRAINED_ANNOTATION] === 'true';
    unread.delete(node);
    if (config !== undefined || !restarted.has(node))
      found.push({ node, restart: { config, was: config && configOn(snapshot.hosts[node]), isDrained } });
    restarted.add(node);
  };
  const start = ({ node, text, before }: OverwrittenFile): void => {
    const pod = text === undefined ? undefined : staticPodIn(text, node);
    if (pod === undefined) return;
    if (lacking(pod.requests, staticPodIn(before, node)?.requests ?? {}).length > 0) growing.add(node);
    found.push({ node, staticPods: [pod] });
  };
  for (const step of steps) {
    const { on, actions } = step;
    for (const effect of nodeEffectsOf(actions)) follow(effect, step);
    if (!('hostId' in on) || !Object.hasOwn(nodes, on.hostId)) continue;
    const files = overwrittenFiles({ steps: [step], texts }, snapshot.hosts);
    for (const file of files) if (file.path === KUBELET_CONFIG) unread.set(file.node, file);
    const units = actions.flatMap(({ action }) => kindOf(action).restarts());
    if (units.some((unit) => STARTS_KUBELET.includes(unit))) restart(on.hostId);
    for (const file of files) if (file.path.startsWith(`${MANIFESTS_DIR}/`)) start(file);
  }
  const matters = ({ node, drain, staticPods }: NodeMaintenance): boolean =>
    Object.hasOwn(nodes, node) &&
    (drain !== undefined || !leaving.has(node)) &&
    (staticPods === undefined || growing.has(node));
  const undrained = [...leaving].filter(([node]) => !judged.has(node) || !Object.hasOwn(nodes, node));
  return [...undrained.map(([node, leaves]) => ({ node, leaves })), ...found.filter(matters)];
}

/** Local volumes are bound to the name of a node, and lie on its machine. They need both. */
function leavingOf({ node, hostId, successor, consent }: Removal): NonNullable<NodeMaintenance['leaves']> {
  return {
    forGood: successor !== node,
    keepsDisks: successor === node && hostId === toHostId(node) && consent === 'rejoin',
  };
}

function fieldsIn(text: string): Fields | undefined {
  const config = readYaml(text);
  return isFields(config) ? config : undefined;
}

const configOn = (host: Snapshot['hosts'][HostId] | undefined): Fields | undefined =>
  fieldsIn(textOfFile(host?.state === 'known' ? host.value.files[KUBELET_CONFIG] : undefined));

/** Returns a function for the configuration that kubeadm generates for a kubelet. It is that of the cluster file. */
function configsOfFile(cluster: Cluster | undefined, snapshot: Snapshot): (hostId: HostId) => Fields | undefined {
  if (cluster === undefined) return () => undefined;
  const desired = new Map(cluster.nodes.map((node) => [toHostId(node.name), node]));
  let defaults: Features | undefined;
  return (hostId) => {
    const [node, host] = [desired.get(hostId), snapshot.hosts[hostId]];
    if (node === undefined) return undefined;
    defaults ??= wantedDefaults(new DraftBoard(snapshot), cluster.wide);
    const shared = kubeletConfiguration(cluster.wide, defaults) as unknown as Fields;
    const config = mergePatch(shared, node.kubeletConfig.openFor(node.name));
    if (!defaults.has('reserved-resources') || host?.state !== 'known') return config;
    return { kubeReserved: reservationFor(sizeOf(host.value.platform), config), ...config };
  };
}
