import { fileAction } from '../../../actions/kinds/file.ts';
import { hostTraces, joinProbes } from '../../../facts/join-state.ts';
import { clusterKey, fileKey, ownEtcdKey, unitKey } from '../../../facts/keys.ts';
import { manifestPath } from '../../../facts/kubernetes-paths.ts';
import { NODE_SERVICES } from '../../../facts/node-services.ts';
import type { EtcdLog, OwnEtcdFacts } from '../../../facts/own-etcd/own-etcd.ts';
import type { ProbeRequest } from '../../../facts/probe-request.ts';
import type { Snapshot } from '../../../facts/snapshot.ts';
import { whyApiDown } from '../../../facts/why-api-down.ts';
import { API_SERVER_PORT, type Cluster, type ClusterNode } from '../../../model/cluster.ts';
import { isBefore } from '../../../model/kubernetes-version.ts';
import { membership } from '../../../model/membership.ts';
import { toHostId, type HostId } from '../../../plan/plan.ts';
import { KEPT_DIR } from '../../../shell/remote-paths.ts';
import { finished, after, type SomeStep, type DraftNeed } from '../../../planners/board/step-handle.ts';
import { DraftBoard, type RefusedStep } from '../../../planners/board/draft-board.ts';
import { API_PROXY_INPUTS, API_PROXY_UNIT, apiProxyFiles, apiUpstream } from '../../../planners/files/api-proxy.ts';
import { freeDraft, forgetDraft } from '../../../planners/removal/remove-node.ts';
import { goal, type DeployPlan } from '../../../planners/board/step-types.ts';
import { judgeMembers, type Holder, type RecoveryObstacle, type Survivor } from './judge-members.ts';
import { whyServing } from './seen-from-nodes.ts';

export interface RecoveryInput {
  readonly cluster: Cluster;
  readonly desired: string;
  readonly snapshot: Snapshot;
  /** Control planes that the user has named as lost. */
  readonly dead: ReadonlySet<string>;
  /** Reachable control planes whose data etcd cannot use. */
  readonly unusable: ReadonlySet<string>;
}

export interface Survival {
  readonly survivor: Survivor;
  /** Other machines with a control plane. It must stop before the survivor starts alone, and joins again later. */
  readonly others: readonly string[];
  /** Nodes of members whose machines are gone or were installed again. */
  readonly lost: readonly string[];
}

export interface Recovery {
  readonly plan: DeployPlan;
  readonly refused: readonly RefusedStep[];
  /** Undefined if etcd has a quorum. */
  readonly survival: Survival | undefined;
}

/** Probes for every machine. */
export const recoveryProbes: readonly ProbeRequest[] = [
  ...joinProbes,
  { probe: 'own-etcd' },
  ...Object.values(NODE_SERVICES).map((unit) => ({ probe: 'unit', unit }) as const),
  ...API_PROXY_INPUTS.map((path) => ({ probe: 'file', path, text: true }) as const),
];

/** The controller manager starts first, and then waits for news from the kubelet. */
const SILENT_DEADLINE_MS = 240_000;
/** For files that are written meanwhile. */
const SPARE_BYTES = 256 * 1024 * 1024;
const MEBIBYTE = 1024 * 1024;
/** Its etcdctl lists the members only with a quorum. */
const OLD_ETCD: RecoveryObstacle = {
  why: 'kubewright recovers no cluster before Kubernetes 1.34, which has etcd 3.5',
  hint: 'start the missing control planes, or follow the page "Disaster recovery" of etcd',
};

/**
 * Plans a new cluster of etcd with one member. All clients and all other members are kept away first.
 * At the end, nodes that are lost leave the cluster, so that `apply` can replace them. Pure.
 */
export function planRecovery({
  cluster,
  desired,
  snapshot,
  dead,
  unusable,
}: RecoveryInput): Recovery | { readonly obstacle: RecoveryObstacle } {
  const board = new DraftBoard(snapshot, 'it is a cure');
  const answer = (survival?: Survival): Recovery => ({ plan: board.plan(desired), refused: board.refused(), survival });
  const hostIds = cluster.nodes.map(({ name }) => toHostId(name));
  if (snapshot.cluster.state === 'known') {
    const left = leftToForget(board, cluster, dead);
    if ('obstacle' in left) return left;
    for (const node of left) planForgetting(board, { node, hostId: snapshot.cluster.value.via, needs: [] });
    return answer();
  }
  const serving = whyServing(board, hostIds, unusable);
  if (serving !== undefined) return { obstacle: serving };
  const planes = cluster.nodes
    .filter(({ role }) => role === 'control-plane')
    .map(({ name }) => ({ name, etcd: board.read(toHostId(name), ownEtcdKey) }))
    .map(({ name, etcd }) => ({ name, etcd: etcd && unusable.has(name) ? withoutData(etcd) : etcd }));
  const survivor = judgeMembers(planes, dead);
  const needsRestore = 'obstacle' in survivor && survivor.obstacle.needsRestore === true;
  if (!needsRestore && isBefore(cluster.wide.kubernetesVersion, '1.34')) return { obstacle: OLD_ETCD };
  if ('obstacle' in survivor) {
    // A service or a manifest that is missing on a reachable machine may be all that etcd lacks.
    const stopped = planes.flatMap(({ name, etcd }) =>
      etcd?.log === undefined ? [] : whyApiDown(name, board.reading(toHostId(name))),
    );
    return stopped.length === 0 ? survivor : { obstacle: { ...survivor.obstacle, stopped } };
  }
  const obstacle = whyNotThere(board, survivor);
  if (obstacle !== undefined) return { obstacle };
  const others: readonly string[] = planes
    .map(({ name }) => name)
    .filter((name) => name !== survivor.name && hostTraces(board.reading(toHostId(name))) === 'some');
  const survival = {
    survivor,
    others,
    lost: survivor.members.filter((name) => name !== survivor.name && !others.includes(name)),
  };
  draft(board, cluster, survival);
  return answer(survival);
}

const withoutData = ({ log: _log, ...etcd }: OwnEtcdFacts): OwnEtcdFacts => ({ ...etcd, sizeBytes: 0, members: [] });

/** Named after the data, so that a run that continues another one makes no second copy. */
const keptIn = (log: EtcdLog | undefined): string => `${KEPT_DIR}/etcd-${log?.term ?? 0}-${log?.committed ?? 0}`;
function draft(board: DraftBoard, cluster: Cluster, { survivor, others, lost }: Survival): void {
  const hostId = toHostId(survivor.name);
  const own = cluster.nodes.find((node) => node.name === survivor.name);
  const address = own?.address.openFor(own.name) ?? '';
  const upstreams = new Map<string, SomeStep>(
    cluster.nodes.map((node) => [node.name, planUpstream(board, cluster, { node, survivor: survivor.name, address })]),
  );
  const setAside = others.map((other) =>
    board.add({
      id: `${other}/set-aside`,
      title: 'stop its control plane, and keep the data of etcd',
      on: { hostId: toHostId(other) },
      needs: finished(upstreams.get(other)),
      actions: [
        goal({ kind: 'etcd-set-aside', node: other, directory: keptIn(board.read(toHostId(other), ownEtcdKey)?.log) }),
      ],
    }),
  );
  const step = board.add({
    id: `${survivor.name}/new-cluster`,
    title: 'continue etcd with only this member',
    on: { hostId },
    needs: [...after(...setAside), ...finished(...upstreams.values())],
    actions: [
      goal({ kind: 'etcd-alone', node: survivor.name, others: [...others, ...lost], directory: keptIn(survivor.log) }),
      goal({ kind: 'api-serving', node: survivor.name, address, server: `https://${address}:${API_SERVER_PORT}` }),
    ],
  });
  for (const node of lost) planForgetting(board, { node, hostId, needs: after(step) });
}

interface OneUpstream {
  readonly node: ClusterNode;
  readonly survivor: string;
  readonly address: string;
}

/**
 * Clients of this node reach only the survivor, until `apply` adds new control planes.
 * Machines without a proxy have no clients.
 */
function planUpstream(board: DraftBoard, { wide }: Cluster, { node, survivor, address }: OneUpstream): SomeStep {
  const hostId = toHostId(node.name);
  const upstream = apiUpstream({ name: survivor, address, port: API_SERVER_PORT });
  const upstreams = membership(upstream === undefined ? [] : [upstream], ({ name }) => name);
  const files = apiProxyFiles({ role: node.role, endpoint: wide.endpoint, upstreams, knowsConditions: true });
  const written = files.map((file) => ({ file, now: board.read(hostId, fileKey(file.path)) }));
  if (upstream === undefined || !written.every(({ now }) => now?.type === 'file')) return undefined;
  // The reload would start the proxy.
  if (node.isHeld === true && board.read(hostId, unitKey(API_PROXY_UNIT))?.active !== 'active') return undefined;
  return board.add({
    id: `${node.name}/one-upstream`,
    title: `send API clients only to ${survivor}`,
    on: { hostId },
    actions: [
      ...written.map(({ file: { path, mode, text }, now }) =>
        goal(fileAction({ path, mode, owner: 'root:root', content: [board.texts.add(text)] }, now)),
      ),
      goal({ kind: 'unit', unit: API_PROXY_UNIT, want: 'running', inputs: API_PROXY_INPUTS, onChange: 'reload' }),
    ],
  });
}

interface Forgotten {
  readonly node: string;
  /** The control plane that answers. */
  readonly hostId: HostId;
  readonly needs: readonly DraftNeed[];
}

/**
 * Frees the pods and volumes of a lost node, and deletes its Node object.
 * If its kubelet still runs, it is not lost, and stays.
 */
function planForgetting(board: DraftBoard, { node, hostId, needs }: Forgotten): void {
  const freed = board.add({ ...freeDraft(node, SILENT_DEADLINE_MS), on: { hostId }, needs });
  board.add({ ...forgetDraft(board, node), on: { hostId }, needs: [...needs, ...after(freed)] });
}

/** Without its manifest, the kubelet would not start etcd again. Without space, there would be no copy of the data. */
function whyNotThere(
  board: DraftBoard,
  { name, etcd: { sizeBytes, freeBytes } }: Holder,
): RecoveryObstacle | undefined {
  const manifest = manifestPath('etcd');
  if (board.read(toHostId(name), fileKey(manifest))?.type !== 'file')
    return {
      why: `${name} has the most recent data of etcd, but no ${manifest}`,
      hint: `put the file back on ${name} from a copy, and run the command again`,
    };
  if (freeBytes >= sizeBytes + SPARE_BYTES) return undefined;
  const [needed, free] = [sizeBytes + SPARE_BYTES, freeBytes].map((bytes) => Math.ceil(bytes / MEBIBYTE));
  return {
    why: `${name} has ${free} MiB free in /var/lib, and a copy of etcd's data needs ${needed} MiB`,
    hint: `free space on ${name}, and run the command again`,
  };
}

const standingKey = clusterKey(
  'control planes and etcd members',
  ({ nodes, etcdMembers }) => ({
    nodes: Object.values(nodes).flatMap(({ name, isControlPlane }) => (isControlPlane ? [name] : [])),
    members: etcdMembers.state === 'known' ? etcdMembers.value.map(({ name }) => name) : undefined,
  }),
  ({ nodes, members = [] }) => `${nodes.join(' ')}; ${members.join(' ')}`,
);

/** Nodes that an earlier run did not get to. Their members are gone, but they still have Node objects. */
function leftToForget(
  board: DraftBoard,
  { nodes }: Cluster,
  dead: ReadonlySet<string>,
): readonly string[] | { readonly obstacle: RecoveryObstacle } {
  const { nodes: known = [], members } = board.read(undefined, standingKey) ?? {};
  if (members === undefined)
    return { obstacle: { why: 'an API server answers, but not etcd', hint: 'run kubewright status' } };
  const [member] = [...dead].filter((name) => members.includes(name));
  if (member !== undefined)
    return {
      obstacle: {
        why: 'etcd has a quorum, so there is nothing to recover',
        hint: `remove the dead node: kubewright node remove --dead ${member}`,
      },
    };
  const isBare = (name: string): boolean =>
    members.length === 1 &&
    nodes.some((node) => node.name === name) &&
    hostTraces(board.reading(toHostId(name))) === 'none';
  return known.filter((name) => !members.includes(name) && (dead.has(name) || isBare(name)));
}
