import type { Action } from '../../actions/action.ts';
import { APPLIED_ANNOTATION } from '../../actions/kinds/objects.ts';
import { resourceOf } from '../../actions/kinds/wait.ts';
import { clusterKey } from '../../facts/keys.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { objectName } from '../../model/part-lists.ts';
import { takesSystemPods } from '../../model/system-pods.ts';
import { listsOf } from '../../parts/lists-of.ts';
import { mainWorkloadOf, type BuiltInAddon, type AppliedPart, type PartContext } from '../../parts/part.ts';
import type { Planned } from '../../plan/plan.ts';
import { nameRanges } from '../../util/name-ranges.ts';
import type { Planning } from '../planning/planning.ts';
import { goal, means } from '../board/step-types.ts';
import { objectsAction } from './objects-action.ts';
import { KUBEADM_ADDONS } from '../../facts/kubeadm-addons.ts';
import { nodesForDns } from './plan-dns-settings.ts';

const CLEANUP_SECONDS = 180;

export function partContext(
  { wide, release, defaults }: Pick<Planning, 'wide' | 'release' | 'defaults'>,
  nodes: readonly NodeContext[],
): PartContext {
  return {
    wide,
    release,
    defaults,
    isSingleNode: nodes.filter(({ node }) => takesSystemPods(node.taints.openFor(node.name))).length <= 1,
    ...(wide.dns?.placement !== undefined && { hasOneDnsNode: nodesForDns(nodes).length <= 1 }),
  };
}

/** The goal that applies the objects of a part, if it has any. */
export function applyPart(planning: Planning, part: AppliedPart, context: PartContext): readonly Planned<Action>[] {
  const documents = part.owner === 'kubewright' ? part.documents(context) : [];
  return documents.length === 0 ? [] : [objectsAction(planning, part.title, documents, mainWorkloadOf(part))];
}

export const isOwnKey = (workload: string) =>
  clusterKey(
    `kubewright installed ${workload}`,
    ({ workloads }) => APPLIED_ANNOTATION in (workloads[workload]?.annotations ?? {}),
    String,
  );

function hasNode({ board }: Planning, name: string): boolean {
  const cluster = board.peek();
  return cluster.state === 'known' && name in cluster.value.nodes;
}

/**
 * The actions that remove an add-on. None if somebody else has installed it.
 * While a node is down, they only clean the other nodes, and the plan lists the deletion as skipped.
 */
export function removePart(planning: Planning, addon: BuiltInAddon, context: PartContext): readonly Planned<Action>[] {
  const { title, cleanup, objects = [] } = addon;
  const workload = mainWorkloadOf(addon);
  if (planning.board.read(undefined, isOwnKey(workload)) !== true) return [];
  const others = objects.filter((ref) => objectName(ref) !== resourceOf(workload)[1]);
  const absent = goal({ kind: 'objects-absent', title, workload, others });
  if (cleanup === undefined) return [absent];
  const { action: replace } = objectsAction(planning, cleanup.title, cleanup.documents(context), workload);
  const wait = { kind: 'rolled-out', workload, deadlineSeconds: CLEANUP_SECONDS } as const;
  const { board } = planning;
  // The plan may bring the other nodes back, as when it installs the network plugin.
  const down = board.account.stayingDown().filter((name) => hasNode(planning, name));
  // A worker that others have joined may never come back.
  const reach = board.account.otherWorkers.size === 0 && ({ needsEveryNode: true } as const);
  if (down.length === 0) return [means(replace), means({ ...wait, ...reach }), absent];
  // No step needs the skipped one, so the other changes go on.
  const why = `${workload} stays until it has cleaned ${nameRanges(down)}. Run the command again when no node is down`;
  board.refuse(`cluster/${addon.name}-cleanup`, undefined, why);
  return [goal(replace), means({ ...wait, ...board.account.excusedFromRollouts() })];
}

/**
 * The workloads that a run waits for at its end, those of the network first. kube-proxy counts only
 * if the run may change it.
 */
export function awaitedWorkloads(
  { parts, defaults }: Planning,
  { isUpgrade }: { readonly isUpgrade: boolean },
): readonly string[] {
  const isProxyKept = !isUpgrade && !defaults.has('kube-proxy-cpu-request') && !defaults.has('proportional-rollouts');
  const all = listsOf(parts).workloads.filter(
    ({ name }) => !(isProxyKept && name === KUBEADM_ADDONS['kube-proxy'].workload),
  );
  return [
    ...all.filter(({ isOfNetwork }) => isOfNetwork === true),
    ...all.filter(({ isOfNetwork }) => isOfNetwork !== true),
  ].map(({ name }) => name);
}
