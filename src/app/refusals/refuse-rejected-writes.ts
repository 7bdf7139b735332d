import { orAllowing } from '../../errors/advice.ts';
import type { Action } from '../../actions/action.ts';
import { kindOf, nodeEffectsOf } from '../../actions/kinds.ts';
import { AppError } from '../../errors/app-error.ts';
import { plainLine } from '../../facts/diagnosis/plain-line.ts';
import {
  MANY,
  POD_LOSS,
  workloadName,
  writeWords,
  type ApiWrite,
  type RejectionCause,
} from '../../facts/writes/api-write.ts';
import { addsBeforeItDeletes, isPartial, nextPodOf, podCounts, withApplied } from '../../facts/writes/next-pod.ts';
import { orphanIn, rejectionIn, type Rejection } from '../../facts/writes/rejection.ts';
import { dryRunCall, readCall } from '../../facts/writes/write-calls.ts';
import type { Host } from '../../hosts/host.ts';
import { below, identityOf, isWorkload, textOf } from '../../model/api-object.ts';
import type { DeployPlan } from '../../planners/board/step-types.ts';
import type { ApiReply } from '../../shell/api-call.ts';
import { count } from '../../util/count.ts';
import type { OnProgress } from '../../util/progress.ts';
import { wordsOfConsent } from '../consents/consent-words.ts';
import type { Consent } from '../consents/consents.ts';
import { builtInWorkloads, writesIn } from '../workloads/planned-writes.ts';
import type { NodeEffect, WriteContext } from '../../actions/effects.ts';
import { MANIFESTS_DIR } from '../../facts/kubernetes-paths.ts';
import { findSamples, tryCalls, type Trying } from './try-calls.ts';

/** Writes that differ only in the name of their object. So the work does not grow with the number of nodes. */
const MOST_ALIKE = 5;
const SHOWN = 10;

export interface WriteQuestion extends Omit<WriteContext, 'texts'> {
  readonly plan: Pick<DeployPlan, 'steps' | 'texts'>;
  readonly allowed?: readonly Consent[];
  /** A control plane. */
  readonly host: Host;
  readonly signal: AbortSignal;
  readonly onProgress: OnProgress;
}

interface Trial {
  readonly write: ApiWrite;
  /** Earlier actions of the plan may end rejections with these causes. */
  readonly cured: ReadonlySet<RejectionCause>;
  /** The old pod ends before this one starts, and frees its part of a quota. */
  readonly isFreed?: boolean;
  /** The API server has listed the object. */
  readonly exists?: true;
}

interface Failure extends Trial {
  readonly message: string;
  /** Undefined if the answer says nothing about the write. */
  readonly rejection?: Rejection | undefined;
}

/**
 * Tries the writes of a plan with server-side dry runs, which change nothing. Throws `refused` if admission rejects
 * one of them. If the question fails in another way, it only reports that.
 */
export async function refuseRejectedWrites(question: WriteQuestion): Promise<void> {
  const { plan, nodes, workloads, allowed = [], host, signal, onProgress } = question;
  const actions = plan.steps.flatMap((step) => step.actions.map(({ action }) => action));
  const effects = actions.flatMap((action) => kindOf(action).nodes());
  const hasDeadNode = effects.some((effect) => removesDeadNode(effect, nodes));
  if (hasDeadNode && !effects.some((effect) => effect.does === 'evicts' && effect.isCutOff !== true)) return;
  const trying = { host, signal };
  const failures = await tryWrites(actions, { texts: plan.texts, nodes, workloads }, trying).catch((cause: unknown) => {
    if (signal.aborted || !(cause instanceof Error)) throw cause;
    onProgress(
      `kubewright could not check whether the cluster admits this plan: ${plainLine(cause.message)}`,
      'notice',
    );
    return [];
  });
  const mayBringBack = hasDeadNode || startsWithBrokenNode(plan.steps, nodes);
  const untried = failures.filter(({ rejection }) => rejection === undefined);
  const rejected = failures.flatMap(({ rejection, ...rest }) => (rejection ? [{ ...rest, ...rejection }] : []));
  const lasting = rejected.filter(({ cause, cured }) => !cured.has(cause) && !(mayBringBack && cause === 'no-answer'));
  // A webhook that is down would reject the pods of all other workloads too.
  const isOnlyLoss = lasting.every(
    ({ write, cause }) => write.waiver !== undefined && isOfUser(write) && cause !== 'no-answer',
  );
  const waivers = [...new Set(lasting.flatMap(({ write }) => write.waiver ?? []))];
  if (isOnlyLoss && waivers.every((waiver) => allowed.some((consent) => wordsOfConsent(consent) === waiver)))
    for (const line of new Set(lasting.map(lineOf))) onProgress(`the cluster will not ${line}`, 'warning');
  else if (lasting.length > 0) {
    const lines = [...new Set(lasting.map(lineOf))];
    const remedies = [...new Set(lasting.slice(0, SHOWN).map(({ remedy }) => remedy))];
    const flags = waivers.map((waiver) => `--allow ${waiver}`).join(' ');
    throw new AppError('refused', 'the cluster rejects changes that this plan needs', {
      changed: 'nothing',
      details: [...lines.slice(0, SHOWN), ...(lines.length > SHOWN ? [`and ${lines.length - SHOWN} more`] : [])],
      hint: `${remedies.join(', and ')}. Then run the command again${isOnlyLoss ? `. To continue without these pods, add ${flags}` : ''}`,
      ...orAllowing(isOnlyLoss ? waivers : []),
    });
  }
  const passing = rejected.find((each) => !lasting.includes(each));
  if (passing !== undefined)
    onProgress(`the cluster rejects a change now, but an earlier step may fix that: ${lineOf(passing)}`, 'notice');
  if (untried[0] !== undefined)
    onProgress(
      `kubewright could not check whether the cluster admits ${count(untried.length, 'change')}: ${lineOf(untried[0])}`,
      'notice',
    );
}

const lineOf = ({ write, message }: Failure): string => plainLine(`${writeWords(write)}: ${message}`);

/** The only pod of a webhook may have been on that node. Then it is the removal that brings the webhook back. */
const removesDeadNode = ({ does, node }: NodeEffect, nodes: WriteContext['nodes']): boolean =>
  does === 'releases' || (does === 'leaves' && nodes[node]?.isReady !== true);

/**
 * Whether the plan restarts something on a node that is not Ready, before it takes pods from one that is.
 * The only pod of a webhook may be there, and a cure must not be refused because of the fault.
 */
function startsWithBrokenNode(steps: DeployPlan['steps'], nodes: WriteContext['nodes']): boolean {
  const isBroken = (node: string): boolean => nodes[node]?.isReady === false;
  const restarts = (action: Action): boolean => {
    const kind = kindOf(action);
    const manifests = kind.overwrites().filter(({ path }) => path.startsWith(`${MANIFESTS_DIR}/`));
    return [...kind.restarts(), ...kind.disrupts(), ...manifests].length > 0;
  };
  const cure = steps.findIndex(
    ({ on, actions }) => 'hostId' in on && isBroken(on.hostId) && actions.some(({ action }) => restarts(action)),
  );
  const before = steps.slice(0, cure).flatMap(({ actions }) => nodeEffectsOf(actions));
  return cure >= 0 && before.every(({ does, node }) => does !== 'evicts' || isBroken(node));
}

async function tryWrites(
  actions: readonly Action[],
  context: WriteContext,
  trying: Trying,
): Promise<readonly Failure[]> {
  const failures: Failure[] = [];
  const sampled = await withSamples(trialsOf(actions, context), trying, failures);
  const rewritten = actions.flatMap((action) => kindOf(action).rewritesPodsOf());
  const needed = sampled.filter(({ write }) => !hasOldTemplate(write, rewritten));
  const distinct = [...new Map(needed.toReversed().map(keyed)).values()].toReversed();
  // The time may not be enough for the pods of all workloads, and they must not keep other writes from being tried.
  const trials = await withLiveObjects(
    distinct.toSorted((a, b) => Number(isSampledPod(a)) - Number(isSampledPod(b))),
    trying,
    failures,
  );
  const calls = trials.map(({ write }) => dryRunCall(write));
  const answers = await tryCalls(calls, trying);
  return [...failures, ...trials.flatMap((trial, index) => failureOf(trial, answers[index]))];
}

const isSampledPod = ({ write, exists }: Trial): boolean =>
  exists === true && write.verb === 'start' && isOfUser(write);
const keyed = (trial: Trial): readonly [string, Trial] => [JSON.stringify(trial.write), trial];

/** In the order of the plan. */
function trialsOf(actions: readonly Action[], context: WriteContext): readonly Trial[] {
  const writesOf = writesIn(context);
  const alike = new Map<string, Set<string>>();
  const trials: Trial[] = [];
  const laterDrains = new Map<string, Trial>();
  let cured: Trial['cured'] = new Set();
  for (const action of actions) {
    const drain = kindOf(action)
      .nodes()
      .find(({ does }) => does === 'evicts');
    for (const write of writesOf(action)) {
      const sort = `${action.kind} ${write.verb} ${identityOf({ ...write.object, name: MANY })}`;
      const seen = alike.get(sort) ?? new Set();
      if (seen.size >= MOST_ALIKE && drain !== undefined && write.verb === 'evict')
        laterDrains.set(drain.node, { write, cured });
      if (seen.size >= MOST_ALIKE || seen.has(JSON.stringify(write))) continue;
      alike.set(sort, seen.add(JSON.stringify(write)));
      // The labels of a namespace decide about Pod Security.
      const isRelabelled = trials.some(
        ({ write: { object } }) => object.kind === 'Namespace' && object.name === write.object.namespace,
      );
      trials.push({ write, cured: isRelabelled ? new Set([...cured, 'plugin']) : cured });
    }
    const causes = kindOf(action).cures(context);
    if (causes.length > 0) cured = new Set([...cured, ...causes]);
  }
  return [...trials, ...asOneDrain(laterDrains, context)];
}

/** One list has the pods of all these nodes. A field selector can name many nodes only to exclude them. */
function asOneDrain(drains: ReadonlyMap<string, Trial>, { nodes }: WriteContext): readonly Trial[] {
  const [first] = drains.values();
  if (first === undefined) return [];
  const others = ['', ...Object.keys(nodes).filter((name) => !drains.has(name))];
  const among = { ...first.write.among, fields: others.map((name) => `spec.nodeName!=${name}`).join() };
  return [{ ...first, write: { ...first.write, among } }];
}

/** So a plan can repair a workload whose present pods are rejected. A ReplicaSet has the name of its Deployment. */
function hasOldTemplate({ verb, object, body }: ApiWrite, rewritten: readonly string[]): boolean {
  const name = workloadName(object).replace(/\/ReplicaSet\/(.*)-[^-]*$/, '/Deployment/$1');
  return verb === 'start' && body === undefined && rewritten.includes(name);
}

/** Replaces each write of many objects with its samples. */
async function withSamples(trials: readonly Trial[], trying: Trying, failures: Failure[]): Promise<readonly Trial[]> {
  const many = trials.flatMap(({ write }) => (write.object.name === MANY ? [write] : []));
  if (many.length === 0) return trials;
  const samples = await findSamples(many, trying);
  return trials.flatMap((trial) => {
    const writes = many.includes(trial.write) ? samples[many.indexOf(trial.write)] : [trial.write];
    if (writes === undefined) failures.push({ ...trial, message: 'the API server did not list them' });
    return (writes ?? []).map((write) => (write === trial.write ? trial : { ...trial, write, exists: true }));
  });
}

/**
 * Gives each start of a pod that pod as its body. A run does not wait for a user's workload that is broken already.
 * Also leaves out the creations that a script skips.
 */
async function withLiveObjects(
  trials: readonly Trial[],
  trying: Trying,
  failures: Failure[],
): Promise<readonly Trial[]> {
  const unread = trials.filter(({ write }) => (write.verb === 'start' ? isUnread(write) : write.isIfMissing));
  const calls = unread.map(({ write }) => readCall(write.object));
  const answers = await tryCalls(calls, trying);
  return trials.flatMap((trial) => {
    const { write } = trial;
    const answer = answers[unread.indexOf(trial)];
    if (write.verb !== 'start' && (write.isIfMissing === undefined || answer?.status === NOT_FOUND)) return [trial];
    if (unread.includes(trial)) failures.push(...failureOf(trial, answer));
    if (write.verb !== 'start') return [];
    const workload = workloadOf(write, jsonIn(answer?.text ?? ''));
    const [body, { wanted, ready }] = [nextPodOf(workload), podCounts(workload)];
    const isNeeded = wanted !== 0 && (ready !== 0 || !isOfUser(write));
    const isFreed = isOfUser(write) && (write.waiver === POD_LOSS || !addsBeforeItDeletes(workload));
    return body !== undefined && isNeeded ? [{ ...trial, isFreed, write: { ...write, body } }] : [];
  });
}

const isUnread = ({ body }: ApiWrite): boolean => body === undefined || isPartial(body);
const workloadOf = ({ body }: ApiWrite, live: unknown): unknown =>
  isPartial(body) ? withApplied(live, body) : (body ?? live);

const isOfUser = ({ object }: ApiWrite): boolean => !builtInWorkloads().has(workloadName(object));

/** An earlier step creates the object, its namespace or its account, or deletes it. */
const IS_TOO_EARLY = /error looking up service account/;
const [FIRST_FAILURE, NOT_FOUND, CONFLICT, INVALID] = [300, 404, 409, 422];

function isTooEarly({ verb, object, body }: ApiWrite, status: number, message: string): boolean {
  const lacksWorkload = status === INVALID && verb === 'apply' && isWorkload(object) && isPartial(body);
  return lacksWorkload || [NOT_FOUND, CONFLICT].includes(status) || IS_TOO_EARLY.test(message);
}

const rejectionOf = ({ write, exists }: Trial, message: string): Rejection | undefined =>
  rejectionIn(message, write.object.namespace) ?? (exists && orphanIn(message));

function failureOf(trial: Trial, answer: ApiReply | undefined): readonly Failure[] {
  if (answer === undefined || answer.status === 0) return [{ ...trial, message: 'no answer in time' }];
  if (answer.status < FIRST_FAILURE) return [];
  const { write } = trial;
  const message = textOf(below(jsonIn(answer.text), 'message')) || answer.text || `status ${answer.status}`;
  const rejection = rejectionOf(trial, message);
  if (rejection?.cause === 'no-answer') return [{ ...trial, message, rejection }];
  // Budgets and operators deny evictions until a pod can go. The drain waits for them.
  if (write.verb === 'evict') return [];
  if (rejection === undefined) return isTooEarly(write, answer.status, message) ? [] : [{ ...trial, message }];
  const isFreedLater = (trial.isFreed ?? write.replaces) === true && message.includes('exceeded quota');
  return write.isRough === true || isFreedLater ? [] : [{ ...trial, message, rejection }];
}

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // The text is cut off, or comes from a proxy.
    return undefined;
  }
}
