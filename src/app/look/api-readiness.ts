import { AppError } from '../../errors/app-error.ts';
import { NEVER_STARTED_SCRIPT, readinessScript } from '../../facts/observe/readiness-script.ts';
import type { Question } from '../../facts/question.ts';
import type { Host } from '../../hosts/host.ts';
import { askNode } from '../fleet/ask-node.ts';

const READY_TIMEOUT_MS = 15_000;

const readinessQuestion = (server: string | undefined): Question<ApiReadiness> => ({
  id: 'api-readiness',
  script: readinessScript(server),
  parse: (answer) => (answer.trim() === 'ok' ? 'ready' : 'not ready'),
  timeoutMs: READY_TIMEOUT_MS,
});

const NEVER_STARTED: Question<boolean> = {
  id: 'never-started',
  script: NEVER_STARTED_SCRIPT,
  parse: (answer) => answer.trim() === 'never',
  timeoutMs: READY_TIMEOUT_MS,
};

export type ApiReadiness = 'ready' | 'not ready' | 'not reached';

/** Asks a control plane whether its API server is ready. `server` is the URL of that API server, if known. */
export async function readinessOf(
  host: Host | undefined,
  server: string | undefined,
  signal: AbortSignal,
): Promise<ApiReadiness> {
  if (host === undefined) return 'not reached';
  try {
    return await askNode(host, readinessQuestion(server), signal);
  } catch (error) {
    if (signal.aborted || !(error instanceof AppError)) throw error;
    return error.code === 'host-unreachable' || error.code === 'sudo-refused' ? 'not reached' : 'not ready';
  }
}

/** Whether the node says that it has no API server. False if it does not answer. */
export async function wasNeverStarted(host: Host | undefined, signal: AbortSignal): Promise<boolean> {
  try {
    return host !== undefined && (await askNode(host, NEVER_STARTED, signal));
  } catch (error) {
    if (signal.aborted || !(error instanceof AppError)) throw error;
    return false;
  }
}
