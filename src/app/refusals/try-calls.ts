import pLimit from 'p-limit';
import { AppError } from '../../errors/app-error.ts';
import type { Question } from '../../facts/question.ts';
import type { ApiWrite } from '../../facts/writes/api-write.ts';
import { parseSecretNames, sampleList, samplesOf, secretNamesScript, type Sample } from '../../facts/writes/samples.ts';
import { isAboutSecrets, parseSecretTrials, secretTrialsScript } from '../../facts/writes/secret-trials.ts';
import { scaled } from '../../hosts/timeout-factor.ts';
import { httpRequestOf, type ApiCall, type ApiReply, type HttpRequest } from '../../shell/api-call.ts';
import { ApiReader } from '../fleet/api-reader.ts';
import { askNode, type AskedHost } from '../fleet/ask-node.ts';

const TIMEOUT_MS = 90_000;
const AT_ONCE = 10;
/** A webhook may take 30 s. */
const ANSWER_MS = 35_000;
/** No request starts later. */
const LAST_START_MS = 25_000;
const MOST_BYTES = 256 * 1024 ** 2;

/** A control plane. */
export interface Trying {
  readonly host: AskedHost;
  readonly signal: AbortSignal;
}

const isForNode = ({ host }: Trying, path: string): boolean => isAboutSecrets(path) || host.api === undefined;

const trialsQuestion = (requests: readonly HttpRequest[]): Question<ReadonlyMap<number, ApiReply>> => ({
  id: 'api-requests',
  script: secretTrialsScript(requests),
  parse: parseSecretTrials,
  timeoutMs: TIMEOUT_MS,
  requests,
});

const namesQuestion = (writes: readonly ApiWrite[]): Question<readonly (readonly Sample[] | undefined)[]> => ({
  id: 'write-samples',
  script: secretNamesScript(writes),
  parse: (answer) => parseSecretNames(answer, writes),
  timeoutMs: TIMEOUT_MS,
});

/** The reply to each call. Undefined for those that the time was too short for. */
export async function tryCalls(calls: readonly ApiCall[], trying: Trying): Promise<readonly (ApiReply | undefined)[]> {
  const { host, signal } = trying;
  const ofNode = calls.filter(({ path }) => isForNode(trying, path));
  const limits = { timeoutMs: TIMEOUT_MS, limitBytes: MOST_BYTES };
  using reader = new ApiReader(host, { topic: { id: 'write-trials' }, signal, ...limits });
  const replies = await pLimit(AT_ONCE).map(calls, (call) =>
    !ofNode.includes(call) && reader.elapsedMs < scaled(LAST_START_MS) ? reader.send(call, ANSWER_MS) : undefined,
  );
  if (ofNode.length === 0) return replies;
  // The node comes last, because the reader may change to another one.
  const fromNode = await askNode(host, trialsQuestion(ofNode.map(httpRequestOf)), signal);
  return calls.map((call, index) => replies[index] ?? fromNode.get(ofNode.indexOf(call)));
}

/** For each write of many objects, the writes of single ones that stand for it. Undefined if it cannot list them. */
export async function findSamples(
  writes: readonly ApiWrite[],
  trying: Trying,
): Promise<readonly (readonly ApiWrite[] | undefined)[]> {
  const { host, signal } = trying;
  const ofNode = writes.filter((write) => isForNode(trying, sampleList(write).path));
  using reader = new ApiReader(host, { topic: { id: 'write-trials' }, signal, timeoutMs: TIMEOUT_MS, isLook: true });
  const unlisted = (error: unknown): undefined => {
    if (!(error instanceof AppError) || error.code !== 'remote-failed') throw error;
  };
  const fromApi = await Promise.all(
    writes.map(async (write) => (ofNode.includes(write) ? undefined : reader.list(sampleList(write)).catch(unlisted))),
  );
  const fromNode = ofNode.length === 0 ? [] : await askNode(host, namesQuestion(ofNode), signal);
  return writes.map((write, index) => {
    const listed = fromApi[index] ?? fromNode[ofNode.indexOf(write)];
    return listed && samplesOf(write, listed);
  });
}
