import type { DrainPolicy } from '../../model/rollout.ts';
import { judgeAdmissions } from './admission.ts';
import { allocatableWith } from './allocatable.ts';
import type { Concern } from './concern.ts';
import type { Course } from './homecoming.ts';
import { judgeDrain, type Drain, type DrainVerdict } from './judge-drain.ts';
import { Moves, type Turn } from './moves.ts';
import { Places } from './placement.ts';
import { selectsNode } from './selectors.ts';
import { isWithdrawn } from './sysctls.ts';
import {
  hasEnded,
  idOf,
  type Budget,
  type NodeTaint,
  type Place,
  type Pod,
  type Volume,
  type WorkloadFacts,
} from './workload-facts.ts';
import { WorkloadIndex } from './workload-index.ts';

type KubeletConfig = Readonly<Record<string, unknown>>;

/** What steps of a plan do to one node, in the order of these fields. */
export interface NodeMaintenance {
  readonly node: string;
  /** `together`: drains with the same text overlap, so their nodes take no pods from each other. */
  readonly drain?: Pick<Drain, 'how' | 'canWait' | 'keepsSystemPods' | 'keeps'> & { readonly together: string };
  /** `forGood`: no node of this name takes pods afterwards. */
  readonly leaves?: { readonly forGood: boolean; readonly keepsDisks: boolean };
  readonly taints?: readonly NodeTaint[];
  /**
   * `config`: the new KubeletConfiguration, if it changes. `was`: the old one.
   * `isDrained`: only while the node is drained.
   */
  readonly restart?: {
    readonly config: KubeletConfig | undefined;
    readonly was?: KubeletConfig | undefined;
    readonly isDrained: boolean;
  };
  /** The static pods that start again, in their order. */
  readonly staticPods?: readonly Pod[];
}

export interface Maintenance {
  /** In the order of the plan. A node may have several entries, but only one with `drain` or `leaves`. */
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
  readonly operation: 'drain' | 'removal' | 'kubelet-restart' | 'static-pods' | 'taints';
}

const NOTHING: DrainVerdict = { moves: [], concerns: [], unmanaged: [] };

/**
 * Judges what drains, removals, taints, restarts of kubelets and larger static pods do to the pods and volumes of each
 * node. Each finds the pods where the earlier ones have left them. A node that is not drained and loses no pod is left out.
 */
export function judgeMaintenance(
  { nodes, arrivals, policy, finishes, kubeletFolders }: Maintenance,
  facts: WorkloadFacts,
): readonly NodeVerdict[] {
  const [start, index] = [new WorkloadIndex(facts), new WorkloadIndex(facts, finishes)];
  const present = new Places(start, facts.nodes);
  const later = [...new Map([...facts.nodes, ...arrivals].map((place) => [place.name, place])).values()];
  const staysClosed = ({ node, drain, leaves }: NodeMaintenance): boolean =>
    drain !== undefined && leaves === undefined && finishes?.has(node) === false;
  const moves = new Moves(
    index,
    later,
    nodes.flatMap((each) => turnOf(each, staysClosed(each))),
  );
  const course = {
    places: arrivals.length === 0 ? [present] : [present, new Places(start, later)],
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
  const judge = (maintenance: NodeMaintenance, place: Place): DrainVerdict => {
    const { node, drain, leaves } = maintenance;
    const returns = leaves?.forGood !== true;
    const losesDisks = leaves?.keepsDisks === false;
    const spent = returns && !staysClosed(maintenance) ? new Map<Budget, number>() : spentForGood;
    const drained =
      drain === undefined
        ? NOTHING
        : moves.drain(node, (placement) => {
            const verdict = judgeDrain(
              { node, ...drain, returns, losesDisks, kubeletFolders, course, policy, spent },
              index,
              placement,
            );
            return { ...verdict, concerns: withOrigins(verdict.concerns, node, index.podsOn(node)) };
          });
    const used = new Set(losesDisks ? start.podsOn(node).flatMap((pod) => start.volumesOf(pod)) : []);
    const concerns = [
      ...(losesDisks ? judgeLocalVolumes(lasting, { node: place, staying, used }) : []),
      ...drained.concerns,
      ...(leaves === undefined ? ofKubelet(place, maintenance, moves) : []),
    ];
    return { ...drained, moves: drained.moves.filter((pod) => pod.node === node), concerns };
  };
  const judged = nodes.flatMap((each) => {
    const place = present.byName.get(each.node);
    return place === undefined ? [] : [{ each, verdict: judge(each, place) }];
  });
  return [...Map.groupBy(judged, ({ each }) => each.node)]
    .flatMap(([node, own]): readonly NodeVerdict[] => {
      const concerns = own.flatMap(({ verdict }) => verdict.concerns);
      const first = own.find(({ each }) => each.leaves ?? each.drain) ?? own.find(({ verdict }) => verdict.concerns[0]);
      return first === undefined ? [] : [{ ...first.verdict, node, operation: operationOf(first.each), concerns }];
    })
    .toSorted((a, b) => Number(b.operation === 'removal') - Number(a.operation === 'removal'));
}

/** Says how a pod of another node comes to be on this one. */
function withOrigins(concerns: readonly Concern[], node: string, pods: readonly Pod[]): readonly Concern[] {
  return concerns.map((concern) => {
    const pod = pods.find((each) => each.node !== node && concern.object === `pod ${idOf(each)}`);
    return pod ? { ...concern, why: `once it has moved here from ${pod.node}, ${concern.why}` } : concern;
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

function operationOf({ drain, leaves, restart, taints }: NodeMaintenance): NodeVerdict['operation'] {
  if (leaves !== undefined) return 'removal';
  if (drain !== undefined) return 'drain';
  if (taints !== undefined) return 'taints';
  return restart === undefined ? 'static-pods' : 'kubelet-restart';
}

/**
 * The pods of all nodes that leave for good share the room that is left, and so do those of all nodes that stay drained.
 * A pod that first moves to another of these nodes must leave that one too.
 */
function turnOf({ node, drain, leaves }: NodeMaintenance, staysClosed: boolean): readonly Turn[] {
  if (leaves !== undefined) return [{ node, key: leaves.forGood ? 'for good' : `alone ${node}`, leaves }];
  return drain === undefined ? [] : [{ node, key: staysClosed ? 'drained' : `with ${drain.together}` }];
}

/** Judges the pods that are on a node by now, and records what it has afterwards. */
function ofKubelet(place: Place, maintenance: NodeMaintenance, moves: Moves): readonly Concern[] {
  const { restart, taints = [], staticPods = [] } = maintenance;
  if (restart === undefined && taints.length + staticPods.length === 0) return [];
  const index = moves.settled();
  const node = afterRestart({ ...place, allocatable: index.allocatableOf(place) }, restart);
  const pods = index.activeOn(node.name).filter(({ sort }) => restart?.isDrained !== true || sort !== 'plain');
  const forbids = (sysctl: string): boolean => isWithdrawn(sysctl, restart?.was, restart?.config);
  const after = judgeAdmissions({ node, pods, restarts: restart !== undefined, taints, forbids, staticPods });
  const kept = new Set(after.pods);
  for (const pod of pods) if (!kept.has(pod)) index.move(pod);
  for (const pod of staticPods) if (kept.has(pod)) index.move(pod, node.name);
  if (node.allocatable !== undefined) index.resize(node.name, node.allocatable);
  return withOrigins(after.concerns, node.name, pods);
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
