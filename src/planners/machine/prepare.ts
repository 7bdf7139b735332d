import { everyHostPackage } from '../../catalogue/distributions.ts';
import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import { unitKey } from '../../facts/keys.ts';
import { USER_FILE_LIST } from '../../facts/machine/user-file-list.ts';
import { CLOUD_HOSTS_TEMPLATES } from '../../facts/preflight/cloud-hosts-templates.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { archivesOf } from '../../parts/lists-of.ts';
import type { Planned } from '../../plan/plan.ts';
import { addonImageActions } from '../../addons/plan/plan-addon-steps.ts';
import { artifactRef, blobOf } from '../planning/artifact-refs.ts';
import { after, unrefused, type StepHandle } from '../board/step-handle.ts';
import { Turns } from '../board/turns.ts';
import { CNI_PLUGINS, KUBERNETES_PROGRAMS } from './program-actions.ts';
import { CONTAINERD_UNIT } from '../files/runtime.ts';
import { proxyDropIn } from '../files/outbound-proxy.ts';
import {
  artifactsOf,
  joinStateOf,
  hostIdOfNode,
  joinedControlPlanes,
  servingNodes,
  type Planning,
} from '../planning/planning.ts';
import { needsEtcdBridge } from '../planning/needs-etcd-bridge.ts';
import { goal } from '../board/step-types.ts';
import { CONTAINERD_CONFIG, OWN_DROP_IN } from '../../facts/machine/runtime-config.ts';
import { OWN_MODULES, OWN_SYSCTLS } from '../../facts/machine/system-files.ts';
import { actionsOrObstacle, type ActionsOrObstacle } from './prepare-actions.ts';

/** The steps that prepare one machine. */
export interface Preparation {
  readonly machine: StepHandle;
  readonly images: StepHandle;
  readonly programs?: StepHandle;
}

/**
 * Drafts what every host needs before kubeadm. Hosts do not wait for each other, except for control planes of a running
 * cluster, and for workers whose runtime or kernel settings change.
 * If such a change fails on one node, it does not reach the later ones.
 */
export function planPrepares(planning: Planning, contexts: readonly NodeContext[]): ReadonlyMap<string, Preparation> {
  // Only the observation shows which of these a machine needs.
  planning.board.look(...everyHostPackage.map((name) => ({ probe: 'package', name }) as const));
  planning.board.look(...CLOUD_HOSTS_TEMPLATES.map((path) => ({ probe: 'file', path, text: true }) as const));
  const controlPlanes = joinedControlPlanes(planning, contexts);
  const turns = new Turns(planning.board, { controlPlanes: servingNodes(controlPlanes) });
  const disturbed = new Set<NodeContext>();
  const prepared = new Map<string, Preparation>();
  for (const context of contexts) {
    const actions = actionsOrObstacle(planning, context);
    if (disturbsWorker(planning, context, actions)) {
      disturbed.add(context);
      continue;
    }
    const own = controlPlanes.includes(context) ? turns : new Turns(planning.board);
    prepared.set(context.node.name, draftPrepare(planning, context, own, actions));
  }
  const batches = new Turns(planning.board, { needs: after(...unrefused(turns.last())) });
  batches.inBatches([...disturbed], Math.ceil(disturbed.size / BATCHES), (context, own) =>
    prepared.set(context.node.name, planPrepare(planning, context, own)),
  );
  return prepared;
}

/**
 * Containers survive a restart of containerd, so batches in a large cluster need not be as small
 * as those of an upgrade.
 */
const BATCHES = 10;

/** Files whose change restarts containerd or the user's units, or changes the kernel. */
const DISTURBING: ReadonlySet<string> = new Set([
  CONTAINERD_CONFIG,
  OWN_DROP_IN,
  proxyDropIn(CONTAINERD_UNIT),
  OWN_MODULES,
  OWN_SYSCTLS,
  USER_FILE_LIST,
]);

/**
 * Whether a worker with running containers gets other settings of its runtime or kernel.
 * A stopped runtime is repaired at once.
 */
function disturbsWorker(planning: Planning, context: NodeContext, actions: ActionsOrObstacle): boolean {
  const { board, leftOut } = planning;
  const hostId = hostIdOfNode(context);
  if (
    typeof actions === 'string' ||
    context.node.role !== 'worker' ||
    leftOut.has(context.node.name) ||
    joinStateOf(planning, context) !== 'joined'
  )
    return false;
  const disturbs = (action: Action): boolean =>
    action.kind === 'file' || action.kind === 'absent'
      ? DISTURBING.has(action.path)
      : action.kind !== 'packages' && kindOf(action).disrupts().includes('runtime');
  const isOpen = (action: Action): boolean => kindOf(action).progress(board.reading(hostId)) === 'absent';
  return (
    board.read(hostId, unitKey(CONTAINERD_UNIT))?.active === 'active' &&
    actions.some(({ action }) => disturbs(action) && isOpen(action))
  );
}

/**
 * Drafts what a host needs before kubeadm: packages, kernel settings, runtime, programs, kubelet unit,
 * endpoint name and images.
 */
export function planPrepare(planning: Planning, context: NodeContext, turns: Turns): Preparation {
  return draftPrepare(planning, context, turns, actionsOrObstacle(planning, context));
}

function draftPrepare(planning: Planning, context: NodeContext, turns: Turns, actions: ActionsOrObstacle): Preparation {
  const { board } = planning;
  const { name } = context.node;
  const hostId = hostIdOfNode(context);
  const [prepareId, imagesId] = [`${name}/prepare`, `${name}/images`];
  if (typeof actions === 'string')
    return { machine: turns.refuse(prepareId, hostId, actions), images: board.refuse(imagesId, hostId, actions) };
  const later = sendsProgramsLast(planning, context) ? actions.filter(isOnlyForJoin) : [];
  const leftOut = planning.leftOut.get(name);
  const first = actions.filter((action) => !later.includes(action));
  const draft = { id: prepareId, title: 'prepare the machine', on: { hostId }, actions: first };
  const machine = leftOut === undefined ? turns.require(draft) : turns.refuse(prepareId, hostId, leftOut);
  const title = planning.wide.pull === undefined ? 'import images' : 'pull images';
  const images = board.add({
    id: imagesId,
    title,
    on: { hostId },
    needs: after(machine),
    actions: [...imageActions(planning, context), ...addonImageActions(planning, context)],
  });
  const programs = board.add({
    id: `${name}/programs`,
    title: 'install the programs of Kubernetes',
    on: { hostId },
    needs: after(machine, images),
    actions: later,
  });
  return { machine, images, programs };
}

/**
 * A machine that joins a running cluster gets most programs while it imports its images.
 * In a new cluster, machines wait for `kubeadm init` anyway.
 */
function sendsProgramsLast(planning: Planning, context: NodeContext): boolean {
  return planning.ca !== undefined && planning.wide.pull === undefined && joinStateOf(planning, context) === 'absent';
}

const isOnlyForJoin = ({ action }: Planned<Action>): boolean =>
  action.kind === 'program' && [...KUBERNETES_PROGRAMS, ...CNI_PLUGINS].includes(action.blob.artifact);

export function imageActions(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const { wide, parts, board, release } = planning;
  const archives = [
    ...(context.node.role === 'control-plane' ? ['images-control-plane'] : []),
    'images-node',
    ...archivesOf(parts.addons).map(({ name }) => name),
    ...(needsEtcdBridge(board, context, release) ? ['images-etcd-bridge'] : []),
  ];
  return archives.map((archive) => {
    const ref = artifactRef(artifactsOf(planning, context), archive);
    return goal({
      kind: 'images',
      archive,
      blob: blobOf(ref),
      images: ref.images,
      ...(wide.pull !== undefined && { isPulled: true as const }),
    });
  });
}
