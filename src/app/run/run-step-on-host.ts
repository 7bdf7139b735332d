import type { Action } from '../../actions/action.ts';
import { compileActions } from '../../actions/compile.ts';
import { DRIFTED_EXIT, inputName, type BlobRef, type ProvidedSlot } from '../../actions/kind.ts';
import { kindOf } from '../../actions/kinds.ts';
import type { PodStartsAction } from '../../actions/kinds/pod-starts.ts';
import { UNDONE } from '../../actions/kinds/component-settings.ts';
import type { Artifact } from '../../artifacts/artifact.ts';
import type { ActionEvent, Outputs, RunFence } from '../../engine/ports.ts';
import { AppError } from '../../errors/app-error.ts';
import { NODE_SERVICES } from '../../facts/node-services.ts';
import type { Host, HostRunEvent, RunRequest } from '../../hosts/host.ts';
import { scaled } from '../../hosts/timeout-factor.ts';
import { acceptReported } from '../../model/reported.ts';
import type { HostId } from '../../plan/plan.ts';
import type { DeployStep } from '../../planners/board/step-types.ts';
import { ChannelOf } from '../../util/channel.ts';
import { OWN_WORDS, PODS_STAY } from '../../util/own-words.ts';
import type { FileExchange } from '../sharing/file-exchange.ts';
import { LoginCheck } from './login-check.ts';

/**
 * Time for a step, in addition to the waits that its actions declare.
 * These must end first, because an action undoes its change when its wait fails.
 */
const STEP_DEADLINE_MS = 15 * 60_000;
/** Actions that follow progress have their own limits. This one only ends a script that hangs. */
const PROGRESS_DEADLINE_MS = 48 * 3_600_000;
const DETAIL_LINES = 15;

export interface StepWorld {
  readonly host: Host;
  readonly texts: Readonly<Record<string, string>>;
  /** By sha256. */
  readonly artifacts: ReadonlyMap<string, Artifact>;
  /** See `RunnablePlan`. */
  readonly ownFiles?: ReadonlyMap<string, string> | undefined;
  /** Brings files to the nodes of the run. Files that most steps wait for go first. */
  readonly exchange: FileExchange;
  readonly priority: number;
  /** Files of the next step on this host. They travel while this step runs. */
  readonly upcoming: readonly BlobRef[];
  /** Name of the cluster, if the plan was made for one. */
  readonly cluster: string | undefined;
}

export interface StepRun {
  readonly outputs: Outputs;
  readonly fence: RunFence;
  readonly signal: AbortSignal;
}

/**
 * Runs a step on its host. Uploads what it needs, then runs all its actions as one script in one round trip.
 * Throws `step-failed` or `drifted`.
 */
export async function* runStepOn(
  hostId: HostId,
  step: DeployStep,
  world: StepWorld,
  run: StepRun,
): AsyncGenerator<ActionEvent> {
  const blobs = step.actions.flatMap(({ action }) => kindOf(action).blobs());
  if (blobs.length > 0) yield* bringAll(hostId, blobs, world, run.signal);
  const { host, exchange, priority } = world;
  exchange.deliverEarly({
    hostId,
    host,
    files: filesOf(world.upcoming, world).filter(({ isOwn }) => !isOwn),
    priority,
    signal: run.signal,
  });
  const tail: string[] = [];
  let current = -1;
  await using login = new LoginCheck(host, step, run);
  for await (const event of login.watch(host.run(requestOf(step, world, run), run.signal))) {
    switch (event.type) {
      case 'action.started':
        current = event.index;
        yield { ...event, ...aboutAction(step, current) };
        break;
      case 'action.finished':
        yield event;
        break;
      case 'output':
        tail.push(event.line);
        if (tail.length > DETAIL_LINES) tail.shift();
        yield { type: 'action.output', index: Math.max(0, event.index ?? current), line: event.line };
        break;
      case 'slot.provided':
        yield acceptSlot(hostId, step, event);
        break;
      case 'exited':
        if (event.exitCode === 0) break;
        throw (await login.failure(tail)) ?? failure(hostId, step, { index: current, exitCode: event.exitCode, tail });
    }
  }
}

/** Description of an action, with its usual and its longest duration. */
function aboutAction(
  { actions }: DeployStep,
  index: number,
): { readonly what?: string; readonly usualMs?: number; readonly mostMs?: number } {
  const planned = actions[index];
  if (planned === undefined) return {};
  const kind = kindOf(planned.action);
  const { usualSeconds, mostSeconds } = kind.lasts();
  return {
    what: kind.words(),
    ...(usualSeconds !== undefined && { usualMs: usualSeconds * 1000 }),
    ...(mostSeconds !== undefined && { mostMs: scaled(mostSeconds * 1000) }),
  };
}

/**
 * Steps that provide secrets run attached to the connection, and keep nothing on the host.
 * All other steps survive a lost connection.
 */
function requestOf(step: DeployStep, { texts, cluster }: StepWorld, { outputs, fence }: StepRun): RunRequest {
  const { script, inputs } = compileActions(step.actions, cluster);
  const bytesOf = (input: (typeof inputs)[number]): Uint8Array =>
    'text' in input ? Buffer.from(texts[input.text] ?? '') : outputs.bytes(input);
  return {
    fence,
    stepId: step.id,
    script,
    inputs: new Map(inputs.map((input) => [inputName(input), bytesOf(input)])),
    mode: step.provides.length > 0 ? 'attached' : 'detached',
    deadlineMs: deadlineMsOf(step),
  };
}

function deadlineMsOf({ actions }: DeployStep): number {
  const durations = actions.map(({ action }) => kindOf(action).lasts());
  const baseMs = durations.some(({ followsProgress }) => followsProgress) ? PROGRESS_DEADLINE_MS : STEP_DEADLINE_MS;
  return baseMs + 1000 * sumOf(durations.map(({ mostSeconds = 0 }) => mostSeconds));
}

/** Share of all bytes between two progress events. A gigabyte is sent in thousands of pieces. */
const TOLD_SHARE = 0.005;

interface LocalFile {
  readonly sha256: string;
  readonly sizeBytes: number;
  readonly path: string;
  /** Whether the run itself made it. */
  readonly isOwn: boolean;
  /** Archives of images. containerd compares their parts with their digests. */
  readonly isTemporary: boolean;
}

function filesOf(blobs: readonly BlobRef[], { artifacts, ownFiles }: StepWorld): readonly LocalFile[] {
  return [...new Map(blobs.map((blob) => [blob.sha256, blob] as const)).values()].map(
    ({ artifact, sha256, sizeBytes }) => {
      const own = ownFiles?.get(artifact);
      const path = own ?? artifacts.get(sha256)?.path;
      if (path === undefined) throw new AppError('internal', `artifact ${artifact} is missing`);
      return {
        sha256,
        sizeBytes,
        path,
        isOwn: own !== undefined,
        isTemporary: artifacts.get(sha256)?.images !== undefined,
      };
    },
  );
}

async function* bringAll(
  hostId: HostId,
  blobs: readonly BlobRef[],
  world: StepWorld,
  signal: AbortSignal,
): AsyncGenerator<ActionEvent> {
  const { host, exchange, priority } = world;
  const all = filesOf(blobs, world);
  const transfers = new Map<string, { readonly sentBytes: number; readonly totalBytes: number }>(
    all.map(({ sha256, sizeBytes }) => [sha256, { sentBytes: 0, totalBytes: sizeBytes }]),
  );
  const channel = new ChannelOf<ActionEvent>();
  let toldBytes = -1;
  const onProgress = (sha256: string, sentNow: number, ofBytes: number): void => {
    transfers.set(sha256, { sentBytes: sentNow, totalBytes: ofBytes });
    const all = [...transfers.values()];
    const [sentBytes, totalBytes] = [
      sumOf(all.map((each) => each.sentBytes)),
      sumOf(all.map((each) => each.totalBytes)),
    ];
    if (sentBytes < totalBytes && toldBytes >= 0 && sentBytes - toldBytes < totalBytes * TOLD_SHARE) return;
    toldBytes = sentBytes;
    channel.push({ type: 'transfer.progressed', sentBytes, totalBytes });
  };
  // Files of the run itself are encrypted. They are for this node only, and cannot be compressed.
  const uploads = all
    .filter(({ isOwn }) => isOwn)
    .map((file) =>
      host.upload(
        { ...file, packed: undefined },
        { signal, onProgress: (sent, total) => onProgress(file.sha256, sent, total) },
      ),
    );
  const files = all.filter(({ isOwn }) => !isOwn);
  Promise.all([exchange.deliver({ hostId, host, files, priority, signal, onProgress }), ...uploads]).then(
    () => channel.end(),
    (error: unknown) => channel.fail(error),
  );
  yield* channel;
}

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, each) => sum + each, 0);

function failure(
  hostId: HostId,
  step: DeployStep,
  { index, exitCode, tail }: { readonly index: number; readonly exitCode: number; readonly tail: readonly string[] },
): AppError {
  const planned = step.actions[index];
  const what = planned === undefined ? 'its script' : kindOf(planned.action).words();
  if (exitCode === DRIFTED_EXIT)
    return new AppError(
      'drifted',
      `${hostId}: ${tail.findLast((line) => !line.startsWith(UNDONE)) ?? what}: changed since kubewright made the plan, and left as it is`,
      { retry: 'safe' },
    );
  const ofChange = failedChange(step, index, tail);
  if (ofChange !== undefined) return ofChange;
  const subject = planned && kindOf(planned.action).subject();
  if (subject !== undefined)
    return new AppError('step-failed', `could not ${what}`, {
      retry: 'safe',
      details: tail.filter((line) => !line.startsWith(OWN_WORDS)),
      hint: `${subject.advice}. Then run the command again`,
      found: { code: PODS_STAY, node: subject.node },
    });
  const advice = (planned && kindOf(planned.action).advice()) ?? `fix the cause on ${hostId}`;
  return new AppError('step-failed', `${what}: exit code ${exitCode} on ${hostId}`, {
    retry: 'safe',
    details: tail,
    hint: `${advice}, then run the command again. It continues from there`,
  });
}

type FromHost = Extract<HostRunEvent, { readonly type: 'slot.provided' }>;

/**
 * Checks the value that a node provides for a slot, before other nodes get it.
 * Throws `answer-rejected` if it is of another kind.
 */
function acceptSlot(
  node: HostId,
  step: DeployStep,
  { slot: name, bytes }: FromHost,
): Extract<ActionEvent, { readonly type: 'slot.provided' }> {
  const { slot, value } = providedBy(step, name);
  const text = acceptReported(value, textOf(bytes), { node, what: `a value for the slot ${slot.slot}` });
  return { type: 'slot.provided', slot: slot.slot, bytes: Buffer.from(text) };
}

/** The host knows a slot by the name of its input file. */
function providedBy(step: DeployStep, name: string): ProvidedSlot {
  const found = step.actions
    .flatMap(({ action }) => kindOf(action).provides())
    .find(({ slot }) => inputName(slot) === `slot-${name}`);
  if (found === undefined)
    throw new AppError('internal', `step ${step.id} returned ${name}, which is not one of its slots`);
  return found;
}

/** Undefined if the bytes are not UTF-8. */
function textOf(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

/**
 * The error of a change after which containerd, the kubelet or a new pod does not start. Undefined for other failures.
 * The node may have its earlier state back, so a look at it would find wrong causes.
 */
function failedChange({ actions }: DeployStep, index: number, details: readonly string[]): AppError | undefined {
  const [failed, ...later] = actions.slice(index).map(({ action }) => action);
  const proof = [failed, ...later].find((action) => action?.kind === 'pod-starts');
  if (index < 0 || failed === undefined || proof === undefined) return undefined;
  const service = serviceOf(failed);
  if (failed !== proof && service === undefined) return undefined;
  const { node, keys } = proof;
  const symptom = service === undefined ? 'no new pod starts' : `${service} does not work`;
  const result = `${symptom} on ${node} after the change`;
  return new AppError('step-failed', keys.length === 0 ? result : `${keys.join(', ')}: ${result}`, {
    retry: 'safe',
    details,
    hint: `${adviceOf(proof)}, then run the command again`,
    found: { code: 'change-stops-pods', node },
  });
}

function serviceOf(action: Action): string | undefined {
  if (action.kind === 'unit' && action.unit === NODE_SERVICES.kubelet && action.staysUp === true) return 'the kubelet';
  return kindOf(action).details().restarts === NODE_SERVICES.containerd ? 'containerd' : undefined;
}

function adviceOf({ node, keys, isUpgrade }: PodStartsAction): string {
  if (keys.length > 0) return `correct ${keys.join(' or ')} in the cluster file, or give the nodes what it needs`;
  const advice = `read journalctl -u containerd -u kubelet on ${node}, fix the cause`;
  return isUpgrade === true ? `the node keeps its new programs: ${advice}` : advice;
}
