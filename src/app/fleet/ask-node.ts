import type { Question } from '../../facts/question.ts';
import type { Host } from '../../hosts/host.ts';

/**
 * Asks in one round trip. Throws the errors of `Host.read` and of the question's parser.
 * `onSent` is called when the script is on its way, after any wait for a connection.
 */
export async function askNode<T>(
  host: Pick<Host, 'read'>,
  question: Question<T>,
  signal: AbortSignal,
  onSent?: () => void,
): Promise<T> {
  const { script, parse, timeoutMs, limitBytes, onLines, ...topic } = question;
  const answer = await host.read(script, {
    signal,
    timeoutMs,
    topic,
    ...(limitBytes !== undefined && { limitBytes }),
    ...(onLines !== undefined && { onLines }),
    ...(onSent !== undefined && { onSent }),
  });
  return parse(answer);
}
