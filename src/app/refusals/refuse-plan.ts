import { advising } from '../../errors/advice.ts';
import { AppError } from '../../errors/app-error.ts';
import { toHostId } from '../../plan/plan.ts';
import type { UnknownFact } from '../../plan/fact.ts';
import { isAboutKey, type Unsupported } from '../../planners/changes/change.ts';
import type { DeployAnswer } from '../../planners/deploy/plan-deploy.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import { quote } from '../../shell/quote.ts';
import { hintOf, unseenLines } from '../look/unseen-fact.ts';
import { SIGNING_CA } from '../../facts/ca-rotation.ts';
import { manifestPath, MANIFESTS_DIR } from '../../facts/kubernetes-paths.ts';
import { knownHosts, type Snapshot } from '../../facts/snapshot.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';
import { heldNodes } from '../../facts/decisions/held-nodes.ts';
import { kindOf } from '../../actions/kinds.ts';
import type { Action } from '../../actions/action.ts';

/** kubeadm writes a manifest with which the controller manager does not start while there are two CAs. */
const runsKubeadm = (action: Action): boolean => {
  const kind = kindOf(action);
  const generates = kind.overwrites().some(({ path, content }) => !content && path.startsWith(`${MANIFESTS_DIR}/`));
  return generates || kind.nodes().some(({ does }) => does === 'joins');
};

/**
 * Throws `refused` if nodes would join or get another version while the CAs are replaced.
 * Everything else works, so that a lost node can leave.
 */
function refuseDuringCaRotation({ steps }: Pick<DeployPlan, 'steps'>, snapshot: Pick<Snapshot, 'hosts'>): void {
  const rotating = knownHosts(snapshot).filter(([, { files }]) => {
    const manifest = files[manifestPath('kube-controller-manager')];
    return manifest?.type === 'file' && manifest.text?.includes(SIGNING_CA) === true;
  });
  const blocked = steps.filter(({ actions }) => actions.some(({ action }) => runsKubeadm(action)));
  if (rotating.length === 0 || blocked.length === 0) return;
  throw new AppError(
    'refused',
    'the CAs of this cluster are being replaced, so no node can join and no version can change',
    {
      changed: 'nothing',
      details: blocked.map(({ id, title }) => `${id}: ${title}`),
      hint: 'finish the CA rotation with kubewright rotate ca, then run this command again',
    },
  );
}

/**
 * Throws if a plan cannot run at all. `refused` lists every change that kubewright cannot make. `cluster-unreachable`
 * means that there may be a cluster that cannot be seen.
 * `host-unreachable` means that a machine is unreachable and not known as a member.
 */
export function refuseWhatCannotBe(
  { cluster, path, edited, unedited }: LoadedCluster,
  snapshot: Snapshot,
  {
    unsupported,
    unobserved,
    wayToObserve,
    plan,
  }: Pick<DeployAnswer, 'unsupported' | 'unobserved' | 'wayToObserve'> & Partial<Pick<DeployAnswer, 'plan'>>,
): void {
  if (unsupported.length > 0) {
    const isOfEdit = unsupported.every(
      ({ about }) => 'node' in about && unedited?.nodes.some(({ name }) => name === about.node),
    );
    throw new AppError('refused', headlineOf(edited === undefined ? path : `the edit of ${path}`, unsupported), {
      changed: 'nothing',
      details: unsupported.map(unsupportedLine),
      ...(adviceForNodes(path, unsupported) ?? { hint: howToGoOn(path, unsupported, isOfEdit) }),
    });
  }
  const { members, strangers } = unseenMachines({ cluster }, snapshot);
  const isKnown = snapshot.cluster.state === 'known';
  // In this case, the members are not known.
  if (unobserved !== undefined) {
    const why = snapshot.cluster.state === 'known' ? [] : [snapshot.cluster.why];
    const unseen = unseenLines([...members, ...strangers]);
    throw new AppError('cluster-unreachable', unobserved, {
      changed: 'nothing',
      details: [...why, ...unseen],
      hint:
        wayToObserve ??
        `${adviceForUnseen([...members, ...strangers])}. If most control planes are lost: kubewright recover -f ${quote(path)}`,
    });
  }
  if (strangers.length > 0)
    throw new AppError('host-unreachable', strangerWords(strangers.length, isKnown), {
      changed: 'nothing',
      details: unseenLines(strangers),
      hint: adviceForUnseen(strangers),
    });
  if (plan !== undefined) refuseDuringCaRotation(plan, snapshot);
}

export const unsupportedLine = ({ about, why }: Unsupported): string =>
  `${'node' in about ? `node ${about.node}` : Object.values(about).join()}: ${why}`;

const areOfNodes = (unsupported: DeployAnswer['unsupported']): boolean =>
  unsupported.every(({ about }) => 'node' in about);

const areOfUntil = (unsupported: DeployAnswer['unsupported']): boolean =>
  unsupported.every(({ about }) => 'flag' in about && about.flag === '--until');

/** These come first, because the comparison with the file relies on them. */
const brokenOf = (unsupported: DeployAnswer['unsupported']): readonly string[] =>
  unsupported.flatMap(({ about }) => ('configMap' in about ? [about.configMap] : []));

function headlineOf(path: string, unsupported: DeployAnswer['unsupported']): string {
  const broken = brokenOf(unsupported);
  if (broken.length === 1) return `the ConfigMap ${broken.join('')} is missing or cannot be read`;
  if (broken.length > 1) return `the ConfigMaps ${broken.join(' and ')} are missing or cannot be read`;
  if (areOfUntil(unsupported)) return 'this change cannot leave out workers';
  if (areOfNodes(unsupported)) return `the nodes cannot change as ${path} asks`;
  if (unsupported.every((each) => isAboutKey(each, 'spec.kubernetes.version')))
    return `the cluster cannot get the version of Kubernetes in ${path}`;
  return `${path} changes settings that a running cluster cannot change`;
}

/** That for the first machine. */
function adviceForUnseen([first]: readonly UnknownFact[]): string {
  if (first === undefined) return 'start a control plane, or check its kubelet and etcd, then run the command again';
  return hintOf(first) ?? `fix why kubewright cannot inspect this machine, then run the command again: ${first.why}`;
}

/** If only nodes have problems, the file is right. The advice is that of the first problem that no option passes. */
function adviceForNodes(
  path: string,
  unsupported: DeployAnswer['unsupported'],
): ReturnType<typeof advising> | undefined {
  const fix = areOfNodes(unsupported) ? unsupported.find(({ option }) => option === undefined)?.fix : undefined;
  if (fix === undefined) return undefined;
  return fix.command === undefined
    ? { hint: `${fix.text}. Then run the command again` }
    : advising(fix, ` -f ${quote(path)}`);
}

/** The hint. If only options are missing, it contains the exact command. */
function howToGoOn(path: string, unsupported: DeployAnswer['unsupported'], isEdited: boolean): string {
  const { length: broken } = brokenOf(unsupported);
  if (broken > 0) return `repair the ConfigMap${broken === 1 ? '' : 's'} in the cluster, then run the command again`;
  if (areOfUntil(unsupported)) return 'run the command without --until';
  const options = unsupported.flatMap(({ option }) => option ?? []);
  if (options.length < unsupported.length)
    return 'change these values in the file back to those of the cluster, then run the command again';
  // The edit is not in the file yet, so `apply` would not know it.
  const next = isEdited
    ? 'run the command again with --dead'
    : `kubewright apply -f ${quote(path)} ${options.join(' ')}`;
  const dead = `${options.length === 1 ? 'it' : 'they'} will not come back: ${next}`;
  return isEdited
    ? `make the machine reachable. If ${dead}`
    : `if a node needs its own SSH settings, add it to the file again and run kubewright node remove. If ${dead}`;
}

function strangerWords(count: number, isKnown: boolean): string {
  if (isKnown)
    return count === 1
      ? 'a machine that is not a node yet is unreachable'
      : `${count} machines that are not nodes yet are unreachable`;
  return count === 1
    ? 'a machine is unreachable, and may be a new one'
    : `${count} machines are unreachable, and may be new ones`;
}

export interface UnseenMachines {
  readonly members: readonly UnknownFact[];
  readonly strangers: readonly UnknownFact[];
}

/**
 * Machines of the file that could not be looked at: members of the cluster, whose own steps are left out, and others.
 * If the cluster is not known, no machine counts as a member.
 */
export function unseenMachines({ cluster }: Pick<LoadedCluster, 'cluster'>, snapshot: Snapshot): UnseenMachines {
  const nodes = snapshot.cluster.state === 'known' ? snapshot.cluster.value.nodes : {};
  const held = heldNodes(cluster.nodes, snapshot);
  const unseen = cluster.nodes.flatMap(({ name }) => {
    const fact = snapshot.hosts[toHostId(name)];
    return fact !== undefined && fact.state !== 'known' && !held.has(name) ? [{ name, fact }] : [];
  });
  const of = (isMember: boolean): readonly UnknownFact[] =>
    unseen.filter(({ name }) => name in nodes === isMember).map(({ fact }) => fact);
  return { members: of(true), strangers: of(false) };
}
