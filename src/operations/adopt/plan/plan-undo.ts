import type { Action } from '../../../actions/action.ts';
import { fileAction } from '../../../actions/kinds/file.ts';
import { recordOn, recordProbe, type AdoptionRecord } from '../../../facts/adoption/adoption-record.ts';
import { CONVERTED_ENTRIES, adoptionStateKey } from '../../../facts/adoption/adoption-state.ts';
import { holdsCredential } from '../../../facts/machine/credentials.ts';
import { RESTART_DUE_ANNOTATION } from '../../../facts/cluster-facts.ts';
import { clusterKey, fileKey, ledgerKey } from '../../../facts/keys.ts';
import { KUBEADM_ADDONS } from '../../../facts/kubeadm-addons.ts';
import { CLUSTER_CA, CONTROL_PLANE_COMPONENTS, KUBELET_CONF, manifestPath } from '../../../facts/kubernetes-paths.ts';
import type { ProbeRequest } from '../../../facts/probe-request.ts';
import { hostOf, type Snapshot } from '../../../facts/snapshot.ts';
import { API_SERVER_PORT, contextOf, type Cluster, type NodeContext } from '../../../model/cluster.ts';
import {
  CONTROL_PLANE_PROGRAMS,
  controlPlaneComponents,
  type ControlPlaneComponent,
} from '../../../model/control-plane-components.ts';
import type { Planned } from '../../../plan/plan.ts';
import { keptManifest } from '../../../shell/adoption-paths.ts';
import { DraftBoard, type RefusedStep } from '../../../planners/board/draft-board.ts';
import { CONTROL_PLANES, goal, means, type DeployPlan } from '../../../planners/board/step-types.ts';
import { Turns } from '../../../planners/board/turns.ts';
import { hostIdOfNode, isControlPlane, servingNodes } from '../../../planners/planning/planning.ts';
import { API_PROXY_INPUTS, API_PROXY_UNIT, apiProxyFiles, apiProxyOf } from '../../../planners/files/api-proxy.ts';
import { restartDigest, restartOfWorkload } from '../../../planners/settings/restart-workload.ts';
import { healthOf, podsProof, servingProof } from '../../../planners/settings/plan-components.ts';
import { commandIn } from '../../../planners/settings/static-pod-manifest.ts';
import { adoptionProbes } from '../../../adoptable/plan/adoption-probes.ts';
import { LOCAL_BALANCERS } from '../../../adoptable/plan/found-cluster.ts';
import { inGroups } from './in-groups.ts';
import { planKubeconfigs, serverGoals } from './plan-control-planes.ts';
import { withoutWorkerPort } from './plan-endpoint.ts';
import { kubeletItems, machineUndoActions, undoMachineProbes } from './undo-machine.ts';
import { restartingKubelet } from './older-kubelets.ts';
import { changingManifest } from '../../../planners/machine/step-rollback.ts';

/** A node whose adoption has begun and is not undone yet. */
interface RecordedNode {
  readonly context: NodeContext;
  readonly record: AdoptionRecord;
}

const ON_ANY = { anyOf: CONTROL_PLANES } as const;
const KUBE_PROXY = KUBEADM_ADDONS['kube-proxy'];

export const undoProbes: readonly ProbeRequest[] = [
  ...adoptionProbes,
  ...undoMachineProbes,
  recordProbe,
  { probe: 'unit', unit: API_PROXY_UNIT },
  ...[
    ...[...CONTROL_PLANE_COMPONENTS.map(manifestPath), ...LOCAL_BALANCERS].map(keptManifest),
    ...API_PROXY_INPUTS,
    CLUSTER_CA,
  ].map((path) => ({ probe: 'file', path, text: true }) as const),
];

interface UndoInput {
  readonly cluster: Cluster;
  readonly desired: string;
  readonly snapshot: Snapshot;
}

/**
 * Plans the stages of an adoption backwards, from what the nodes have recorded. etcd keeps its data,
 * so no write is lost. Pure.
 */
export function planUndo({ cluster, desired, snapshot }: UndoInput): {
  readonly plan: DeployPlan;
  readonly refused: readonly RefusedStep[];
} {
  const board = new DraftBoard(snapshot, 'it is a cure');
  const contexts = cluster.nodes.map((node) => contextOf(cluster, node));
  const nodes = contexts.flatMap((context): readonly RecordedNode[] => {
    const host = hostOf(snapshot, hostIdOfNode(context));
    const record = host.state === 'known' ? recordOn(host.value) : undefined;
    return record === undefined ? [] : [{ context, record }];
  });
  const controlPlanes = nodes.filter(({ context }) => isControlPlane(context));
  const turns = new Turns(board, { controlPlanes: servingNodes(contexts.filter(isControlPlane)) });
  if (board.read(undefined, adoptionStateKey) !== 'none') planShared(board, turns);
  inGroups(turns, nodes, (node, own) => planBalancer(board, node, own));
  inGroups(turns, nodes, (node, own) => planKubelet(board, node, own));
  for (const { context, record } of controlPlanes) {
    planKubeconfigs(board, context, record.servers, turns);
    const hadEtcdPod = !record.hadEtcdUnit && record.etcd !== 'joins';
    for (const component of controlPlaneComponents)
      if (component !== 'etcd' || hadEtcdPod) planManifest(board, context, component, turns);
  }
  for (const { context } of controlPlanes.filter(({ record }) => record.hadEtcdUnit)) {
    const actions = [goal({ kind: 'etcd-unit', health: healthOf('apiServer', context, []) })];
    turns.add({
      id: `${context.node.name}/restore-etcd`,
      title: 'run the etcd member as a unit again',
      on: { hostId: hostIdOfNode(context) },
      actions,
    });
  }
  turns.inBatches(nodes, nodes.length, ({ context, record }, own) => {
    const actions = machineUndoActions(board, hostIdOfNode(context), record);
    own.add({
      id: `${context.node.name}/restore-machine`,
      title: "remove kubewright's files from the machine",
      on: { hostId: hostIdOfNode(context) },
      actions,
    });
  });
  turns.add({
    id: 'cluster/forget-adoption',
    title: 'delete the record of the adoption',
    on: ON_ANY,
    actions: [goal({ kind: 'adoption-state', state: 'none' })],
  });
  return { plan: board.plan(desired), refused: board.refused() };
}

const restartDueKey = clusterKey(
  'restart of kube-proxy is due',
  ({ workloads }) => RESTART_DUE_ANNOTATION in (workloads[KUBE_PROXY.workload]?.annotations ?? {}),
  String,
);

function planShared(board: DraftBoard, turns: Turns): void {
  const restartDue = { workload: KUBE_PROXY.workload, digest: restartDigest(['adopt --undo']) };
  const hasKubeProxy = board.read(
    undefined,
    clusterKey('presence of kube-proxy', ({ workloads }) => KUBE_PROXY.workload in workloads, String),
  );
  const entries = CONVERTED_ENTRIES.map((entry) =>
    goal({
      kind: 'entry-restored',
      ...entry,
      ...(entry.configMap === KUBE_PROXY.configMap && hasKubeProxy === true && { restartDue }),
    }),
  );
  turns.add({
    id: 'cluster/restore-settings',
    title: 'restore the shared settings',
    on: ON_ANY,
    actions: [goal({ kind: 'adoption-state', state: 'undoing' }), ...entries],
  });
  if (board.read(undefined, restartDueKey) === true)
    turns.add({
      id: 'cluster/restart-kube-proxy',
      title: 'restart kube-proxy with its old settings',
      on: ON_ANY,
      actions: restartOfWorkload(KUBE_PROXY.workload, restartDue.digest),
    });
}

function keptText(
  board: DraftBoard,
  context: NodeContext,
  path: string,
): { readonly text: string; readonly mode: string; readonly owner: string } | undefined {
  const kept = board.read(hostIdOfNode(context), fileKey(keptManifest(path)));
  return kept?.type === 'file' && kept.text !== undefined && !holdsCredential(kept.text)
    ? { ...kept, text: kept.text }
    : undefined;
}

/** kubewright's proxy gives up the port, and the old static pod takes it. */
function planBalancer(board: DraftBoard, { context }: RecordedNode, turns: Turns): void {
  const hostId = hostIdOfNode(context);
  const write = (
    path: string,
    { text, mode, owner }: { readonly text: string; readonly mode: string; readonly owner: string },
  ): Planned<Action> =>
    goal(fileAction({ path, mode, owner, content: board.texts.contentOf(text) }, board.read(hostId, fileKey(path))));
  const manifests = LOCAL_BALANCERS.flatMap((path) => {
    const kept = keptText(board, context, path);
    return kept === undefined || board.read(hostId, fileKey(path))?.type !== 'absent' ? [] : [write(path, kept)];
  });
  const ca = board.read(hostId, fileKey(CLUSTER_CA));
  if (manifests.length === 0 || ca?.type !== 'file') return;
  const actions = [
    ...apiProxyFiles(apiProxyOf(withoutWorkerPort(context))).map((file) =>
      write(file.path, { ...file, owner: 'root:root' }),
    ),
    goal({ kind: 'unit', unit: API_PROXY_UNIT, want: 'running', inputs: API_PROXY_INPUTS, onChange: 'reload' }),
    means({ kind: 'balancer-absent' }),
    ...manifests,
    means({
      kind: 'endpoint-answers',
      host: context.wide.endpoint.host,
      port: API_SERVER_PORT,
      authority: board.texts.add(ca.text ?? ''),
    }),
  ];
  turns.add({
    id: `${context.node.name}/restore-balancer`,
    title: `serve 127.0.0.1:${API_SERVER_PORT} with the old static pod`,
    on: { hostId },
    actions,
  });
}

/** Giving the files back restarts the kubelet, so its kubeconfig changes before. */
function planKubelet(board: DraftBoard, { context, record }: RecordedNode, turns: Turns): void {
  const { name } = context.node;
  const hostId = hostIdOfNode(context);
  const ledger = board.read(hostId, ledgerKey);
  const items = ledger === undefined ? [] : kubeletItems(ledger);
  const actions = [
    ...serverGoals(board, context, KUBELET_CONF, record.servers[KUBELET_CONF]),
    goal({ kind: 'given-back', items }),
  ];
  turns.add({
    id: `${name}/restore-kubelet`,
    on: { hostId },
    ...restartingKubelet(context, 'run the kubelet with its old unit', actions),
  });
}

/** The old manifest, except that the API server keeps advertising its own address. */
function planManifest(board: DraftBoard, context: NodeContext, component: ControlPlaneComponent, turns: Turns): void {
  const { name, address } = context.node;
  const program = CONTROL_PLANE_PROGRAMS[component];
  const [path, hostId, id] = [manifestPath(program), hostIdOfNode(context), `${name}/restore-${program}-pod`];
  const text = keptText(board, context, path)?.text.replaceAll(
    /--advertise-address=[\d.]+/g,
    `--advertise-address=${address.openFor(name)}`,
  );
  const now = board.read(hostId, fileKey(path));
  const command = text === undefined ? undefined : commandIn(text, program);
  // The new manifest names files that the last steps remove.
  if (text === undefined || command === undefined)
    return void turns.refuse(
      id,
      hostId,
      `${keptManifest(path)} is missing or damaged. Restore it, or complete the adoption`,
    );
  if (now?.type !== 'file' || now.text === undefined || holdsCredential(now.text))
    return void turns.refuse(
      id,
      hostId,
      `${path} is missing, or contains a secret. Copy ${keptManifest(path)} there, then run the command again`,
    );
  const settings = changingManifest(context, {
    kind: 'component-settings',
    component: program,
    path,
    content: board.texts.add(text),
    was: { sha256: now.sha256, text: now.text },
    command,
    health: healthOf(component, context, command),
  });
  const proofs = component === 'apiServer' ? [servingProof(context), ...podsProof(board, context)] : [];
  turns.add({ id, title: `restore the old ${program}`, on: { hostId }, actions: [...settings, ...proofs] });
}
