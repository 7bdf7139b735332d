import type { ApiTopic, Question } from '../../facts/question.ts';
import type { Host } from '../../hosts/host.ts';
import { ApiReader } from './api-reader.ts';
import type { ApiHost } from './api-servers.ts';
import { readSections } from './read-sections.ts';

export type AskedHost = Pick<Host, 'read'> & ApiHost<Pick<Host, 'read' | 'api'>>;

/**
 * Asks in one round trip, and reads the API meanwhile. Throws the errors of the host and of the question's parser.
 * `onSent` is called when the script is on its way, after any wait for a connection.
 */
export async function askNode<T>(
  host: AskedHost,
  question: Question<T>,
  signal: AbortSignal,
  onSent?: () => void,
): Promise<T> {
  const { script, parse, timeoutMs, limitBytes, isPatient, readsMs = timeoutMs, ...topic } = question;
  const answer = (): Promise<string> =>
    (host.servers?.current ?? host).read(script, {
      signal,
      timeoutMs,
      topic,
      ...(limitBytes !== undefined && { limitBytes }),
      ...(onSent !== undefined && { onSent }),
    });
  if (topic.reads === undefined || host.api === undefined) return parse(await answer());
  const limits = { timeoutMs: Math.min(readsMs, timeoutMs), isLook: isPatient !== true };
  using reader = new ApiReader(host, { topic: topic as ApiTopic, signal, ...limits });
  const sections = readSections(reader, topic.reads);
  // If both fail, the error of the script counts.
  sections.catch(() => undefined);
  if (host.servers === undefined) return parse(await answer(), await sections);
  const [asked, first] = [host.servers.current, answer()];
  first.catch(() => undefined);
  const fromApi = await sections;
  // The script has used the API server that the reader has left.
  return parse(await (host.servers.current === asked ? first : answer()), fromApi);
}
