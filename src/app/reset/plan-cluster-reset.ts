import { orAllowing } from '../../errors/advice.ts';
import { AppError } from '../../errors/app-error.ts';
import { controlPlaneIds } from '../../facts/decisions/control-plane-authorities.ts';
import { departedOf, replacedAddress } from '../../facts/departed-nodes.ts';
import type { Snapshot } from '../../facts/snapshot.ts';
import { keysLeftOn, keysToRotate } from '../../model/keys-left.ts';
import { toHostId, type HostId } from '../../plan/plan.ts';
import { planReset, resetProbes, type ResetAnswer } from '../../planners/reset/plan-reset.ts';
import { deletionLines } from '../../planners/reset/what-goes.ts';
import { quote } from '../../shell/quote.ts';
import { count } from '../../util/count.ts';
import { checkConsentedNodes } from '../consents/check-consents.ts';
import { wordsOfConsent } from '../consents/consent-words.ts';
import type { LoadedCluster } from '../files/cluster-file.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { observeSettled, type SettleContext } from '../look/observe-settled.ts';
import { runnableFor, type RunnablePlan } from '../plans/runnable-plan.ts';
import { checkWellFormed, toJson } from '../plans/plan-json.ts';
import type { Consent } from '../consents/consents.ts';
import { doubtLines } from '../refusals/refuse-disputed.ts';
import { unseenLines } from '../look/unseen-fact.ts';
import type { resetAllows } from '../consents/allow.ts';

type ResetCode = (typeof resetAllows.words)[number]['code'];

export interface ResetContext extends SettleContext {
  readonly allowed: readonly Consent[];
  /**
   * Resets only these machines. None of them may still be a node of the running cluster. Default: the whole cluster.
   */
  readonly only?: readonly string[] | undefined;
  /** Those of them that the cluster file does not have. */
  readonly added?: readonly string[] | undefined;
}

/** A plan that removes a cluster from its machines. */
export interface PlannedReset extends RunnablePlan {
  /** Description of what stays on each machine afterwards. */
  readonly stays: ResetAnswer['stays'];
  /** Machines that need no further reset after this plan. None if one is left out, because the next try asks all. */
  readonly cleared?: readonly string[];
}

/**
 * Looks at every machine and plans the removal of the file's cluster from them. Changes nothing. Throws `refused` if a
 * machine does not belong to this cluster. Unless `--allow` permits it, also throws `refused` if the cluster has nodes
 * that are not in the file, or if containers of other software would end.
 * Machines that could not be seen cause `host-unreachable`, unless `--allow` permits that.
 */
export async function planClusterReset(loaded: LoadedCluster, context: ResetContext): Promise<PlannedReset> {
  const { desired } = loaded;
  const { cluster, fleet, controlPlanes } = chosen(loaded.cluster, context);
  checkConsents(context.allowed, cluster, context.only ?? [cluster.wide.name]);
  context.onProgress(`inspecting ${count(fleet.size, 'machine')}`);
  const snapshot = await observeSettled(resetProbes, { ...context, fleet, controlPlanes });
  // The role of a machine that only the command line names is not known.
  const listed = loaded.cluster.nodes.filter(({ name }) => context.added?.includes(name) !== true);
  for (const line of doubtLines(listed, snapshot)) context.onProgress(line);
  if (context.only !== undefined)
    refuseMembers(loaded, { only: context.only, added: context.added }, snapshot, controlPlanes);
  const { leftBehind, ...answer } = planReset({ cluster, desired, snapshot });
  const { plan, refused, stays } = answer;
  refuseOthers({ ...answer, leftBehind: context.only === undefined ? leftBehind : [] }, loaded.path, context.allowed);
  refuseUnseen(cluster, snapshot.hosts, context.allowed);
  for (const { name, role } of cluster.nodes.filter((node) => snapshot.hosts[toHostId(node.name)]?.state !== 'known'))
    context.onProgress(
      context.only === undefined
        ? `${keysLeftOn(name, role)}. Wipe its disk, or reset it when it is back`
        : keysToRotate(name, role),
    );
  if (answer.unproven.length > 0)
    context.onProgress(
      `nothing on ${answer.unproven.join(', ')} shows the cluster that it belongs to (endpoint in /etc/hosts, name in the ledger, CA). kubewright relies on the cluster file`,
    );
  if (!answer.sawNodes && plan.steps.length > 0)
    context.onProgress(
      'no API server answers, so kubewright could not look for nodes that are missing in the cluster file',
    );
  for (const line of Object.entries(answer.copies).flatMap(([node, copies]) => deletionLines(node, copies)))
    context.onProgress(line);
  checkWellFormed(plan);
  const names = cluster.nodes.map(({ name }) => name);
  const isWhole = refused.length === 0 && names.every((name) => snapshot.hosts[toHostId(name)]?.state === 'known');
  return {
    ...runnableFor(cluster, snapshot),
    intends: ['pod-loss', 'failing-starts'],
    plan,
    json: toJson(cluster.wide.name, plan),
    refused,
    snapshot,
    artifacts: new Map(),
    stays,
    cleared: isWhole ? names : [],
  };
}

/**
 * The machines to reset, and those to look at. For single machines,
 * the other control planes show whether they are still nodes.
 */
function chosen(
  cluster: LoadedCluster['cluster'],
  { fleet, only }: ResetContext,
): Pick<LoadedCluster, 'cluster'> & { readonly fleet: Fleet; readonly controlPlanes: readonly HostId[] } {
  if (only === undefined) return { cluster, fleet, controlPlanes: controlPlaneIds(cluster.nodes) };
  const unknown = only.find((name) => cluster.nodes.every((node) => node.name !== name));
  if (unknown !== undefined)
    throw new AppError('usage', `the cluster file has no node ${unknown}`, {
      hint: `add its address: --node ${unknown}=ADDRESS`,
    });
  const controlPlanes = controlPlaneIds(cluster.nodes.filter(({ name }) => !only.includes(name)));
  const hostIds = new Set([...controlPlanes, ...only.map(toHostId)]);
  return {
    cluster: { ...cluster, nodes: cluster.nodes.filter(({ name }) => only.includes(name)) },
    fleet: new Map([...fleet].filter(([hostId]) => hostIds.has(hostId))),
    controlPlanes,
  };
}

/** An active node must be removed, not reset. Its pods then move first, and etcd keeps its quorum. */
function refuseMembers(
  loaded: LoadedCluster,
  { only: names = [], added = [] }: Pick<ResetContext, 'only' | 'added'>,
  { cluster }: Snapshot,
  controlPlanes: readonly HostId[],
): void {
  const { path } = loaded;
  if (cluster.state !== 'known') {
    if (controlPlanes.length === 0) return;
    const isOne = names.length === 1;
    throw new AppError(
      'cluster-unreachable',
      `no other control plane answers, so kubewright does not know whether ${names.join(', ')} ${isOne ? 'is still a node' : 'are still nodes'}`,
      {
        changed: 'nothing',
        hint: `start a control plane, or reset the whole cluster: kubewright reset -f ${quote(path)}`,
      },
    );
  }
  const { nodes, etcdMembers, configMaps } = cluster.value;
  const members = etcdMembers.state === 'known' ? etcdMembers.value.map(({ name }) => name) : [];
  const addressIn = (file: LoadedCluster['cluster'] | undefined, name: string): string | undefined => {
    const node = file?.nodes.find((each) => each.name === name);
    return node?.address.openFor(node.name);
  };
  // The machine has departed, and its name belongs to another one by now.
  // Without another one, it may have registered again and have pods.
  const isReplaced = (name: string): boolean => {
    const [given, inFile] = [addressIn(loaded.cluster, name), addressIn(loaded.unedited, name)];
    if (loaded.unedited === undefined || given === inFile) return false;
    return given === (inFile === undefined ? replacedAddress({ configMaps }, name) : departedOf({ configMaps })[name]);
  };
  const absent = added.filter((name) => loaded.unedited?.nodes.some((node) => node.name === name) !== true);
  const serving = names.filter((name) => (name in nodes || members.includes(name)) && !isReplaced(name));
  if (serving.length === 0) return;
  throw new AppError(
    'refused',
    `${serving.join(', ')} ${serving.length === 1 ? 'is a node' : 'are nodes'} of the running cluster`,
    {
      changed: 'nothing',
      hint: `remove ${serving.length === 1 ? 'it' : 'them'} from the cluster, which also resets the machine: ${removalOf(path, serving, absent)}`,
    },
  );
}

/** `node remove` edits the file. It cannot remove a node that the file does not have, but every `apply` does. */
function removalOf(path: string, names: readonly string[], added: readonly string[]): string {
  const inFile = names.filter((name) => !added.includes(name));
  return inFile.length === 0
    ? `kubewright apply -f ${quote(path)}`
    : `kubewright node remove ${inFile.join(' ')} -f ${quote(path)}`;
}

/**
 * Rejects `--allow` values that do not fit the cluster file, because they were probably meant for something else.
 * Called before any machine is asked.
 */
function checkConsents(
  allowed: readonly Consent[],
  { wide, nodes }: LoadedCluster['cluster'],
  subjects: readonly string[],
): void {
  const ofOther = allowed.find(({ code, node }) => code === 'reset' && !subjects.includes(node ?? ''));
  if (ofOther !== undefined) {
    const hint = subjects.map((subject) => `--allow reset=${subject}`).join(' ');
    const isWhole = subjects.includes(wide.name);
    throw new AppError(
      'usage',
      `--allow ${wordsOfConsent(ofOther)} does not name ` +
        (isWhole ? `the cluster of the file, ${wide.name}` : 'a machine of --node'),
      { hint },
    );
  }
  const kept = allowed.find(({ code, node }) => code === 'left-behind' && nodes.some(({ name }) => name === node));
  if (kept !== undefined)
    throw new AppError(
      'usage',
      `--allow ${wordsOfConsent(kept)} names a node in the cluster file, which is reset like the others`,
      { hint: 'remove the flag' },
    );
  checkConsentedNodes(
    { nodes },
    allowed.filter(({ code }) => code === 'unreachable' || code === 'containers'),
  );
}

const isAllowed = (allowed: readonly Consent[], code: ResetCode, node: string): boolean =>
  allowed.some((consent) => consent.code === code && consent.node === node);

function refuseOthers({ notOurs, leftBehind, others }: ResetAnswer, path: string, allowed: readonly Consent[]): void {
  const left = leftBehind.filter((node) => !isAllowed(allowed, 'left-behind', node));
  const ending = Object.entries(others).filter(([node]) => !isAllowed(allowed, 'containers', node));
  const details = [
    ...notOurs.map(({ node, why }) => `${node}: ${why}`),
    ...left.map(
      (node) =>
        `${node}: it is in the cluster, but not in the file. Its machine would stay as it is, without a cluster (to continue: --allow left-behind=${node})`,
    ),
    ...ending.map(
      ([node, containers]) =>
        `${node}: containers of other software would end with the container runtime: ${containers.join(', ')} (to continue: --allow containers=${node})`,
    ),
  ];
  const values = [...left.map((node) => `left-behind=${node}`), ...ending.map(([node]) => `containers=${node}`)];
  const safer = left.length > 0 ? `add ${left.join(', ')} to ${path}` : 'move these containers to another machine';
  if (details.length > 0)
    throw new AppError('refused', 'not all of these machines can be reset', {
      changed: 'nothing',
      details,
      hint:
        notOurs.length > 0
          ? `remove ${[...new Set(notOurs.map(({ node }) => node))].join(', ')} from ${path}, and reset them with the tool that set them up (kubeadm reset, or kubewright reset with their own cluster file)`
          : `${safer}. Or add ${values.map((value) => `--allow ${value}`).join(' ')}`,
      ...orAllowing(notOurs.length > 0 ? [] : values),
    });
}

function refuseUnseen(
  cluster: LoadedCluster['cluster'],
  hosts: RunnablePlan['snapshot']['hosts'],
  allowed: readonly Consent[],
): void {
  const unseen = cluster.nodes.flatMap(({ name }) => {
    const fact = hosts[toHostId(name)];
    return fact === undefined || fact.state === 'known' || isAllowed(allowed, 'unreachable', name)
      ? []
      : [{ name, fact }];
  });
  if (unseen.length === 0) return;
  throw new AppError(
    'host-unreachable',
    `${count(unseen.length, 'machine')} could not be checked: ${unseen.map(({ name }) => name).join(', ')}`,
    {
      changed: 'nothing',
      details: unseenLines(unseen.map(({ fact }) => fact)),
      hint:
        'make them reachable. To continue without them, which leaves them as they are: ' +
        unseen.map(({ name }) => `--allow unreachable=${name}`).join(' '),
      ...orAllowing(unseen.map(({ name }) => `unreachable=${name}`)),
    },
  );
}
