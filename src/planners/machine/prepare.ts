import { everyHostPackage, familyOf, type DistributionFamily } from '../../catalogue/distributions.ts';
import { hostPackagesOf } from '../../catalogue/host-packages.ts';
import { leftoversKey } from '../../actions/kinds/leftovers-cleared.ts';
import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import { fileKey, unitKey } from '../../facts/keys.ts';
import { KUBELET_STATE_FILES } from '../../facts/preflight/kubelet-state.ts';
import { CLOUD_HOSTS_TEMPLATES } from '../../facts/preflight/cloud-hosts-templates.ts';
import type { HostTraits } from '../../facts/host-traits.ts';
import type { NodeContext, Role } from '../../model/cluster.ts';
import { archivesOf, programsOf } from '../../parts/lists-of.ts';
import type { Planned } from '../../plan/plan.ts';
import { addonImageActions } from '../../addons/plan/plan-addon-steps.ts';
import { firstKeysActions } from '../encryption/adopt-encryption.ts';
import { artifactRef, blobOf } from '../planning/artifact-refs.ts';
import { after, unrefused, type StepHandle } from '../board/step-handle.ts';
import { Turns } from '../board/turns.ts';
import { CNI_DIR, CNI_PLUGINS, ownCniPrograms } from './cni-programs.ts';
import { fetchOf } from './fetch-of.ts';
import { hasForeignRuntime } from './foreign-runtime.ts';
import { fileOfNode } from './file-of-node.ts';
import { apiProxyFiles, apiProxyOf } from '../files/api-proxy.ts';
import { apiServerFiles } from '../files/api-server.ts';
import { KUBELET_APPROVER_INPUTS, KUBELET_APPROVER_UNIT, kubeletApproverFiles } from '../files/kubelet-approver.ts';
import { KUBELET_UNIT, kubeletFiles } from '../files/kubelet.ts';
import { patchFiles, unwantedPatches, type NodeFile } from '../documents/patches.ts';
import { CONTAINERD_UNIT } from '../files/runtime.ts';
import { proxyDropIn, proxyFile } from '../files/outbound-proxy.ts';
import { SHUTDOWN_INPUTS, SHUTDOWN_UNIT, shutdownFiles } from '../files/shutdown.ts';
import {
  HOSTS_FILE,
  hostsText,
  kernelFiles,
  recorderFile,
  wantedModules,
  wantedSysctls,
  withLocalhost,
} from '../files/system.ts';
import { registryActions } from './registry-actions.ts';
import {
  artifactsOf,
  joinStateOf,
  hostIdOfNode,
  traitsOf,
  joinedControlPlanes,
  servingNodes,
  type Planning,
} from '../planning/planning.ts';
import { snapshotActions } from './snapshot-actions.ts';
import { needsEtcdBridge } from '../planning/needs-etcd-bridge.ts';
import { runsOtherKubelet } from '../planning/other-versions.ts';
import { goal } from '../board/step-types.ts';
import { firewallActions } from './firewall-actions.ts';
import { kernelActions } from './machine-actions.ts';
import { filesInUse } from './control-plane-files.ts';
import { ipv6Actions } from './ipv6-actions.ts';
import { runningRuntime, runtimeSettings } from './runtime-settings.ts';
import { dataFolders, extraPackages, kernelSettings } from './system-actions.ts';
import { CONTAINERD_CONFIG, OWN_DROP_IN } from '../../facts/machine/runtime-config.ts';
import { OWN_MODULES, OWN_SYSCTLS } from '../../facts/machine/system-files.ts';
import { keepalivedActions } from './keepalived-actions.ts';

const KUBERNETES_PROGRAMS = ['crictl', 'kubeadm', 'kubelet', 'kubectl'];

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
    if (disturbsWorker(planning, context, actions)) disturbed.add(context);
    else
      prepared.set(
        context.node.name,
        draftPrepare(planning, context, controlPlanes.includes(context) ? turns : new Turns(planning.board), actions),
      );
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

type ActionsOrObstacle = readonly Planned<Action>[] | string;

export function actionsOrObstacle(planning: Planning, context: NodeContext): ActionsOrObstacle {
  const traits = traitsOf(planning, context);
  const family = traits && familyOf(traits.platform);
  return traits === undefined || family === undefined || isHostsFileUnseen(planning, context)
    ? obstacleOf(traits, family)
    : prepareActions(planning, context, { traits, family });
}

/** Files whose change restarts containerd or changes the kernel. */
const DISTURBING: ReadonlySet<string> = new Set([
  CONTAINERD_CONFIG,
  OWN_DROP_IN,
  proxyDropIn(CONTAINERD_UNIT),
  OWN_MODULES,
  OWN_SYSCTLS,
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
  const machine =
    leftOut === undefined
      ? turns.require({
          id: prepareId,
          title: 'prepare the machine',
          on: { hostId },
          actions: actions.filter((action) => !later.includes(action)),
        })
      : turns.refuse(prepareId, hostId, leftOut);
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

function obstacleOf(traits: HostTraits | undefined, family: DistributionFamily | undefined): string {
  if (traits === undefined) return 'the machine could not be checked';
  if (family === undefined)
    return `kubewright does not know the packages of ${traits.platform.osId || 'its distribution'}`;
  return `kubewright could not read ${HOSTS_FILE}, which it only edits and never replaces`;
}

/** Properties of a machine, and the names that its distribution uses. */
interface Machine {
  readonly traits: HostTraits;
  readonly family: DistributionFamily;
}

function prepareActions(planning: Planning, context: NodeContext, machine: Machine): readonly Planned<Action>[] {
  const { traits, family } = machine;
  const file = (wanted: NodeFile): Planned<Action> => goal(fileOfNode(planning, context, wanted));
  const isRuntimeKept = keepsRuntime(planning, context);
  return [
    ...leftoverActions(planning, context),
    packagesGoal(planning, context, machine),
    ...extraPackages(context, family),
    ...keepalivedActions(context, family),
    ...kernelActions(planning, context, traits),
    // Members get their rules in a step before all joins.
    ...(joinStateOf(planning, context) === 'joined' ? [] : firewallActions(planning, context)),
    file(recorderFile),
    ...kernelFiles(traits).map(file),
    ...wantedModules(traits).map((name) => goal({ kind: 'module', name })),
    ...wantedSysctls(traits).map(([name, value]) => goal({ kind: 'sysctl', name, value })),
    ...ipv6Actions(planning, context, traits),
    ...kernelSettings(planning, context, traits),
    ...dataFolders(planning, context),
    ...programActions(planning, context, isRuntimeKept),
    ...(isRuntimeKept ? [] : runtimeSettings(planning, context, traits)),
    proxyGoal(planning, context, CONTAINERD_UNIT),
    ...registryActions(planning, context),
    ...(isRuntimeKept ? [] : [runningRuntime(planning, context)]),
    ...kubeletFiles(context, family, planning.defaults).map(file),
    proxyGoal(planning, context, KUBELET_UNIT),
    goal({ kind: 'unit', unit: KUBELET_UNIT, want: 'enabled', inputs: [], onChange: 'restart' }),
    ...patchFiles(context, traits).map(file),
    ...unwantedPatches(context).map((path) =>
      goal({ kind: 'absent', path, because: 'the cluster file has no flags for it on this node', secret: false }),
    ),
    ...(context.node.role === 'control-plane' ? apiServerFiles(planning.wide, planning.defaults) : []).map(file),
    ...filesInUse(planning, context),
    ...firstKeysActions(planning, context),
    // Members get these in the step that reloads their proxy. Control planes then do not wait for each other.
    ...(joinStateOf(planning, context) === 'joined' ? [] : apiProxyFiles(apiProxyOf(context))).map(file),
    ...hostsActions(planning, context),
    ...approverActions(planning, context),
    ...shutdownFiles.map(file),
    goal({ kind: 'unit', unit: SHUTDOWN_UNIT, want: 'running', inputs: SHUTDOWN_INPUTS, onChange: 'restart' }),
    ...snapshotActions(planning, context),
  ];
}

/** Installs the approver on control planes, if kubelets request their serving certificates from the cluster. */
function approverActions(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  if (!planning.defaults.has('signed-kubelet-certificates') || context.node.role === 'worker') return [];
  return [
    ...kubeletApproverFiles.map((wanted) => goal(fileOfNode(planning, context, wanted))),
    goal({
      kind: 'unit',
      unit: KUBELET_APPROVER_UNIT,
      want: 'running',
      inputs: KUBELET_APPROVER_INPUTS,
      onChange: 'restart',
    }),
  ];
}

/** Removes leftovers only from machines that are not members yet. On members, these files belong to the cluster. */
function leftoverActions(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  if (joinStateOf(planning, context) !== 'absent') return [];
  const found = planning.board.read(hostIdOfNode(context), leftoversKey);
  return [
    ...(found === undefined || found.links.length + found.directories.length === 0
      ? []
      : [goal({ kind: 'leftovers-cleared', ...found })]),
    ...KUBELET_STATE_FILES.map((path) =>
      goal({ kind: 'absent', path, because: 'it belongs to pods of an earlier cluster', secret: false }),
    ),
  ];
}

/**
 * Uses the archive if there is one for the machine's release, and otherwise the mirror that the machine has configured.
 */
function packagesGoal(
  planning: Planning,
  context: NodeContext,
  { traits: { platform }, family }: Machine,
): Planned<Action> {
  const isArchived = platform.osId === hostPackagesOf.osId && platform.osVersion === hostPackagesOf.osVersion;
  const archive = isArchived ? artifactsOf(planning, context).get('host-packages') : undefined;
  const keepOff = [{ package: 'haproxy', unit: 'haproxy.service' }];
  // Members of kubewright 0.1.0 lack Perl, and may have no mirror. Only `recover` needs it, and says so.
  const names =
    joinStateOf(planning, context) === 'joined'
      ? family.hostPackages.filter((name) => name !== 'perl-interpreter')
      : family.hostPackages;
  return goal({
    kind: 'packages',
    manager: family.packageManager,
    names,
    keepOff,
    ...(archive && { from: blobOf(archive) }),
  });
}

function proxyGoal(planning: Planning, context: NodeContext, unit: string): Planned<Action> {
  const wanted = proxyFile(unit, context);
  return goal(
    wanted === undefined
      ? { kind: 'absent', path: proxyDropIn(unit), because: 'the cluster has no proxy', secret: false }
      : fileOfNode(planning, context, wanted),
  );
}

/**
 * The file is edited, not replaced. If its text was not observed (it is too long, or not text),
 * the machine is not prepared.
 */
function isHostsFileUnseen(planning: Planning, context: NodeContext): boolean {
  const now = planning.board.read(hostIdOfNode(context), fileKey(HOSTS_FILE));
  return now === undefined || (now.type !== 'absent' && (now.type !== 'file' || now.text === undefined));
}

function hostsActions(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const now = planning.board.read(hostIdOfNode(context), fileKey(HOSTS_FILE));
  const text = now?.type === 'file' ? (now.text ?? '') : '';
  return [
    goal(
      fileOfNode(planning, context, {
        path: HOSTS_FILE,
        mode: now?.type === 'file' ? now.mode : '644',
        text: hostsText(withLocalhost(text), context.wide.endpoint),
      }),
    ),
    ...CLOUD_HOSTS_TEMPLATES.flatMap((path) => templateActions(planning, context, path)),
  ];
}

/** Adds the endpoint's line to the template from which cloud-init may write `/etc/hosts` at the next boot. */
function templateActions(planning: Planning, context: NodeContext, path: string): readonly Planned<Action>[] {
  const now = planning.board.read(hostIdOfNode(context), fileKey(path));
  if (now?.type !== 'file' || now.text === undefined) return [];
  return [
    goal(fileOfNode(planning, context, { path, mode: now.mode, text: hostsText(now.text, context.wide.endpoint) })),
  ];
}

/** An upgrade changes these after the control planes, in the turn of each node. */
const KUBELET_PROGRAMS: readonly string[] = ['kubelet', 'kubectl'];

function programsFor({ parts }: Planning, role: Role): readonly string[] {
  return [
    ...programsOf(parts.runtime),
    ...KUBERNETES_PROGRAMS,
    ...(role === 'control-plane' ? programsOf(parts.etcd) : []),
  ];
}

function programActions(planning: Planning, context: NodeContext, isRuntimeKept: boolean): readonly Planned<Action>[] {
  const programs = programsFor(planning, context.node.role);
  const now = runsOtherKubelet(planning, context)
    ? programs.filter((name) => !KUBELET_PROGRAMS.includes(name))
    : programs;
  // The ctr of containerd 1 lacks flags with which images are imported. kubewright's own works with that containerd.
  const kept = programsOf(planning.parts.runtime).filter(
    (name) => name !== 'ctr' || !hasForeignRuntime(planning, context),
  );
  if (isRuntimeKept)
    return now.filter((name) => !kept.includes(name)).map(installer(planning, context, '/usr/local/bin'));
  return [
    ...now.map(installer(planning, context, '/usr/local/bin')),
    ...ownCniPrograms(planning, context).map(installer(planning, context, CNI_DIR)),
  ];
}

/**
 * Whether the runtime stays as it is until the node's turn in an upgrade. A new one that does not work would otherwise
 * stop all workers at once. The new images come before that turn,
 * so a runtime that is damaged or needs another proxy cannot wait.
 */
function keepsRuntime(planning: Planning, context: NodeContext): boolean {
  if (hasForeignRuntime(planning, context)) return true;
  if (!runsOtherKubelet(planning, context) || joinStateOf(planning, context) !== 'joined') return false;
  const { board } = planning;
  const hostId = hostIdOfNode(context);
  const isInstalled = ({ action }: Planned<Action>): boolean => {
    const now = action.kind === 'program' ? board.read(hostId, fileKey(action.path)) : undefined;
    return now?.type === 'file' || (now?.type === 'link' && (now.targetSizeBytes ?? 0) > 0);
  };
  const hasProxy =
    kindOf(proxyGoal(planning, context, CONTAINERD_UNIT).action).progress(board.reading(hostId)) === 'done';
  return (
    hasProxy &&
    board.read(hostId, unitKey(CONTAINERD_UNIT))?.active === 'active' &&
    runtimePrograms(planning, context).every(isInstalled)
  );
}

/** containerd, runc and the CNI plugins, with their settings. Containers keep running while containerd restarts. */
export function runtimeActions(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  const traits = traitsOf(planning, context);
  return traits === undefined
    ? []
    : [
        ...runtimePrograms(planning, context),
        ...runtimeSettings(planning, context, traits),
        runningRuntime(planning, context),
      ];
}

function runtimePrograms(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  return [
    ...programsOf(planning.parts.runtime).map(installer(planning, context, '/usr/local/bin')),
    ...ownCniPrograms(planning, context).map(installer(planning, context, CNI_DIR)),
  ];
}

/** The kubelet, and the kubectl of the same version. */
export function kubeletPrograms(planning: Planning, context: NodeContext): readonly Planned<Action>[] {
  return KUBELET_PROGRAMS.map(installer(planning, context, '/usr/local/bin'));
}

function installer(planning: Planning, context: NodeContext, directory: string): (name: string) => Planned<Action> {
  const artifacts = artifactsOf(planning, context);
  const refs = [...programsFor(planning, 'control-plane'), ...CNI_PLUGINS].flatMap((name) => artifacts.get(name) ?? []);
  return (name) => {
    const ref = artifactRef(artifacts, name);
    const fetch = context.wide.pull && fetchOf(ref, refs, context);
    return goal({
      kind: 'program',
      path: `${directory}/${ref.fileName}`,
      version: ref.version,
      blob: blobOf(ref),
      ...(fetch !== undefined && { fetch }),
    });
  };
}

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
