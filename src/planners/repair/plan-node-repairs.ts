import type { Action } from '../../actions/action.ts';
import {
  HOSTS_FILE,
  KUBELET_CLIENT_CERTIFICATE,
  manifestPath,
  PKI_DIR,
  STATIC_PODS,
} from '../../facts/kubernetes-paths.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { toHostId, type Planned } from '../../plan/plan.ts';
import type { Damage, Link } from '../../rules/damage/damage.ts';
import { sourceOf } from '../../rules/damage/shared-files.ts';
import { after, type SomeStep, type StepsByNode, finished } from '../board/step-handle.ts';
import { CONTROL_PLANES, controlPlanesBut, goal, means, QUORUM_DEADLINE_MS, type Draft } from '../board/step-types.ts';
import { imageActions } from '../machine/prepare.ts';
import { planSignedKubelet } from '../nodes/kubelet-login.ts';
import { hostIdOfNode, isControlPlane, peerURLOf } from '../planning/planning.ts';
import { isOtherFile, ownFiles, recreation, type Recipient } from './repair-content.ts';
import type { Disruption } from '../../actions/disruption.ts';
import type { NodeStartedAction } from '../../actions/kinds/node-started.ts';
import type { Flaw, Flaws } from '../../facts/damage/flaws.ts';
import { originOf } from '../../facts/damage/kubeadm-files.ts';
import { linkWords, unitOf } from '../../rules/damage/broken-link.ts';
import { editedFiles } from '../../rules/damage/node-costs.ts';
import { armed } from '../machine/step-rollback.ts';
import { disruptionsOf, RepairTurns } from './repair-turns.ts';
import { restoredFlags } from './restored-flags.ts';

export interface Damaged extends Pick<Recipient, 'cluster' | 'snapshot' | 'memberNodes' | 'seen' | 'planning'> {
  readonly contexts: readonly NodeContext[];
  /** Whether the pods of a node may terminate although a PodDisruptionBudget forbids it. */
  readonly endsPods: (node: string) => boolean;
}

/** The repair of one node. */
interface Case extends Damaged, Recipient {
  readonly damage: Damage;
}

interface Order {
  readonly turns: RepairTurns;
  /** The last steps of the nodes before it. */
  readonly lastSteps: StepsByNode;
}

function casesOf(damages: readonly Damage[], damaged: Damaged): readonly Case[] {
  return damages.flatMap((damage) => {
    const context = damaged.contexts.find(({ node }) => node.name === damage.node);
    const memberNode = damaged.memberNodes.find(({ name }) => name === damage.node);
    return context && memberNode ? [{ ...damaged, damage, context, memberNode }] : [];
  });
}

/** The files that a repair writes. A static pod without state is rebuilt by writing its manifest. */
function filesOf({ cure, link }: Damage): { readonly flaws: Flaws; readonly ownFlaws: Flaws } | undefined {
  if (cure.by === 'files') return cure;
  const pod = STATIC_PODS.find((name) => cure.by === 'rebuild' && name === link && name !== 'etcd');
  return pod && { flaws: { [manifestPath(pod)]: 'changed' }, ownFlaws: {} };
}

const recreatedOf = (flaws: Flaws): readonly string[] => Object.keys(flaws).filter((path) => flaws[path] !== 'altered');

/** The damages whose repair would write content that may never have been applied. It drafts on the board. */
export function repairedFromFile(damages: readonly Damage[], damaged: Damaged): readonly Damage[] {
  return casesOf(damages, damaged).flatMap((each) => {
    const { flaws = {}, ownFlaws = {} } = filesOf(each.damage) ?? {};
    const written = [ownFiles(each, Object.keys(ownFlaws)), recreation(each, recreatedOf(flaws))];
    return written.some((files) => files?.isFromFile) ? each.damage : [];
  });
}

/**
 * Drafts the repair of each damaged node, and returns its last step. Control planes come first, because they sign for
 * workers. Among them, those come first that take nothing down, because they open the gates of the others.
 */
export function planNodeRepairs(damages: readonly Damage[], damaged: Damaged): StepsByNode {
  const lastSteps = new Map<string, SomeStep>();
  const order = { lastSteps, turns: new RepairTurns(damaged.planning.board, damaged.contexts, damaged.seen) };
  const rankOf = (each: Case): number => {
    if (!isControlPlane(each.context)) return 3;
    return disruptedBy(each).length > 0 ? 2 : Number(each.damage.cure.by === 'rebuild');
  };
  for (const each of casesOf(damages, damaged).toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const files = filesOf(each.damage);
    lastSteps.set(each.memberNode.name, files === undefined ? planRebuild(each, order) : planFiles(each, files, order));
  }
  return lastSteps;
}

function planFiles(each: Case, { flaws, ownFlaws }: NonNullable<ReturnType<typeof filesOf>>, order: Order): SomeStep {
  const { planning, context, seen, damage } = each;
  const [paths, ownPaths] = [Object.keys(flaws), Object.keys(ownFlaws)];
  const own = ownFiles(each, ownPaths).actions;
  // The usual plan has the others: the user's files with their rollback, and the settings of the control plane.
  const isForUsualPlan = own.length < ownPaths.length && seen.snapshot.cluster.state === 'known';
  if (isForUsualPlan && paths.length + own.length === 0) return undefined;
  const files = recreation(each, recreatedOf(flaws));
  if (files === undefined) return undefined;
  const [restored, started] = [[...own, ...files.actions, ...restoredFlags(each, flaws)], means(startOf(each))];
  const draft = {
    id: `${context.node.name}/${damage.cure.by === 'rebuild' ? 'rebuild' : 'repair'}`,
    title: restored.length === 0 ? `restart ${linkWords(damage.link ?? 'kubelet')}` : 'recreate damaged files',
    on: { hostId: hostIdOfNode(context) },
    needs: files.needs,
  };
  const inTurn = (last: Draft): SomeStep =>
    order.turns.add(context, { ...last, disrupts: disruptedBy(each) }, damage.isDown);
  if (!paths.includes(KUBELET_CLIENT_CERTIFICATE))
    return inTurn({ ...draft, actions: withRollback(each, [...restored, started]) });
  const signer = sourceOf(`${PKI_DIR}/ca.key`, each.memberNodes, seen);
  if (!('from' in signer)) return undefined;
  const repaired = planning.board.addMeans({ ...draft, actions: withRollback(each, restored) });
  const signed = planSignedKubelet(planning.board, context, {
    signer: toHostId(signer.from),
    needs: [...after(repaired), ...finished(order.lastSteps.get(signer.from))],
  });
  return inTurn({ ...signed, actions: [...signed.actions.map(({ action }) => means(action)), started] });
}

const EDITS: readonly Flaw[] = ['altered', 'changed', 'invalid', 'misdirected'];

/**
 * If the node does not work with its new files, it gets the old ones back. That makes no sense for files that were
 * missing, garbage or the wrong keys, and would keep a node with two faults from ever being repaired.
 */
function withRollback({ damage, memberNode }: Case, actions: readonly Planned<Action>[]): readonly Planned<Action>[] {
  const { flaws = {}, ownFlaws = {} } = filesOf(damage) ?? {};
  const all = { ...flaws, ...ownFlaws };
  if (!Object.values(all).some((flaw) => EDITS.includes(flaw))) return actions;
  const written = Object.keys(all).flatMap((path) => {
    const origin = originOf(path);
    return origin?.from === 'phase' ? origin.paths : path;
  });
  const back = { paths: [...new Set(written)], sysctls: [], units: [], states: [], firewalls: [] };
  return armed({ node: memberNode.name, back, keeps: editedFiles(ownFlaws) }, actions);
}

/** A shim is started for each new pod, so containerd need not restart for it. */
const READERS: readonly (readonly [reader: string, paths: RegExp])[] = [
  [NODE_SERVICES.containerd, /containerd(?!-shim)/],
  [NODE_SERVICES.kubelet, /\/kubelet[./]|^\/etc\/hosts$/],
  ['kube-controller-manager', /controller-manager\.conf$/],
  ['kube-scheduler', /scheduler\.conf$/],
];

/** A unit may pass its own check, and still not do its work. etcd stops only if it is named. */
function restartedFor(link: Link | undefined): readonly string[] {
  const name = link === undefined || link === 'etcd' ? link : unitOf(link);
  return name === undefined ? [] : [name];
}

const isLost = (flaw: Flaw | undefined): boolean => flaw === 'missing' || flaw === 'empty';

function startOf({ context, damage, seen }: Case): NodeStartedAction {
  const [{ name: node }, { link, isStarting }] = [context.node, damage];
  const { flaws = {}, ownFlaws = {} } = filesOf(damage) ?? {};
  const paths = Object.keys({ ...flaws, ...ownFlaws });
  const pods = isControlPlane(context) ? STATIC_PODS : [];
  const components = seen.inspections.get(node)?.components;
  const unit = link && unitOf(link);
  const isRestart = paths.length === 0 && isStarting !== true;
  // A containerd that works has its program and settings in memory. Its restart would wait until etcd can spare the
  // member, and a join that brings back another member would wait for this repair. If containerd has started with
  // other files, the usual plan restarts it.
  const isInUse = (path: string): boolean =>
    /\/bin\/containerd$|^\/etc\/containerd\//.test(path) && isLost(ownFlaws[path]) && link === undefined;
  const unread = paths.filter((path) => !isInUse(path));
  const readers = [
    ...READERS.flatMap(([reader, read]) => (unread.some((path) => read.test(path)) ? reader : [])),
    ...(isRestart ? restartedFor(link) : []),
    ...(Object.values(flaws).includes('foreign') ? pods : []),
  ];
  const failing = pods.filter((pod) => components !== undefined && components[pod]?.works !== true);
  return {
    kind: 'node-started',
    node,
    pods,
    readers: [...new Set(readers)],
    failing: [...(unit === undefined ? [] : [unit]), ...failing],
    ...(paths.includes(HOSTS_FILE) && { hasNewHosts: true }),
  };
}

/** The kubelet restarts a static pod whose manifest changes. */
function disruptedBy(each: Case): readonly Disruption[] {
  const { damage, memberNode, seen } = each;
  const { readers, failing = [] } = startOf(each);
  const isRebuilt = (link: Link): boolean => damage.cure.by === 'rebuild' && damage.link === link;
  // Its gates count the members afterwards.
  if (isRebuilt('etcd')) return [];
  const pods = STATIC_PODS.filter((pod) => isRebuilt('containerd') || filesOf(damage)?.flaws[manifestPath(pod)]);
  const ofFailing = STATIC_PODS.filter((pod) => failing.includes(pod));
  return disruptionsOf(memberNode.name, [...readers, ...ofFailing, ...pods], seen);
}

/** One node after another. The node keeps its Node object, and with it its labels, taints and cordon. */
function planRebuild(each: Case, { turns, lastSteps }: Order): SomeStep {
  const { planning, context, seen, damage } = each;
  const [{ board }, { name: node, address }, { link }] = [planning, each.memberNode, damage];
  if (damage.cure.by !== 'rebuild') return undefined;
  const start = { ...startOf(each), readers: [] };
  const step = { id: `${node}/rebuild`, title: `rebuild ${link}`, on: { hostId: hostIdOfNode(context) } };
  const inTurn = (rest: Pick<Draft, 'actions' | 'needs' | 'gates'>): SomeStep =>
    turns.add(context, { ...step, ...rest, disrupts: disruptedBy(each) }, false);
  if (link === 'kubelet')
    return inTurn({ actions: [means({ kind: 'state-set-aside', node, of: link }), means(start)] });
  if (link === 'etcd') {
    const peerURL = peerURLOf(address);
    const others = seen.expected.nodes.filter(({ name, role }) => role === 'control-plane' && name !== node);
    const removed = board.add({
      id: `${node}/remove-member`,
      title: `remove the etcd member of ${node}`,
      needs: turns.afterControlPlanes(),
      on: { anyOf: controlPlanesBut(node) },
      reach: { node },
      gates: [{ gate: 'etcd-removable', node, peerURL, deadlineMs: QUORUM_DEADLINE_MS }],
      actions: [goal({ kind: 'member-absent', node, peerURL })],
    });
    const servers = others.map((other) => `https://${other.address}:2379`);
    return inTurn({
      needs: after(removed),
      gates: [{ gate: 'etcd-joinable', servers, deadlineMs: QUORUM_DEADLINE_MS }],
      actions: [means({ kind: 'member-rebuilt', node, peerURL, servers }), means({ ...start, failing: STATIC_PODS })],
    });
  }
  if (link !== 'containerd' || isOtherFile(each)) return undefined;
  const budgets = {
    id: `${node}/budgets`,
    title: `check the PodDisruptionBudgets for the pods of ${node}`,
    on: { anyOf: CONTROL_PLANES },
    needs: finished(...lastSteps.values()),
    actions: [means({ kind: 'budgets-asked', node })],
  } as const;
  const asks = seen.snapshot.cluster.state === 'known' && !each.endsPods(node);
  const images = imageActions(planning, context).map(({ action }) => means(action));
  const emptied = [means({ kind: 'state-set-aside', node, of: link }), means({ ...start, pods: [] })];
  return inTurn({
    needs: after(asks ? board.addMeans(budgets) : undefined),
    actions: [...emptied, ...images, means({ ...start, readers: [NODE_SERVICES.kubelet] })],
  });
}
