import type { Action } from '../../actions/action.ts';
import { intercepts, servingPods } from '../../facts/workloads/api-backends.ts';
import type { Concern } from '../../facts/workloads/concern.ts';
import { allowedBy } from '../../facts/workloads/evictions.ts';
import { isKept } from '../../facts/workloads/judge-drain.ts';
import { Placement, Places } from '../../facts/workloads/placement.ts';
import { ignoresCordon, selects } from '../../facts/workloads/selectors.ts';
import {
  idOf,
  type ApiBackend,
  type Place,
  type Pod,
  type WorkloadFacts,
} from '../../facts/workloads/workload-facts.ts';
import { WorkloadIndex } from '../../facts/workloads/workload-index.ts';
import { coreRef, writeWords, type ApiWrite } from '../../facts/writes/api-write.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';
import { writesIn } from './planned-writes.ts';
import { MACHINE, type Evicts, type NodeEffect, type WriteContext } from '../../actions/effects.ts';
import { kindOf } from '../../actions/kinds.ts';

/** A drain takes the last pod of a webhook or of an aggregated API. */
export interface Outage {
  readonly node: string;
  readonly concern: Concern;
  /** The label `key=value` of the pods that the drain must leave on the node, because the plan needs them. */
  readonly keeps?: string;
  /** The plan needs the pod, and cannot keep it. */
  readonly isFatal?: true;
}

export interface BackendQuestion {
  readonly plan: DeployPlan;
  readonly nodes: WriteContext['nodes'];
  /** See `Maintenance`. */
  readonly arrivals: readonly Place[];
  /** Nodes whose machines are reset. */
  readonly leaving: ReadonlySet<string>;
  /** Whether the kubelet of a node terminates its pods at a shutdown. Their replacements then need another node. */
  readonly shutsPodsDown: (node: string) => boolean;
}

/** The state at one step of the plan. */
interface Moment extends BackendQuestion {
  readonly places: Places;
  readonly drains: readonly Evicts[];
  /** The actions of this step and of all later ones. */
  readonly rest: () => readonly Action[];
  /** Nodes that take no pods. */
  readonly closed: ReadonlySet<string>;
  /** Those of them whose pods are gone. */
  readonly emptied: ReadonlySet<string>;
  /** The node of a backend's pod, or of its replacement after earlier drains. */
  readonly nodeOf: (pod: Pod) => string;
}

/** Follows the plan, and finds each drain after which a part of the API has no pod. */
export function judgeBackends(question: BackendQuestion, facts: WorkloadFacts): readonly Outage[] {
  const { backends = [] } = facts;
  if (backends.length === 0) return [];
  const index = new WorkloadIndex(facts);
  const all = new Map([...facts.nodes, ...question.arrivals].map((place) => [place.name, place]));
  const places = new Places(index, [...all.values()]);
  const served = backends.map((backend) => [backend, servingPods(backend, index)] as const);
  const steps = question.plan.steps.map(({ actions }) => actions.map(({ action }) => action));
  const [closed, emptied] = [new Set<string>(), new Set<string>()];
  const nodeOf = (pod: Pod): string => index.nodeOf(pod);
  return steps.flatMap((actions, position) => {
    const effects = actions.flatMap((action) => kindOf(action).nodes());
    for (const effect of effects) follow(effect, closed, emptied);
    // The pods of a node that is cut off serve nobody, and it must always be possible to remove it.
    const drains = effects.flatMap((effect) => (effect.does === 'evicts' && !effect.isCutOff ? [effect] : []));
    if (drains.length === 0) return [];
    const moment = { ...question, places, drains, closed, emptied, nodeOf, rest: () => steps.slice(position).flat() };
    const outages = worstOfEachPod(served.flatMap(([backend, pods]) => judgeBackend(backend, pods, moment)));
    const kept = drains.map((drain) => ({
      ...drain,
      keeps: outages.flatMap(({ node, keeps }) => (node === drain.node ? (keeps ?? []) : [])),
    }));
    for (const [, pods] of served)
      for (const pod of pods.filter((each) =>
        kept.some((drain) => drain.node === nodeOf(each) && !isKept(each, drain)),
      ))
        index.move(pod, nextNodeOf(pod, pods, moment));
    return outages;
  });
}

/** The scheduler spreads replicas if it can. A pod without another node comes back to its own. */
function nextNodeOf(pod: Pod, replicas: readonly Pod[], { places, closed, nodeOf }: Moment): string {
  if (pod.sort !== 'plain' || pod.controller === undefined) return nodeOf(pod);
  const without = (nodes: readonly string[]): string | undefined => {
    const placement = new Placement(places, new Set([...closed, ...nodes]));
    placement.place(pod);
    return placement.nodeFor(pod);
  };
  return without(replicas.map(nodeOf)) ?? (ignoresCordon(pod) ? undefined : without([])) ?? nodeOf(pod);
}

const reopens = ({ does }: NodeEffect): boolean => does === 'opens' || does === 'returns' || does === 'joins';

function follow(effect: NodeEffect, closed: Set<string>, emptied: Set<string>): void {
  const { does, node } = effect;
  if (reopens(effect)) for (const nodes of [closed, emptied]) nodes.delete(node);
  else if (does === 'closes') closed.add(node);
  else if (does === 'evicts' || does === 'releases') for (const nodes of [closed, emptied]) nodes.add(node);
}

/** One pod often serves many webhooks. */
function worstOfEachPod(outages: readonly Outage[]): readonly Outage[] {
  const weight = ({ keeps, isFatal }: Outage): number => (isFatal ? 2 : Number(keeps !== undefined));
  const sorted = outages.toSorted((a, b) => weight(b) - weight(a));
  return sorted.filter((outage) => sorted.find(({ concern }) => concern.object === outage.concern.object) === outage);
}

const isOfSystem = (pod: Pod): boolean => isKept(pod, { keepsSystemPods: true });

/** The pod as the subject of a write. */
function writeOf(verb: 'create' | 'evict', pod: Pod): ApiWrite {
  return { verb, object: coreRef('Pod', idOf(pod)), body: { metadata: { labels: pod.labels } } };
}

const endOfOutage = ({ controller }: Pod, node: string, { leaving }: Moment): string =>
  leaving.has(node) || controller === undefined ? 'it runs again' : `${node} takes pods again`;

function judgeBackend(backend: ApiBackend, pods: readonly Pod[], moment: Moment): readonly Outage[] {
  const { drains, emptied, leaving, places, closed, nodeOf } = moment;
  const { index } = places;
  const goes = (pod: Pod): boolean => emptied.has(nodeOf(pod)) && (pod.sort === 'plain' || leaving.has(nodeOf(pod)));
  const drained = pods.filter((pod) => drains.some(({ node }) => node === nodeOf(pod)));
  const last = drained.findLast((pod) => nodeOf(pod) === pod.node) ?? drained.at(-1);
  // Drains have their own rule for metrics-server.
  if (last === undefined || !pods.every(goes) || isOfSystem(last)) return [];
  const node = nodeOf(last);
  const outage = (effect: Concern['effect'], why: string): Outage => ({
    node,
    concern: { effect, object: `pod ${idOf(last)}`, why: `it is the last pod of ${backend.title}, ${why}` },
  });
  const placement = new Placement(places, new Set(closed));
  const hasPlace = (pod: Pod): boolean =>
    pod.sort === 'plain' &&
    pod.controller !== undefined &&
    ((ignoresCordon(pod) && !leaving.has(nodeOf(pod))) || placement.place(pod) === undefined);
  // A budget lets one pod go after another.
  const goOneByOne = pods.length > 1 && index.budgetsOf(last).length > 0;
  const blocksItself = !goOneByOne && intercepts(backend, writeOf('create', last), index.facts);
  if (!blocksItself && pods.some(hasPlace))
    return goOneByOne ? [] : [outage('delays', `so ${failingWords(backend)} until its replacement is ready`)];
  const need = blocksItself ? 'create its own next pod' : neededFor(backend, pods, moment);
  if (need === undefined)
    return [outage('nowhere-to-go', `so ${failingWords(backend)} until ${endOfOutage(last, node, moment)}`)];
  const needed = `which must answer to ${need}`;
  const keeps = canStay(node, moment) ? labelToKeep(backend, { ...last, node }, index) : undefined;
  if (keeps === undefined)
    return [{ ...outage('nowhere-to-go', `${needed}. kubewright rejects the run`), isFatal: true }];
  const { concern } = outage(
    'cannot-move',
    `${needed}. With the flag, the drain leaves the pod on its node, and ${failingWords(backend)} while the node is down`,
  );
  return [{ node, concern: { ...concern, needs: 'webhook-outage' }, keeps }];
}

const NAMED_RESOURCES = 4;

function failingWords({ rules, isAggregated }: ApiBackend): string {
  if (isAggregated) return 'requests to that API fail';
  const all = [...new Set(rules.flatMap(({ resources = [] }) => resources))];
  const resources = all.filter((resource) => /^[a-z\d/-]+$/.test(resource)).slice(0, NAMED_RESOURCES);
  const more = resources.length < all.length ? ' and more' : '';
  return resources.length === 0 ? 'the writes that it checks fail' : `writes of ${resources.join(', ')}${more} fail`;
}

/** The first write that needs the backend before one of its nodes takes pods again, in words. */
function neededFor(backend: ApiBackend, pods: readonly Pod[], moment: Moment): string | undefined {
  const { plan, nodes, drains, places, nodeOf } = moment;
  const { index } = places;
  const rest = moment.rest();
  const bringsBack = (effect: NodeEffect): boolean =>
    reopens(effect) && pods.some((pod) => pod.controller && nodeOf(pod) === effect.node);
  const end = rest.findIndex((action) => kindOf(action).nodes().some(bringsBack));
  const evicts = (action: Action): boolean =>
    kindOf(action)
      .nodes()
      .some(({ does }) => does === 'evicts');
  const writesOf = writesIn({ texts: plan.texts, nodes });
  const planned = (end < 0 ? rest : rest.slice(0, end + 1)).flatMap((action) =>
    writesOf(action).filter(({ verb }) => verb === 'patch' || !evicts(action)),
  );
  const evicted = drains
    .flatMap((drain) => index.activeOn(drain.node).filter((pod) => pod.sort === 'plain' && !isKept(pod, drain)))
    .filter((pod) => !pods.includes(pod));
  // The drain goes on without the replacements of other pods.
  const isAwaited = (pod: Pod): boolean =>
    isOfSystem(pod) ||
    index.budgetsOf(pod).some((budget) => {
      const own = evicted.filter((other) => index.budgetsOf(other).includes(budget));
      return own.length > allowedBy(budget, { index, canWait: true });
    });
  const write = [
    ...planned,
    ...evicted.map((pod) => writeOf('evict', pod)),
    ...evicted.filter(isAwaited).map((pod) => writeOf('create', pod)),
  ].find((each) => intercepts(backend, each, index.facts));
  return write && writeWords(write).replace(/^create Pod/, 'replace Pod');
}

function canStay(node: string, { plan, leaving, shutsPodsDown }: Moment): boolean {
  const reboots = plan.steps.some(
    ({ on, actions }) =>
      'hostId' in on && on.hostId === node && actions.some(({ action }) => kindOf(action).restarts().includes(MACHINE)),
  );
  return !leaving.has(node) && !(reboots && shutsPodsDown(node));
}

/**
 * `kubectl drain` can leave out only all pods with a label. So no other pod on the node may have it.
 * Other pods may move there during the plan, so the rarest label is the best.
 */
function labelToKeep({ namespace, selector }: ApiBackend, pod: Pod, index: WorkloadIndex): string | undefined {
  const others = index.facts.pods.filter(
    (other) =>
      other.sort === 'plain' && !(other.namespace === namespace && selects({ matchLabels: selector }, other.labels)),
  );
  return Object.entries({ ...selector, ...pod.labels })
    .map(([key, value]) => ({
      label: `${key}=${value}`,
      sharing: others.filter(({ labels }) => labels[key] === value),
    }))
    .filter(({ sharing }) => sharing.every(({ node }) => node !== pod.node))
    .toSorted((a, b) => a.sharing.length - b.sharing.length)[0]?.label;
}
