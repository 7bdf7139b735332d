import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import { DRAINED_ANNOTATION, type ClusterFacts } from '../../facts/cluster-facts.ts';
import type { NodeMaintenance } from '../../facts/workloads/judge-maintenance.ts';
import { lacking } from '../../facts/workloads/amounts.ts';
import { staticPodIn } from '../../facts/workloads/static-pod.ts';
import type { Pod } from '../../facts/workloads/workload-facts.ts';
import type { Cluster, ClusterNode } from '../../model/cluster.ts';
import { toHostId, type HostId } from '../../plan/plan.ts';
import type { DeployPlan, DeployStep } from '../../planners/board/step-types.ts';
import type { Removal } from '../../planners/changes/departures.ts';
import { readYaml } from '../../facts/read-yaml.ts';
import { isFields, type Fields } from '../../util/fields.ts';
import { kubeletConfiguration } from '../../planners/documents/kubeadm-shared.ts';
import type { Features } from '../../model/features.ts';
import { reservationFor, sizeOf } from '../../model/reservation.ts';
import { mergePatch } from '../../planners/settings/merge-patch.ts';
import { KUBELET_CONFIG } from '../../facts/kubernetes-paths.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { writtenManifests, type WrittenManifest } from './written-manifests.ts';

export interface PlanBackground {
  readonly cluster: Cluster;
  /** Those that the cluster has after the plan. */
  readonly defaults: Features;
  readonly nodes: ClusterFacts['nodes'];
  readonly hosts: Snapshot['hosts'];
  readonly removals: readonly Removal[];
  /** The last run did not end. Its drains may have used budgets up, until the new pods are ready. */
  readonly hasCrashed: boolean;
}

const RESTARTS_KUBELET = /\bkubelet\b(?!-)/;

/**
 * What a plan does to the pods of each node of the cluster.
 * It follows from the actions, so no planner can forget to say it.
 */
export function maintenanceOf(plan: DeployPlan, background: PlanBackground): readonly NodeMaintenance[] {
  const [{ steps, texts }, { nodes, removals, hasCrashed }] = [plan, background];
  const found = new Map<string, NodeMaintenance>(
    removals.map((removal) => [removal.node, { node: removal.node, leaves: leavingOf(removal) }]),
  );
  const isContinued =
    hasCrashed || removals.some(({ node }) => nodes[node]?.annotations[DRAINED_ANNOTATION] !== undefined);
  const desired = new Map(background.cluster.nodes.map((node) => [toHostId(node.name), node]));
  const drained = new Set<string>();
  const note = (node: string, change: (now: NodeMaintenance) => Partial<NodeMaintenance>): void => {
    const now = found.get(node) ?? { node };
    if (Object.hasOwn(nodes, node)) found.set(node, { ...now, ...change(now) });
  };
  const read = (step: DeployStep, action: Action): void => {
    if (action.kind === 'node-returned') drained.delete(action.node);
    if (action.kind === 'node-drained' || action.kind === 'node-out-of-service') {
      const how = action.kind === 'node-drained' ? 'evicts' : 'releases';
      drained.add(action.node);
      note(action.node, ({ drain, leaves }) => ({
        drain: drain ?? {
          how,
          together: step.id,
          canWait: leaves === undefined || isContinued,
          keepsSystemPods: 'keepsSystemPods' in action,
          keeps: 'keeps' in action ? action.keeps : undefined,
        },
      }));
    }
    if (!('hostId' in step.on) || !Object.hasOwn(nodes, step.on.hostId)) return;
    const node = step.on.hostId;
    if (!RESTARTS_KUBELET.test(kindOf(action).details().restarts ?? '')) return;
    note(node, ({ restart }) => {
      const config = newConfig(step, texts, background, desired.get(node));
      if (restart !== undefined && config === undefined) return {};
      return {
        restart: {
          config,
          was: config && configOn(background.hosts[node]),
          isDrained: drained.has(node) || nodes[node]?.annotations[DRAINED_ANNOTATION] === 'true',
        },
      };
    });
  };
  for (const step of steps) for (const { action } of step.actions) read(step, action);
  for (const [node, manifests] of Map.groupBy(writtenManifests(plan, background.hosts), (each) => each.node)) {
    const staticPods = growingPods(manifests);
    if (staticPods !== undefined) note(node, () => ({ staticPods }));
  }
  return [...found.values()];
}

/** The static pods that these manifests start. Undefined unless one requests more than the pod that it replaces. */
function growingPods(manifests: readonly WrittenManifest[]): readonly Pod[] | undefined {
  const changes = manifests.flatMap(({ node, text, before }) => {
    const pod = staticPodIn(text, node);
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

function configOn(host: Snapshot['hosts'][HostId] | undefined): Fields | undefined {
  const file = host?.state === 'known' ? host.value.files[KUBELET_CONFIG] : undefined;
  const config = file?.type === 'file' ? readYaml(file.text ?? '') : undefined;
  return isFields(config) ? config : undefined;
}

/** The configuration that a step gives to its kubelet. In an upgrade, kubeadm writes that of the cluster file. */
function newConfig(
  { actions }: DeployStep,
  texts: DeployPlan['texts'],
  { cluster, defaults, hosts }: PlanBackground,
  node: ClusterNode | undefined,
): Fields | undefined {
  const [written] = actions.flatMap(({ action }) =>
    action.kind === 'kubelet-settings' ? [readYaml(texts[action.content.text] ?? '')] : [],
  );
  if (isFields(written)) return written;
  if (node === undefined || !actions.some(({ action }) => action.kind === 'kubelet-version')) return undefined;
  const shared = kubeletConfiguration(cluster.wide, defaults) as unknown as Fields;
  const config = mergePatch(shared, node.kubeletConfig.openFor(node.name));
  const host = hosts[toHostId(node.name)];
  if (!defaults.has('reserved-resources') || host?.state !== 'known') return config;
  return { kubeReserved: reservationFor(sizeOf(host.value.platform), config), ...config };
}
