import type { Action, ActionKind } from '../../actions/action.ts';
import { sparingPresent } from '../../actions/kinds/images.ts';
import { TEST_POD_MANIFEST } from '../../actions/kinds/test-pod-shell.ts';
import { addonImageActions } from '../../addons/plan/plan-addon-steps.ts';
import { everyHostPackage } from '../../catalogue/distributions.ts';
import { imageKey, unitKey } from '../../facts/keys.ts';
import { USER_FILE_LIST } from '../../facts/machine/user-file-list.ts';
import { CLOUD_HOSTS_TEMPLATES } from '../../facts/preflight/cloud-hosts-templates.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { archivesOf, hasDnsCache } from '../../parts/lists-of.ts';
import type { Planned } from '../../plan/plan.ts';
import { UPGRADE_UNPROVEN } from '../../shell/remote-paths.ts';
import { sharedByKey } from '../../util/shared-by-key.ts';
import { after, unrefused, type DraftNeed, type StepHandle } from '../board/step-handle.ts';
import { goal, type NodeChange } from '../board/step-types.ts';
import { Turns } from '../board/turns.ts';
import { KUBELET_UNIT } from '../files/kubelet.ts';
import { CONTAINERD_UNIT } from '../files/runtime.ts';
import { artifactRef, blobOf } from '../planning/artifact-refs.ts';
import { needsEtcdBridge } from '../planning/needs-etcd-bridge.ts';
import {
  artifactsOf,
  hostIdOfNode,
  isLeftOut,
  joinedControlPlanes,
  joinStateOf,
  servingNodes,
  type Planning,
} from '../planning/planning.ts';
import { alwaysPulls, podImages } from './always-pulled.ts';
import { firstImages } from './first-images.ts';
import { checksLogin, keepingLogin, withLoginCheck } from './keeping-login.ts';
import { keepingPods } from './keeping-pods.ts';
import { actionsOrObstacle, type ActionsOrObstacle } from './prepare-actions.ts';
import { CNI_PLUGINS, KUBERNETES_PROGRAMS } from './program-actions.ts';
import { canariesOf, hasTrace, oneOfEachPool, provingPods } from './proving-pods.ts';
import { settingsOf } from './settings-of.ts';
import { isOpenOn, type Actions } from './step-rollback.ts';
import { runsOtherKubelet } from '../planning/other-versions.ts';
import { isTrustPath } from '../../shell/trust-store.ts';
import { bringsChange } from '../board/rollout-rule.ts';

/** The steps that prepare one machine. */
export interface Preparation {
  readonly machine: StepHandle;
  readonly images: StepHandle;
  readonly programs?: StepHandle;
}

/**
 * Drafts what every host needs before kubeadm. Hosts do not wait for each other, except for control planes of a running
 * cluster. A change of the runtime or the kernel goes to one worker of each pool, then to the control planes, then
 * to the other workers in batches.
 * So does a change that can lock kubewright out, and one new machine of each pool gets that before the others.
 * If such a change fails on one node, it does not reach the later ones.
 * `creator` is the node on which a backup will be restored.
 */
export function planPrepares(
  planning: Planning,
  contexts: readonly NodeContext[],
  creator: NodeContext | undefined,
): ReadonlyMap<string, Preparation> {
  // Only the observation shows which of these a machine needs.
  planning.board.look(...everyHostPackage.map((name) => ({ probe: 'package', name }) as const));
  planning.board.look(...CLOUD_HOSTS_TEMPLATES.map((path) => ({ probe: 'file', path, text: true }) as const));
  planning.board.look(
    ...[TEST_POD_MANIFEST, UPGRADE_UNPROVEN].map((path) => ({ probe: 'file', path, text: false }) as const),
  );
  const work = new Map(contexts.map((context) => [context, workOn(planning, context)]));
  const prepared = new Map<string, Preparation>();
  const plan = (context: NodeContext, turns: Turns, needs: readonly DraftNeed[] = []): void => {
    const { actions = [], change } = work.get(context) ?? {};
    const awaitsInit = creator !== undefined && context !== creator && context.node.role === 'control-plane';
    const unpacked = awaitsInit ? firstImages(planning) : [];
    prepared.set(context.node.name, draftPrepare(planning, context, turns, { actions, change, needs, unpacked }));
  };
  const isMember = (context: NodeContext): boolean => joinStateOf(planning, context) === 'joined';
  const tried = contexts.filter((context) => work.get(context)?.isRisky);
  const risky = new Set(tried.filter(isMember));
  const canaries = canariesOf(planning, [...risky], (context) => work.get(context)?.change);
  const controlPlanes = joinedControlPlanes(planning, contexts);
  const first = new Turns(planning.board, { controlPlanes: servingNodes(controlPlanes) });
  for (const context of canaries) plan(context, first);

  const firstNew = new Turns(planning.board, { needs: first.needs() });
  for (const context of oneOfEachPool(tried.filter((each) => !isMember(each)))) plan(context, firstNew);

  const turns = new Turns(planning.board, { controlPlanes: servingNodes(controlPlanes) });
  for (const context of contexts.filter(({ node }) => !prepared.has(node.name))) {
    // Repairs of members do not wait for the pod test.
    const ofMember = risky.has(context) ? first.needs() : [];
    const needs = isMember(context) ? ofMember : firstNew.needs();
    if (controlPlanes.includes(context)) plan(context, turns, needs);
    else if (!risky.has(context)) plan(context, new Turns(planning.board), needs);
  }
  const workers = [...risky].filter(({ node }) => !prepared.has(node.name));
  const batches = new Turns(planning.board, { needs: [...first.needs(), ...after(...unrefused(turns.last()))] });
  batches.inBatches(workers, Math.ceil((canaries.length + workers.length) / BATCHES), plan);
  return prepared;
}

/**
 * Containers survive a restart of containerd, so batches in a large cluster need not be as small
 * as those of an upgrade.
 */
const BATCHES = 10;

interface MachineWork {
  readonly actions: ActionsOrObstacle;
  /** The runtime or the kernel of a node with running containers changes, or kubewright can lose its login. */
  readonly isRisky: boolean;
  /** Only for a risky change of a member. */
  readonly change?: NodeChange;
}

/** A worker that `--until` leaves out still gets the images of an upgrade, and may need new registries for them. */
function workOn(planning: Planning, context: NodeContext): MachineWork {
  const work = allWorkOn(planning, context);
  const { actions, isRisky } = work;
  const node = context.node.name;
  const isDeferred = planning.board.account.standingOf(node).is === 'deferred';
  if (isDeferred && (isRisky || !runsOtherKubelet(planning, context))) return { actions: [], isRisky: false };
  if (!isRisky || typeof actions === 'string' || joinStateOf(planning, context) !== 'joined') return work;
  return { ...work, change: { node, topic: 'machine', settings: settingsOf(planning, context, actions) } };
}

function allWorkOn(planning: Planning, context: NodeContext): MachineWork {
  const actions = actionsOrObstacle(planning, context);
  if (typeof actions === 'string' || isLeftOut(planning, context)) return { actions, isRisky: false };
  const tried = withPodTests(planning, context, withLoginCheck(planning, context, actions));
  if (tried !== undefined) return { actions: tried, isRisky: true };
  const guarded = keepingLogin(planning, context, actions);
  return { actions: guarded, isRisky: checksLogin(guarded) };
}

/** Undefined if no change concerns the pods of a member. A stopped runtime is repaired at once, without a pod test. */
function withPodTests(planning: Planning, context: NodeContext, actions: Actions): Actions | undefined {
  const { board, machineKeys } = planning;
  if (joinStateOf(planning, context) !== 'joined') return undefined;
  if (board.read(hostIdOfNode(context), unitKey(CONTAINERD_UNIT))?.active !== 'active') return undefined;
  const restartsKubelet = actions.some(
    ({ action }) => action.kind === 'unit' && action.unit === KUBELET_UNIT && action.want === 'running',
  );
  const isTried = (action: Action): boolean =>
    bringsChange(action) || concernsPods(action) || (restartsKubelet && concernsKubelet(action));
  const start = actions.findIndex(({ action }) => isTried(action) && isOpenOn(planning, context, action));
  if (start < 0 && !hasTrace(planning, context, TEST_POD_MANIFEST)) return undefined;
  const end = actions.findLastIndex(({ action }) => isTried(action) || action.kind === 'login-checked') + 1;
  const earlier = actions.slice(0, start < 0 ? end : start);
  const hasFiles = actions.some(
    ({ action }) => 'path' in action && action.path === USER_FILE_LIST && isOpenOn(planning, context, action),
  );
  const change = {
    actions: actions.slice(earlier.length, end),
    keys: [...new Set([...(machineKeys?.get(context.node.name) ?? []), ...(hasFiles ? ['os.files'] : [])])],
  };
  const proven = provingPods(planning, context, change);
  return [...earlier, ...(restartsKubelet ? keepingPods(context.node.name, proven) : proven), ...actions.slice(end)];
}

/**
 * Drafts what a host needs before kubeadm: packages, kernel settings, runtime, programs, kubelet unit,
 * endpoint name and images.
 */
export function planPrepare(planning: Planning, context: NodeContext, turns: Turns): Preparation {
  const actions = actionsOrObstacle(planning, context);
  const guarded = typeof actions === 'string' ? actions : keepingLogin(planning, context, actions);
  return draftPrepare(planning, context, turns, { actions: guarded, needs: [] });
}

interface Preparing {
  readonly actions: ActionsOrObstacle;
  readonly change?: NodeChange | undefined;
  readonly needs: readonly DraftNeed[];
  /** Images that the node unpacks right after their import. */
  readonly unpacked?: readonly string[];
}

function draftPrepare(
  planning: Planning,
  context: NodeContext,
  turns: Turns,
  { actions, change, needs, unpacked }: Preparing,
): Preparation {
  const { board } = planning;
  const { name } = context.node;
  const hostId = hostIdOfNode(context);
  const [prepareId, imagesId] = [`${name}/prepare`, `${name}/images`];
  if (typeof actions === 'string')
    return { machine: turns.refuse(prepareId, hostId, actions), images: board.refuse(imagesId, hostId, actions) };
  const isNew = joinStateOf(planning, context) !== 'joined';
  const stopped = isNew && board.rule.whyNotForNew(name, 'machine', () => settingsOf(planning, context, actions));
  const later = sendsProgramsLast(planning, context) ? actions.filter(isOnlyForJoin) : [];
  const standing = board.account.standingOf(name);
  const first = actions.filter((action) => !later.includes(action));
  const titleFor = (goals: readonly Action[]): string => updateTitle(goals, planning.machineKeys?.get(name));
  const ofMember = !isNew && { titleFor };
  const draft = { id: prepareId, title: 'prepare the machine', on: { hostId }, ...ofMember, needs, actions: first };
  // `withPodTests` looks for every open action that `bringsChange`.
  const named =
    change === undefined
      ? ({ exempt: 'nothing restarts, except a runtime that has stopped' } as const)
      : { changes: [change] };
  const why = standing.is === 'left-out' ? standing.why : stopped;
  const machine =
    typeof why === 'string' ? turns.refuse(prepareId, hostId, why) : turns.require({ ...draft, ...named });
  const title = planning.wide.pull === undefined ? 'import images' : 'pull images';
  const sparing = (each: Planned<Action>): Planned<Action> =>
    each.action.kind === 'images'
      ? { ...each, action: sparingPresent(each.action, (image) => board.reading(hostId).read(imageKey(image))) }
      : each;
  const images = board.add({
    id: imagesId,
    title,
    on: { hostId },
    needs: after(machine),
    actions: [...imageActions(planning, context, unpacked), ...addonImageActions(planning, context)].map(sparing),
  });
  const programs = board.add({
    id: `${name}/programs`,
    title: 'install the Kubernetes binaries',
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

/** The step of the images pulls with crictl. */
const JOIN_PROGRAMS = [...KUBERNETES_PROGRAMS, ...CNI_PLUGINS].filter((name) => name !== 'crictl');

const isOnlyForJoin = ({ action }: Planned<Action>): boolean =>
  action.kind === 'program' && JOIN_PROGRAMS.includes(action.blob.artifact);

export function imageActions(
  planning: Planning,
  context: NodeContext,
  unpacked: readonly string[] = [],
): readonly Planned<Action>[] {
  const { wide, parts, board, release } = planning;
  const archives = [
    ...(context.node.role === 'control-plane' ? ['images-control-plane'] : []),
    ...(context.node.role === 'control-plane' && release.runsEtcdPatch === true ? ['images-etcd-patch'] : []),
    'images-node',
    ...archivesOf(parts.addons).map(({ name }) => name),
    ...(needsEtcdBridge(board, context, release) ? ['images-etcd-bridge'] : []),
    // Without the archive, the node pulls the image.
    ...(hasDnsCache(parts) && artifactsOf(planning, context).has('images-dns-cache') ? ['images-dns-cache'] : []),
  ];
  const pulled = alwaysPulls(wide) ? podImages(planning) : undefined;
  return archives.map((archive) => {
    const ref = artifactRef(artifactsOf(planning, context), archive);
    const isOfStaticPods = archive === 'images-control-plane' || archive.startsWith('images-etcd-');
    const isInArchive = (name: string): boolean => ref.images.some((image) => image.name === name);
    const pulledByPods = isOfStaticPods ? undefined : pulled?.filter(isInArchive);
    const first = isOfStaticPods ? [] : unpacked.filter(isInArchive);
    return goal({
      kind: 'images',
      archive,
      blob: blobOf(ref),
      images: ref.images,
      ...(pulledByPods && { pulledByPods }),
      ...(first.length > 0 && { firstImages: first }),
      ...(wide.pull !== undefined && { isPulled: true as const }),
    });
  });
}

const RUNTIME = 'the container runtime';
const KERNEL = 'kernel settings';
const FILES = 'os.files';
const CAS = 'os.trustedCAs';
const ENDPOINT = "the endpoint's name";
const KUBELET = "the kubelet's service";
const OTHER = "kubewright's files and services";

/** By the path of a file, or the name of a unit. The first match counts. */
const TOPICS: readonly (readonly [RegExp, string])[] = [
  [/\/files\.list$/, FILES],
  [/\/certs\.d\/|\/registr/, 'registries'],
  [/containerd|\/runc$|^\/opt\/cni\//, RUNTIME],
  [/^\/etc\/(sysctl|modules-load)\.d\//, KERNEL],
  [/^\/usr\/local\/bin\//, 'programs'],
  [/kubelet\.service/, KUBELET],
  [/\/patches\//, "the node's settings for kubeadm"],
  [/snapshot|upload/, 'snapshots of etcd'],
  [/renew-certificates|certificate-renewal/, 'the timer for certificates'],
  [/hosts/, ENDPOINT],
];

const OF_KINDS: Readonly<Partial<Record<ActionKind, string>>> = {
  module: KERNEL,
  sysctl: KERNEL,
  'sysctl-restored': KERNEL,
  'runtime-restarted': RUNTIME,
  'trust-store': CAS,
  packages: 'packages',
  selinux: 'SELinux',
  'swap-off': 'swap',
};

const topicOfName = sharedByKey((name) =>
  isTrustPath(name) ? CAS : (TOPICS.find(([pattern]) => pattern.test(name))?.[1] ?? OTHER),
);

/** The part of a machine that an action of its preparation changes. */
function topicOf(action: Action): string {
  const unit = action.kind === 'unit' || action.kind === 'unit-absent' ? action.unit : '';
  const name = 'path' in action ? action.path : unit;
  return OF_KINDS[action.kind] ?? topicOfName(name);
}

/** Whether the action can keep new pods from starting. */
const concernsPods = (action: Action): boolean => [RUNTIME, KERNEL, FILES, CAS].includes(topicOf(action));

const concernsKubelet = (action: Action): boolean => topicOf(action) === KUBELET;

/** The title of the step that changes the machine of a member. */
function updateTitle(goals: readonly Action[], keys: readonly string[] = []): string {
  const topics = goals
    .map(topicOf)
    .map((topic) => (topic === ENDPOINT && keys.includes('os.hosts') ? 'os.hosts' : topic));
  // The user's files, with any paths, stand between two changes of their list.
  const own = topics.filter((_topic, index) => index <= topics.indexOf(FILES) || index > topics.lastIndexOf(FILES));
  return `update ${[...new Set(own)].join(', ')}`;
}
