import type { DrainPolicy } from '../../model/rollout.ts';
import { judgeKubeletRestart } from './admission.ts';
import { allocatableWith } from './allocatable.ts';
import type { Concern } from './concern.ts';
import { judgeDrain, type DrainVerdict } from './judge-drain.ts';
import { judgeLocalVolumes } from './local-volumes.ts';
import { Placement, Places } from './placement.ts';
import type { Budget, Place, WorkloadFacts } from './workload-facts.ts';
import { WorkloadIndex } from './workload-index.ts';

type KubeletConfig = Readonly<Record<string, unknown>>;

/** What a plan does to one node. */
export interface NodeMaintenance {
  readonly node: string;
  /** `together`: drains with the same text overlap, so their nodes take no pods from each other. */
  readonly drain?: { readonly how: 'evicts' | 'releases'; readonly together: string; readonly canWait: boolean };
  /** `forGood`: no node of this name takes pods afterwards. */
  readonly leaves?: { readonly forGood: boolean; readonly keepsDisks: boolean };
  /**
   * `config`: the new KubeletConfiguration, if it changes. `was`: the old one.
   * `isDrained`: only while the node is drained.
   */
  readonly restart?: {
    readonly config: KubeletConfig | undefined;
    readonly was?: KubeletConfig | undefined;
    readonly isDrained: boolean;
  };
}

export interface Maintenance {
  readonly nodes: readonly NodeMaintenance[];
  /** Nodes that join before a node leaves, and nodes whose labels or taints the plan changes by then. */
  readonly arrivals: readonly Place[];
  readonly policy: DrainPolicy;
  /** Nodes that the plan uncordons or removes. That ends a drain of an interrupted run. */
  readonly finishes?: ReadonlySet<string>;
}

export interface NodeVerdict extends DrainVerdict {
  readonly node: string;
  readonly operation: 'drain' | 'removal' | 'kubelet-restart';
}

const NOTHING: DrainVerdict = { moves: [], concerns: [], unmanaged: [] };

/**
 * Judges what drains, removals and restarts of kubelets do to the pods and volumes of each node.
 * Each drain is judged for the pods that its node has now. A restart that ends no pod is left out.
 */
export function judgeMaintenance(
  { nodes, arrivals, policy, finishes }: Maintenance,
  facts: WorkloadFacts,
): readonly NodeVerdict[] {
  const index = new WorkloadIndex(facts, finishes);
  const present = new Places(index, facts.nodes);
  const later =
    arrivals.length === 0
      ? present
      : new Places(index, [...new Map([...facts.nodes, ...arrivals].map((place) => [place.name, place])).values()]);
  const placementOf = placements(nodes, present, later);
  const gone = new Set(nodes.flatMap(({ node, leaves }) => (leaves?.keepsDisks === false ? [node] : [])));
  const staying = facts.nodes.filter(({ name }) => !gone.has(name));
  // The judgement of their pod names these.
  const ephemeral = new Set(
    facts.pods.flatMap(({ namespace, name, ephemerals }) =>
      ephemerals.map((volume) => `${namespace}/${name}-${volume}`),
    ),
  );
  const lasting = facts.volumes.filter(({ claim }) => !ephemeral.has(claim));
  const spentForGood = new Map<Budget, number>();
  return nodes.flatMap((maintenance): readonly NodeVerdict[] => {
    const { node, drain, leaves, restart } = maintenance;
    const place = present.byName.get(node);
    if (place === undefined) return [];
    const returns = leaves?.forGood !== true;
    const drained =
      drain === undefined
        ? NOTHING
        : judgeDrain(
            { node, ...drain, returns, policy, spent: returns ? new Map<Budget, number>() : spentForGood },
            index,
            placementOf(maintenance),
          );
    const used = new Set(gone.has(node) ? index.podsOn(node).flatMap((pod) => index.volumesOf(pod)) : []);
    const concerns = [
      ...(gone.has(node) ? judgeLocalVolumes(lasting, { node: place, staying, used }) : []),
      ...drained.concerns,
      ...(restart === undefined || leaves !== undefined ? [] : ofRestart(place, restart, index)),
    ];
    const operation = leaves === undefined ? (drain === undefined ? 'kubelet-restart' : 'drain') : 'removal';
    return operation === 'kubelet-restart' && concerns.length === 0 ? [] : [{ ...drained, node, operation, concerns }];
  });
}

/** The pods of all nodes that leave for good share the room that is left. Other drains give it back. */
function placements(
  nodes: readonly NodeMaintenance[],
  present: Places,
  later: Places,
): (maintenance: NodeMaintenance) => Placement {
  const keyOf = ({ node, drain, leaves }: NodeMaintenance): string =>
    leaves === undefined ? `with ${drain?.together ?? node}` : leaves.forGood ? 'for good' : `alone ${node}`;
  const away = new Map<string, Set<string>>();
  for (const each of nodes) away.set(keyOf(each), (away.get(keyOf(each)) ?? new Set<string>()).add(each.node));
  const made = new Map<string, Placement>();
  return (maintenance) => {
    const key = keyOf(maintenance);
    const placement =
      made.get(key) ?? new Placement(maintenance.leaves === undefined ? present : later, away.get(key) ?? new Set());
    made.set(key, placement);
    return placement;
  };
}

function ofRestart(
  node: Place,
  { config, was, isDrained }: NonNullable<NodeMaintenance['restart']>,
  index: WorkloadIndex,
): readonly Concern[] {
  const pods = index.activeOn(node.name).filter(({ sort }) => !isDrained || sort !== 'plain');
  if (config === undefined || node.allocatable === undefined) return judgeKubeletRestart(node, pods);
  // Flags of the kubelet have precedence over its file. So the node's own figures stay, unless the file changes them.
  const before = was === undefined ? {} : allocatableWith(was, node.capacity);
  const changed = Object.entries(allocatableWith(config, node.capacity)).filter(
    ([resource, amount]) => amount !== before[resource],
  );
  return judgeKubeletRestart({ ...node, allocatable: { ...node.allocatable, ...Object.fromEntries(changed) } }, pods);
}
