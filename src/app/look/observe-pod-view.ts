import { randomUUID } from 'node:crypto';
import { AppError } from '../../errors/app-error.ts';
import type { PodViewFacts } from '../../facts/pod-view/pod-view-facts.ts';
import {
  INSIDE_SLOT,
  PROBE_MANIFEST_INPUT,
  podViewScript,
  podViewSeconds,
  stopPodViewScript,
  type PodViewRequest,
} from '../../facts/pod-view/pod-view-script.ts';
import { otherVerification, parsePodView } from '../../facts/pod-view/parse-pod-view.ts';
import { namespaceManifest, probeManifest, type ProbeRun } from '../../facts/pod-view/probe-manifest.ts';
import { NAMESPACE_INPUT } from '../../facts/pod-view/take-namespace.ts';
import type { Question } from '../../facts/question.ts';
import type { Fence, Host, RunRequest } from '../../hosts/host.ts';
import { unknown, type Fact } from '../../plan/fact.ts';
import type { OnProgress } from '../../util/progress.ts';
import { askNode } from '../fleet/ask-node.ts';
import { unseenFact } from './unseen-fact.ts';
import { pollUntil } from '../../util/poll.ts';

const STOP_MS = 15_000;

/** Errors that end the command. All others make the answer unknown. */
const ENDING: ReadonlySet<string> = new Set(['locked', 'interrupted']);

const stopQuestion = (run: ProbeRun): Question<boolean> => ({
  id: 'stop-pod-view',
  script: stopPodViewScript(run),
  parse: (answer) => answer.includes('stopped'),
  timeoutMs: STOP_MS,
});

export interface PodViewAsk extends PodViewRequest {
  /** The agnhost image of the catalogue. */
  readonly image: string;
  /** Ends the checks early. The answer is then unknown, and comes when the pods are removed. */
  readonly needless?: AbortSignal;
}

/**
 * The fence of a run that takes no lock. Its number is higher than all earlier ones, so that no old lock rejects it,
 * and no host stores it. A host that another run holds still rejects it (`locked`).
 */
export function bystanderFence(): Fence {
  return { runId: `verify-${randomUUID()}`, token: Number.MAX_SAFE_INTEGER };
}

/**
 * Runs checks from pods on every node, through one control plane, then removes what it created.
 * Throws `locked` while another run holds that host, or another verification works through another host.
 */
export async function observePodView(
  host: Host,
  { image, needless, ...ask }: PodViewAsk,
  signal: AbortSignal,
  onProgress: OnProgress,
): Promise<Fact<PodViewFacts>> {
  const fence = bystanderFence();
  const run: ProbeRun = { runId: fence.runId, through: host.target.name };
  const inputs = new Map([
    [NAMESPACE_INPUT, Buffer.from(namespaceManifest(run))],
    [PROBE_MANIFEST_INPUT, Buffer.from(probeManifest(image, run))],
  ]);
  const request: RunRequest = {
    fence,
    stepId: 'verify',
    script: podViewScript(ask, run),
    inputs,
    mode: 'attached',
    deadlineMs: podViewSeconds(ask) * 1000,
  };
  if (needless?.aborted === true) return unknown('the checks from pods were not needed');
  const ended = new AbortController();
  const stop = (): void => void stopScript(host, run, AbortSignal.any([signal, ended.signal]));
  needless?.addEventListener('abort', stop, { signal: ended.signal });
  try {
    const answer = await slotOf(host, request, signal, (line) => (needless?.aborted ? undefined : onProgress(line)));
    if (answer === undefined) return unknown(`${host.target.name} could not run the checks from inside the cluster`);
    refuseBeside(answer);
    return parsePodView(answer);
  } catch (error) {
    if (error instanceof AppError && ENDING.has(error.code)) throw error;
    return unseenFact(error, signal);
  } finally {
    ended.abort();
  }
}

/** The script may not have started yet. If it cannot be stopped, it ends by itself. */
async function stopScript(host: Host, run: ProbeRun, signal: AbortSignal): Promise<void> {
  const ask = async (): Promise<true | undefined> => (await askNode(host, stopQuestion(run), signal)) || undefined;
  await pollUntil(ask, { what: 'the end of the checks', deadlineMs: STOP_MS, everyMs: 500, signal }).catch(() => false);
}

function refuseBeside(answer: string): void {
  const other = otherVerification(answer);
  if (other === undefined) return;
  throw new AppError('locked', `another kubewright verify of this cluster is running, through ${other.through}`, {
    details: [`run ${other.runId}, since ${other.since}`],
    hint: 'wait for it to end. If it was killed, kubewright can remove its pods two minutes after its start, or later in a large cluster',
    retry: 'safe',
  });
}

async function slotOf(
  host: Host,
  request: RunRequest,
  signal: AbortSignal,
  onProgress: OnProgress,
): Promise<string | undefined> {
  let answer: string | undefined;
  for await (const event of host.run(request, signal)) {
    if (event.type === 'slot.provided' && event.slot === INSIDE_SLOT)
      answer = Buffer.from(event.bytes).toString('utf8');
    if (event.type === 'output' && event.line.trim() !== '') onProgress(event.line);
  }
  return answer;
}
