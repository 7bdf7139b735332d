import type { DrainPolicy } from '../../model/rollout.ts';
import { judgeAdmissions } from './admission.ts';
import { allocatableWith } from './allocatable.ts';
import type { Concern } from './concern.ts';
import type { Course } from './homecoming.ts';
import { judgeDrain, type Drain, type DrainVerdict } from './judge-drain.ts';
import { Placement, Places } from './placement.ts';
import { selectsNode } from './selectors.ts';
import { isWithdrawn } from './sysctls.ts';
import { hasEnded, type Budget, type Place, type Pod, type Volume, type WorkloadFacts } from './workload-facts.ts';
import { WorkloadIndex } from './workload-index.ts';

type KubeletConfig = Readonly<Record<string, unknown>>;

/** What a plan does to one node. */
export interface NodeMaintenance {
  readonly node: string;
  /** `together`: drains with the same text overlap, so their nodes take no pods from each other. */
  readonly drain?: Pick<Drain, 'how' | 'canWait' | 'keepsSystemPods' | 'keeps'> & { readonly together: string };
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
  /** The static pods that start again, in their order. Absent unless one of them requests more than before. */
  readonly staticPods?: readonly Pod[];
}

export interface Maintenance {
  readonly nodes: readonly NodeMaintenance[];
  /** Nodes that join, and nodes whose labels or taints the plan changes. Both happen before a node leaves. */
  readonly arrivals: readonly Place[];
  readonly policy: DrainPolicy;
  /** Nodes that the plan uncordons or removes. That ends a drain of an interrupted run. */
  readonly finishes?: ReadonlySet<string>;
  /** The folders that kubelets use in place of /var/lib/kubelet. */
  readonly kubeletFolders?: readonly string[];
}

export interface NodeVerdict extends DrainVerdict {
  readonly node: string;
  readonly operation: 'drain' | 'removal' | 'kubelet-restart' | 'static-pods';
}

const NOTHING: DrainVerdict = { moves: [], concerns: [], unmanaged: [] };

/**
 * Judges what drains, removals, restarts of kubelets and larger static pods do to the pods and volumes of each node.
 * Each drain is judged for the pods that its node has now. A node that is not drained and loses no pod is left out.
 */
export function judgeMaintenance(
  { nodes, arrivals, policy, finishes, kubeletFolders }: Maintenance,
  facts: WorkloadFacts,
): readonly NodeVerdict[] {
  const index = new WorkloadIndex(facts, finishes);
  const present = new Places(index, facts.nodes);
  const later =
    arrivals.length === 0
      ? present
      : new Places(index, [...new Map([...facts.nodes, ...arrivals].map((place) => [place.name, place])).values()]);
  const staysClosed = ({ node, drain, leaves }: NodeMaintenance): boolean =>
    drain !== undefined && leaves === undefined && finishes?.has(node) === false;
  const placementOf = placements(nodes, staysClosed, [present, later]);
  const course = {
    places: [...new Set([present, later])],
    emptied: emptiedOf(nodes, present, finishes),
    waiting: facts.pods.filter((pod) => pod.node === '' && !hasEnded(pod)),
  };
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
    const { node, drain, leaves } = maintenance;
    const place = present.byName.get(node);
    if (place === undefined) return [];
    const returns = leaves?.forGood !== true;
    const spent = returns && !staysClosed(maintenance) ? new Map<Budget, number>() : spentForGood;
    const drained =
      drain === undefined
        ? NOTHING
        : judgeDrain(
            { node, ...drain, returns, losesDisks: gone.has(node), kubeletFolders, course, policy, spent },
            index,
            placementOf(maintenance),
          );
    const used = new Set(gone.has(node) ? index.podsOn(node).flatMap((pod) => index.volumesOf(pod)) : []);
    const concerns = [
      ...(gone.has(node) ? judgeLocalVolumes(lasting, { node: place, staying, used }) : []),
      ...drained.concerns,
      ...(leaves === undefined ? ofKubelet(place, maintenance, index) : []),
    ];
    const isUntouched = (leaves ?? drain) === undefined && concerns.length === 0;
    return isUntouched ? [] : [{ ...drained, node, operation: operationOf(maintenance), concerns }];
  });
}

/** A node that a person has cordoned stays so after its turn. */
function emptiedOf(
  nodes: readonly NodeMaintenance[],
  { byName }: Places,
  finishes: Maintenance['finishes'],
): Course['emptied'] {
  return new Map(
    nodes.flatMap(({ node, drain, leaves }) => {
      const reopens = leaves === undefined && finishes?.has(node) !== false && byName.get(node)?.isCordoned === false;
      return (drain ?? leaves) === undefined ? [] : [[node, { turn: reopens ? drain?.together : undefined }] as const];
    }),
  );
}

function operationOf({ drain, leaves, restart }: NodeMaintenance): NodeVerdict['operation'] {
  if (leaves !== undefined) return 'removal';
  if (drain !== undefined) return 'drain';
  return restart === undefined ? 'static-pods' : 'kubelet-restart';
}

/**
 * The pods of all nodes that leave for good share the room that is left, and so do those of all nodes that stay drained.
 * A pod that first moves to another of these nodes must leave that one too. Other drains give the room back.
 */
function placements(
  nodes: readonly NodeMaintenance[],
  staysClosed: (maintenance: NodeMaintenance) => boolean,
  [present, later]: readonly [Places, Places],
): (maintenance: NodeMaintenance) => Placement {
  const keyOf = (each: NodeMaintenance): string => {
    const { node, drain, leaves } = each;
    if (leaves !== undefined) return leaves.forGood ? 'for good' : `alone ${node}`;
    return staysClosed(each) ? 'drained' : `with ${drain?.together ?? node}`;
  };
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

function ofKubelet(
  node: Place,
  { restart, staticPods = [] }: NodeMaintenance,
  index: WorkloadIndex,
): readonly Concern[] {
  if (restart === undefined && staticPods.length === 0) return [];
  // Static pods change after the node is back, when the evicted pods may have returned.
  const isEmptied = restart?.isDrained === true && staticPods.length === 0;
  const pods = index.activeOn(node.name).filter(({ sort }) => !isEmptied || sort !== 'plain');
  const forbids = (sysctl: string): boolean => isWithdrawn(sysctl, restart?.was, restart?.config);
  return judgeAdmissions({
    node: afterRestart(node, restart),
    pods,
    restarts: restart !== undefined,
    forbids,
    staticPods,
  });
}

function afterRestart(node: Place, restart: NodeMaintenance['restart']): Place {
  if (restart?.config === undefined || node.allocatable === undefined) return node;
  // Flags of the kubelet have precedence over its file. So the node's own figures stay, unless the file changes them.
  const before = restart.was === undefined ? {} : allocatableWith(restart.was, node.capacity);
  const changed = Object.entries(allocatableWith(restart.config, node.capacity)).filter(
    ([resource, amount]) => amount !== before[resource],
  );
  return { ...node, allocatable: { ...node.allocatable, ...Object.fromEntries(changed) } };
}

type Named = Pick<Place, 'name' | 'labels'>;

/**
 * Drivers of local disks name the node in a label of their own, such as `topology.topolvm.io/node`.
 * A disk in a zone outlives the last node there.
 */
function isOnDisk({ path, nodeTerms = [] }: Volume, { name, labels }: Named): boolean {
  const names = [name, labels['kubernetes.io/hostname']];
  const requirements = nodeTerms.flatMap(({ matchExpressions = [], matchFields = [] }) => [
    ...matchExpressions,
    ...matchFields,
  ]);
  return path !== undefined || requirements.some(({ values = [] }) => values.some((value) => names.includes(value)));
}

export interface Departure {
  readonly node: Named;
  /** The nodes that keep their names and their disks. */
  readonly staying: readonly Named[];
  /** The volumes that its pods use. */
  readonly used: ReadonlySet<Volume>;
}

/** The volumes whose only copy is on a node that leaves with its disks. */
function judgeLocalVolumes(volumes: readonly Volume[], { node, staying, used }: Departure): readonly Concern[] {
  const isLost = (volume: Volume): boolean => {
    const { nodeTerms, path } = volume;
    if (nodeTerms === undefined) return path !== undefined && used.has(volume);
    return (
      selectsNode(nodeTerms, node) && isOnDisk(volume, node) && !staying.some((other) => selectsNode(nodeTerms, other))
    );
  };
  return volumes.filter(isLost).map(({ name, claim, path, nodeTerms }) => {
    const advice =
      nodeTerms === undefined
        ? 'Its pod finds it elsewhere only if all nodes share that directory'
        : 'Copy it first. To start its pod with an empty volume, delete the claim afterwards';
    return {
      effect: 'loses-data',
      object: `volume ${name}`,
      why: `the data of PersistentVolumeClaim ${claim} is only on ${node.name}${path === undefined ? '' : `, in ${path}`}. ${advice}`,
      needs: 'data-loss',
    };
  });
}
