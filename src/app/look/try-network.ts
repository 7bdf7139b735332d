import { randomUUID } from 'node:crypto';
import { AppError } from '../../errors/app-error.ts';
import type { NetworkFacts } from '../../facts/network/network-facts.ts';
import {
  listenPorts,
  planDials,
  type Dialler,
  type DialTarget,
  type NetworkNode,
} from '../../facts/network/network-plan.ts';
import {
  LISTEN_SECONDS,
  TRY_NAME,
  dialScript,
  listenScript,
  stopListeningScript,
} from '../../facts/network/network-script.ts';
import { parseDialled, parseListening, type Listening } from '../../facts/network/parse-network.ts';
import type { Observed } from '../../facts/observed.ts';
import type { Question } from '../../facts/question.ts';
import { scaled } from '../../hosts/timeout-factor.ts';
import type { PortSettings } from '../../model/node-ports.ts';
import { known, unknown } from '../../plan/fact.ts';
import { toHostId } from '../../plan/plan.ts';
import { askNode } from '../fleet/ask-node.ts';
import type { Fleet } from '../fleet/fleet.ts';

/** Short, because machines dial only after all have answered, and listeners end after a fixed time. */
const LISTEN_TIMEOUT_MS = 5000;
const DIAL_TIMEOUT_MS = 20_000;
const STOP_TIMEOUT_MS = 5000;
const LISTEN_MS = LISTEN_SECONDS * 1000;
/** A group and its targets fit into the open connections, and finish within the time of their listeners. */
const GROUP_SIZE = 64;

const listenQuestion = (nonce: string, node: NetworkNode, parts: PortSettings): Question<Listening> => ({
  id: 'listen',
  script: listenScript(nonce, node.address, listenPorts(node, parts)),
  parse: parseListening,
  timeoutMs: LISTEN_TIMEOUT_MS,
});

/** `alive` returns the listeners that still run when the answer arrives. */
const dialQuestion = (
  mtu: number,
  targets: readonly DialTarget[],
  alive: () => Listeners,
): Question<Observed<NetworkFacts>> => ({
  id: 'dial',
  script: dialScript(mtu, targets),
  parse: (answer) => parseDialled(answer, targets, alive()),
  timeoutMs: DIAL_TIMEOUT_MS,
});

const stopQuestion = (nonce: string): Question<void> => ({
  id: 'stop-listening',
  script: stopListeningScript(nonce),
  parse: () => undefined,
  timeoutMs: STOP_TIMEOUT_MS,
});

export interface TryNetworkRequest {
  readonly fleet: Fleet;
  readonly parts: PortSettings;
  /** Machines that answered, with the MTU of the interface that has the node's address. */
  readonly nodes: readonly (NetworkNode & { readonly mtu: number })[];
  readonly signal: AbortSignal;
  readonly now?: () => number;
}

type Group = readonly Dialler<TryNetworkRequest['nodes'][number]>[];
type Results = readonly (readonly [string, Observed<NetworkFacts>])[];

/** Started listeners, and the time until which they certainly run. */
type Listeners = Map<string, Listening & { readonly untilMs: number }>;

/**
 * Tests which ports of the others each machine reaches. New machines get listeners on their free ports. Every machine
 * dials, then the listeners are stopped. Members are only dialled, because a component that restarts must find its port
 * free. Nothing is written. Listeners end by themselves if no one can stop them.
 * A large cluster is tested in groups, one after another.
 */
export async function tryNetwork(
  request: TryNetworkRequest,
): Promise<Readonly<Record<string, Observed<NetworkFacts>>>> {
  const { fleet, nodes, parts } = request;
  const results = new Map<string, Observed<NetworkFacts>>(
    nodes.map(({ name }) => [name, unknown('it was not tested')]),
  );
  for (const group of groupsOf(planDials(nodes, parts), fleet)) {
    const dialled = new Set(group.flatMap(({ targets }) => targets.map(({ to }) => to)));
    const targets = nodes.filter(({ name }) => dialled.has(name));
    for (const [name, facts] of await tryGroup({ ...request, nodes: targets }, group)) results.set(name, facts);
  }
  return Object.fromEntries(results);
}

/** Groups that need the fewest logins go first, before other groups take their connections. */
function groupsOf(all: Group, fleet: Fleet): readonly Group[] {
  const groups = Array.from({ length: Math.ceil(all.length / GROUP_SIZE) }, (_, index) => {
    const group = all.slice(index * GROUP_SIZE, (index + 1) * GROUP_SIZE);
    return {
      group,
      logins: group.filter(({ node }) => fleet.get(toHostId(node.name))?.isConnected?.() === false).length,
    };
  });
  return groups.sort((a, b) => a.logins - b.logins).map(({ group }) => group);
}

/** The nodes of the request are those that the group dials. */
async function tryGroup(request: TryNetworkRequest, group: Group): Promise<Results> {
  const nonce = `${TRY_NAME}-${randomUUID()}`;
  const listeners: Listeners = new Map();
  try {
    await startListeners(request, nonce, listeners);
    return await dialAll(request, group, listeners);
  } finally {
    await stopListeners(request, nonce, listeners);
  }
}

async function startListeners(
  { fleet, parts, nodes, signal, now = Date.now }: TryNetworkRequest,
  nonce: string,
  listeners: Listeners,
): Promise<void> {
  const start = async (node: NetworkNode): Promise<void> => {
    const untilMs = now() + LISTEN_MS;
    listeners.set(node.name, { ...(await ask(fleet, node.name, listenQuestion(nonce, node, parts), signal)), untilMs });
  };
  await Promise.all(newOnes(nodes).map((node) => orElse(() => start(node), ignore)));
}

async function dialAll(
  { fleet, nodes, signal, now = Date.now }: TryNetworkRequest,
  group: Group,
  listeners: Listeners,
): Promise<Results> {
  const alive = (): Listeners => new Map([...listeners].filter(([, { untilMs }]) => untilMs > now()));
  const dial = async ({ node, targets }: Group[number]): Promise<Observed<NetworkFacts>> => {
    const { dialled, left } = splitTargets(targets, nodes, listeners);
    return withLeft(await ask(fleet, node.name, dialQuestion(node.mtu, dialled, alive), signal), left);
  };
  return Promise.all(group.map(async (each) => [each.node.name, await orElse(() => dial(each), unknown)] as const));
}

/** Also runs after an interruption, or if the answer was lost. A listener that cannot be stopped ends by itself. */
async function stopListeners({ fleet, nodes }: TryNetworkRequest, nonce: string, listeners: Listeners): Promise<void> {
  const signal = AbortSignal.timeout(scaled(STOP_TIMEOUT_MS));
  const mayListen = newOnes(nodes).filter(({ name }) => !listeners.has(name) || listeners.get(name)?.pid !== undefined);
  await Promise.allSettled(mayListen.map(({ name }) => ask(fleet, name, stopQuestion(nonce), signal)));
}

const newOnes = (nodes: readonly NetworkNode[]): readonly NetworkNode[] => nodes.filter(({ isFresh }) => isFresh);
const ignore = (): void => undefined;

async function ask<T>(fleet: Fleet, name: string, question: Question<T>, signal: AbortSignal): Promise<T> {
  const host = fleet.get(toHostId(name));
  return host === undefined ? question.parse('') : askNode(host, question, signal);
}

/** Returns a replacement if the machine fails. Interruptions and defects are thrown again. */
async function orElse<T>(attempt: () => Promise<T>, otherwise: (why: string) => T): Promise<T> {
  try {
    return await attempt();
  } catch (error) {
    if (!(error instanceof AppError) || error.code === 'interrupted') throw error;
    return otherwise(error.message);
  }
}

/**
 * On a machine that is not a member yet, only ports with kubewright's listener are dialled. Any other port belongs to
 * an unknown program. Members answer by TCP. By UDP they stay silent even if the port is open,
 * so a try would only take time.
 */
function splitTargets(
  targets: readonly DialTarget[],
  nodes: readonly NetworkNode[],
  listening: ReadonlyMap<string, Listening>,
) {
  const fresh = new Set(newOnes(nodes).map(({ name }) => name));
  const isOurs = ({ to, protocol, port }: DialTarget): boolean =>
    (!fresh.has(to) && protocol === 'tcp') || listening.get(to)?.ports.has(`${protocol}/${port}`) === true;
  return { dialled: targets.filter(isOurs), left: targets.filter((target) => !isOurs(target)) };
}

function withLeft(facts: Observed<NetworkFacts>, left: readonly DialTarget[]): Observed<NetworkFacts> {
  if (facts.state !== 'known') return facts;
  const deaf = left.map(({ to, protocol, port }) => ({ to, protocol, port, outcome: 'deaf' as const }));
  return known({ ...facts.value, ports: [...facts.value.ports, ...deaf] });
}
