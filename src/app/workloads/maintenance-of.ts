import { MACHINE, type NodeEffect } from '../../actions/effects.ts';
import { kindOf, nodeEffectsOf } from '../../actions/kinds.ts';
import { DRAINED_ANNOTATION, type ClusterFacts } from '../../facts/cluster-facts.ts';
import type { NodeMaintenance } from '../../facts/workloads/judge-maintenance.ts';
import { lacking } from '../../facts/workloads/amounts.ts';
import { staticPodIn } from '../../facts/workloads/static-pod.ts';
import type { Pod } from '../../facts/workloads/workload-facts.ts';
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
const STARTS_KUBELET: readonly string[] = [NODE_SERVICES.kubelet, 'kubelet', MACHINE];

/**
 * What a plan does to the pods of each node of the cluster.
 * It follows from the effects of the actions, so no planner can forget to say it.
 */
export function maintenanceOf(plan: DeployPlan, background: PlanBackground): readonly NodeMaintenance[] {
  const [{ steps, texts }, { cluster, snapshot, nodes, removals, hasCrashed }] = [plan, background];
  const found = new Map<string, NodeMaintenance>(
    removals.map((removal) => [removal.node, { node: removal.node, leaves: leavingOf(removal) }]),
  );
  const isContinued =
    hasCrashed || removals.some(({ node }) => nodes[node]?.annotations[DRAINED_ANNOTATION] !== undefined);
  const generatedConfig = configsOfFile(cluster, snapshot);
  const drained = new Set<string>();
  const note = (node: string, change: (now: NodeMaintenance) => Partial<NodeMaintenance>): void => {
    const now = found.get(node) ?? { node };
    if (Object.hasOwn(nodes, node)) found.set(node, { ...now, ...change(now) });
  };
  const follow = (effect: NodeEffect, { id }: DeployStep): void => {
    if (effect.does === 'returns') drained.delete(effect.node);
    if (effect.does !== 'evicts' && effect.does !== 'releases') return;
    const [how, { keepsSystemPods = false, keeps }] = [effect.does, effect.does === 'evicts' ? effect : KEEPS_NONE];
    drained.add(effect.node);
    note(effect.node, ({ drain, leaves }) => ({
      drain: drain ?? { how, together: id, canWait: leaves === undefined || isContinued, keepsSystemPods, keeps },
    }));
  };
  /** A kubelet reads its new configuration when it starts next. */
  const unread = new Map<string, OverwrittenFile>();
  const restart = (node: HostId): void => {
    const file = unread.get(node);
    const config = file && (file.text === undefined ? generatedConfig(node) : fieldsIn(file.text));
    const isDrained = drained.has(node) || nodes[node]?.annotations[DRAINED_ANNOTATION] === 'true';
    unread.delete(node);
    note(node, (now) =>
      now.restart !== undefined && config === undefined
        ? {}
        : { restart: { config, was: config && configOn(snapshot.hosts[node]), isDrained } },
    );
  };
  const manifests: OverwrittenFile[] = [];
  for (const step of steps) {
    const { on, actions } = step;
    for (const effect of nodeEffectsOf(actions)) follow(effect, step);
    if (!('hostId' in on) || !Object.hasOwn(nodes, on.hostId)) continue;
    for (const file of overwrittenFiles({ steps: [step], texts }, snapshot.hosts)) {
      if (file.path === KUBELET_CONFIG) unread.set(file.node, file);
      if (file.path.startsWith(`${MANIFESTS_DIR}/`)) manifests.push(file);
    }
    const units = actions.flatMap(({ action }) => kindOf(action).restarts());
    if (units.some((unit) => STARTS_KUBELET.includes(unit))) restart(on.hostId);
  }
  for (const [node, own] of Map.groupBy(manifests, (each) => each.node)) {
    const staticPods = growingPods(own);
    if (staticPods !== undefined) note(node, () => ({ staticPods }));
  }
  return [...found.values()];
}

/** The static pods that these manifests start. Undefined unless one requests more than the pod that it replaces. */
function growingPods(manifests: readonly OverwrittenFile[]): readonly Pod[] | undefined {
  const changes = manifests.flatMap(({ node, text, before }) => {
    const pod = text === undefined ? undefined : staticPodIn(text, node);
    return pod === undefined ? [] : [{ pod, old: staticPodIn(before, node) }];
  });
  const grows = changes.some(({ pod, old }) => lacking(pod.requests, old?.requests ?? {}).length > 0);
  return grows ? changes.map(({ pod }) => pod) : undefined;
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
