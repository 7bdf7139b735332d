import type { Action } from '../../actions/action.ts';
import { kindOf } from '../../actions/kinds.ts';
import { leftoversKey } from '../../actions/kinds/leftovers-cleared.ts';
import { familyOf, type DistributionFamily } from '../../catalogue/distributions.ts';
import { hostPackagesOf } from '../../catalogue/host-packages.ts';
import type { HostTraits } from '../../facts/host-traits.ts';
import { fileKey, unitKey } from '../../facts/keys.ts';
import { KUBELET_STATE_FILES } from '../../facts/machine/kubelet-data.ts';
import { RENEWAL_TIMER } from '../../facts/renewal-timer.ts';
import { systemOf, type NodeContext } from '../../model/cluster.ts';
import type { Planned } from '../../plan/plan.ts';
import { KUBELET_DROP_IN } from '../../shell/remote-paths.ts';
import { goal, means } from '../board/step-types.ts';
import { patchFiles, unwantedPatches } from '../documents/patches.ts';
import { firstKeysActions } from '../encryption/enable-encryption.ts';
import { apiProxyFiles, apiProxyOf } from '../files/api-proxy.ts';
import { apiServerFiles } from '../files/api-server.ts';
import { KUBELET_APPROVER_INPUTS, KUBELET_APPROVER_UNIT, kubeletApproverFiles } from '../files/kubelet-approver.ts';
import { KUBELET_UNIT, kubeletFiles } from '../files/kubelet.ts';
import { renewalTimerFiles } from '../files/renewal-timer.ts';
import { CONTAINERD_UNIT } from '../files/runtime.ts';
import { SHUTDOWN_INPUTS, SHUTDOWN_UNIT, shutdownFiles } from '../files/shutdown.ts';
import { HOSTS_FILE, kernelFiles, recorderFile, wantedModules, wantedSysctls } from '../files/system.ts';
import { blobOf } from '../planning/artifact-refs.ts';
import { runsOtherKubelet } from '../planning/other-versions.ts';
import { artifactsOf, hostIdOfNode, joinStateOf, traitsOf, type Planning } from '../planning/planning.ts';
import { filesInUse } from './control-plane-files.ts';
import { fileOfNode, fileGoals } from './file-of-node.ts';
import { hasForeignRuntime } from './foreign-runtime.ts';
import { newFlags } from './kubelet-flags.ts';
import { programActions, runtimePrograms } from './program-actions.ts';
import { outdatedBy, restartedKubelet } from './read-at-start.ts';
import { kubeletSlices, runtimeSlice } from './reserved-cgroups.ts';
import { runningRuntime, runtimeSettings } from './runtime-settings.ts';
import { agentActions, etcdFolder, needrestartActions, runningUnit } from './system-actions.ts';
import { copyActions, newVersions } from './applied-copy.ts';
import type { Actions } from './step-rollback.ts';
import type { Machine, Stage } from './settings/node-setting.ts';
import { allSettings } from './settings/node-settings.ts';
import { fileConflict } from './settings/user-files.ts';
import { hostsActions, isHostsFileUnseen } from './settings/hosts.ts';
import { proxyGoal } from './settings/proxy.ts';

export type ActionsOrObstacle = Actions | string;

export function actionsOrObstacle(planning: Planning, context: NodeContext): ActionsOrObstacle {
  const traits = traitsOf(planning, context);
  const family = traits && familyOf(traits.platform);
  return traits === undefined || family === undefined || isHostsFileUnseen(planning, context)
    ? obstacleOf(traits, family)
    : prepareActions(planning, context, { traits, family, isRuntimeKept: keepsRuntime(planning, context) });
}

function obstacleOf(traits: HostTraits | undefined, family: DistributionFamily | undefined): string {
  if (traits === undefined) return 'the machine could not be checked';
  if (family === undefined)
    return `kubewright does not know the packages of ${traits.platform.osId || 'its distribution'}`;
  return `kubewright could not read ${HOSTS_FILE}, which it only edits and never replaces`;
}

function prepareActions(planning: Planning, context: NodeContext, machine: Machine): ActionsOrObstacle {
  const { traits, family, isRuntimeKept } = machine;
  const settingsAt = (stage: Stage): Actions =>
    allSettings().flatMap(({ actions }) =>
      actions === 'elsewhere' ? [] : (actions[stage]?.(planning, context, machine) ?? []),
    );
  const joinState = joinStateOf(planning, context);
  const isMember = joinState === 'joined';
  const [userFiles, trust] = [settingsAt('files'), settingsAt('trust')];
  const own = ownInputs(planning, context, isRuntimeKept, trust);
  const outdated = outdatedBy(planning, context, [...userFiles, ...own]);
  // In an adoption, the kubelet restarts in a step of its own.
  const restartsKubelet = outdated.kubelet && isMember && planning.isAdopting !== true;
  const actions: Planned<Action>[] = [];

  actions.push(...needrestartActions(planning, context));
  if (joinState === 'absent') actions.push(...leftoverActions(planning, context));
  // The mirror of the packages may need both.
  actions.push(...settingsAt('names'), ...trust);
  actions.push(packagesGoal(planning, context, machine, isMember));
  actions.push(...settingsAt('packages'), ...keepalivedActions(context, family));
  actions.push(...userFiles, ...settingsAt('machine'));
  if (!isMember) actions.push(...agentActions(planning, context));
  actions.push(...systemActions(planning, context, traits), ...settingsAt('system'), ...etcdFolder(planning, context));

  actions.push(...programActions(planning, context, isRuntimeKept), ...settingsAt('runtime'));
  if (!isRuntimeKept) actions.push(runningRuntime(planning, context, outdated.runtime));
  else if (outdated.runtime) actions.push(means({ kind: 'runtime-restarted', inputs: [] }));

  actions.push(...kubeletActions(planning, context, family, restartsKubelet), ...settingsAt('kubelet'));
  actions.push(goal({ kind: 'unit', unit: KUBELET_UNIT, want: 'enabled', inputs: [], onChange: 'restart' }));
  if (restartsKubelet) actions.push(restartedKubelet(planning, context));
  actions.push(...filesForKubeadm(planning, context, traits));
  // Members record new settings only after these work.
  if (!isMember) actions.push(...copyActions(planning, context, newVersions(planning)));
  // Members get these in the step that reloads their proxy. Control planes then do not wait for each other.
  if (!isMember) actions.push(...fileGoals(planning, context, apiProxyFiles(apiProxyOf(context))));
  if (systemOf(context.node).hosts === undefined) actions.push(...hostsActions(planning, context));

  actions.push(...approverActions(planning, context));
  actions.push(...renewalTimerActions(planning, context));
  actions.push(...shutdownActions(planning, context));
  actions.push(...settingsAt('last'));
  return fileConflict(context, actions) ?? actions;
}

/** kubewright's optional files for containerd and the kubelet. Those of an adoption repeat what the node has. */
function ownInputs(planning: Planning, context: NodeContext, isRuntimeKept: boolean, trust: Actions): Actions {
  if (planning.isAdopting === true) return [];
  return [
    ...trust,
    ...[CONTAINERD_UNIT, KUBELET_UNIT].map((unit) => proxyGoal(planning, context, unit)),
    ...(isRuntimeKept ? [] : runtimeSlice(planning, context)),
    ...kubeletSlices(planning, context),
  ];
}

function systemActions(planning: Planning, context: NodeContext, traits: HostTraits): Actions {
  return [
    ...fileGoals(planning, context, [recorderFile, ...kernelFiles(traits)]),
    ...wantedModules(traits).map((name) => goal({ kind: 'module', name })),
    ...wantedSysctls(traits).map(([name, value]) => goal({ kind: 'sysctl', name, value })),
    ...ipv6Actions(planning, context, traits),
  ];
}

function kubeletActions(
  planning: Planning,
  context: NodeContext,
  family: DistributionFamily,
  isRestarted: boolean,
): Actions {
  // A restart within the pod test takes new flags along, because the old ones may name a file that is gone.
  const takesFlags = isRestarted && !runsOtherKubelet(planning, context);
  const waitsForTurn = !takesFlags && newFlags(planning, context) !== undefined;
  const files = kubeletFiles(context, family).filter(({ path }) => !waitsForTurn || path !== KUBELET_DROP_IN);
  return fileGoals(planning, context, files);
}

/** Patches, and the files that the flags of a control plane name. */
function filesForKubeadm(planning: Planning, context: NodeContext, traits: HostTraits): Actions {
  const because = 'the cluster file has no flags for it on this node';
  const ofApiServer = context.node.role === 'control-plane' ? apiServerFiles(planning.wide, planning.defaults) : [];
  return [
    ...fileGoals(planning, context, patchFiles(context, traits)),
    ...unwantedPatches(context).map((path) => goal({ kind: 'absent', path, because, secret: false })),
    ...fileGoals(planning, context, ofApiServer),
    ...filesInUse(planning, context),
    ...firstKeysActions(planning, context),
  ];
}

function shutdownActions(planning: Planning, context: NodeContext): Actions {
  return [...fileGoals(planning, context, shutdownFiles), runningUnit(SHUTDOWN_UNIT, SHUTDOWN_INPUTS)];
}

/** Installs the approver on control planes, if kubelets request their serving certificates from the cluster. */
function approverActions(planning: Planning, context: NodeContext): Actions {
  if (!planning.defaults.has('signed-kubelet-certificates') || context.node.role === 'worker') return [];
  return [
    ...fileGoals(planning, context, kubeletApproverFiles),
    runningUnit(KUBELET_APPROVER_UNIT, KUBELET_APPROVER_INPUTS),
  ];
}

/** An adoption only replaces the timer that a cluster has. Others get theirs with the first `apply`. */
function renewalTimerActions(planning: Planning, context: NodeContext): Actions {
  const waits = planning.isAdopting === true && !planning.defaults.has('certificate-timer');
  if (waits || context.node.role === 'worker') return [];
  return [...fileGoals(planning, context, renewalTimerFiles(context)), runningUnit(RENEWAL_TIMER, [])];
}

/** Only for machines that are not members yet. On members, these files belong to the cluster. */
function leftoverActions(planning: Planning, context: NodeContext): Actions {
  const found = planning.board.read(hostIdOfNode(context), leftoversKey);
  const because = 'it belongs to pods of an earlier cluster';
  const stateFiles = KUBELET_STATE_FILES.map((path) => goal({ kind: 'absent', path, because, secret: false }));
  if (found === undefined || found.links.length + found.directories.length === 0) return stateFiles;
  return [goal({ kind: 'leftovers-cleared', ...found }), ...stateFiles];
}

/**
 * Uses the archive if there is one for the machine's release, and otherwise the mirror that the machine has configured.
 */
function packagesGoal(
  planning: Planning,
  context: NodeContext,
  { traits: { platform }, family }: Machine,
  isMember: boolean,
): Planned<Action> {
  const isArchived = platform.osId === hostPackagesOf.osId && platform.osVersion === hostPackagesOf.osVersion;
  const archive = isArchived ? artifactsOf(planning, context).get('host-packages') : undefined;
  const keepOff = [{ package: 'haproxy', unit: 'haproxy.service' }];
  // Members of kubewright 0.1.0 lack Perl, and may have no mirror. Only `recover` needs it, and says so.
  const names = isMember ? family.hostPackages.filter((name) => name !== 'perl-interpreter') : family.hostPackages;
  return goal({
    kind: 'packages',
    manager: family.packageManager,
    names,
    keepOff,
    ...(archive && { from: blobOf(archive) }),
  });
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
export function runtimeActions(planning: Planning, context: NodeContext): Actions {
  const traits = traitsOf(planning, context);
  return traits === undefined
    ? []
    : [
        ...runtimePrograms(planning, context),
        ...runtimeSettings(planning, context, traits),
        runningRuntime(planning, context),
      ];
}

const FORWARDING = 'net.ipv6.conf.all.forwarding';
const BRIDGES = 'net.bridge.bridge-nf-call-ip6tables';

/** Kernel settings of a node in a dual-stack cluster. They must follow the module br_netfilter. */
function ipv6Actions(planning: Planning, context: NodeContext, { platform, sysctls }: HostTraits): Actions {
  if (planning.wide.network.ipv6 === undefined) return [];
  // A container cannot load the module. It has the settings for both families, or for none.
  const hasBridges = platform.container === 'none' || sysctls['net.bridge.bridge-nf-call-iptables'] !== undefined;
  const names = hasBridges ? [FORWARDING, BRIDGES] : [FORWARDING];
  const text = `# Written by kubewright.\n${names.map((name) => `${name} = 1\n`).join('')}`;
  return [
    goal(fileOfNode(planning, context, { path: '/etc/sysctl.d/90-kubewright-ipv6.conf', mode: '644', text })),
    ...names.map((name) => goal({ kind: 'sysctl', name, value: '1' })),
  ];
}

/**
 * Installs keepalived on control planes of a cluster with a virtual address.
 * The package's own unit does not start without a configuration.
 */
function keepalivedActions({ node, wide }: NodeContext, { packageManager }: DistributionFamily): Actions {
  if (node.role === 'worker' || wide.virtualAddress === undefined) return [];
  return [goal({ kind: 'packages', manager: packageManager, names: ['keepalived'], keepOff: [] })];
}
