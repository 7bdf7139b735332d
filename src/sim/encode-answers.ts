import { gzipSync } from 'node:zlib';
import type { Topic } from '../facts/question.ts';

/** Gets a request as `PATCH /api/v1/nodes/w-1?dryRun=All`. Returns the message of a rejection, if there is one. */
export type Admission = (request: string) => string | undefined;

export type Request = Extract<Topic, { id: 'api-requests' }>['requests'][number];

export interface Reply {
  readonly status: number;
  readonly body: object;
}

/**
 * The answer of `requestsScript`, or an empty one for another topic.
 * Without an answer from `reply`, a read finds nothing, and `admission` judges a write.
 */
export function encodeAnswers(
  topic: Topic,
  admission: Admission,
  reply: (request: Request) => Reply | undefined = () => undefined,
): string {
  if (topic.id !== 'api-requests') return '';
  const lines = topic.requests.map((request, number) => {
    const [{ method, path }, given] = [request, reply(request)];
    if (given !== undefined) return `${number} ${given.status} ${JSON.stringify(given.body)}\n`;
    if (method === 'GET') return `${number} 404 {}\n`;
    const message = admission(`${method} ${path}`);
    return message === undefined ? `${number} 200 \n` : `${number} 500 ${JSON.stringify({ message })}\n`;
  });
  return gzipSync(lines.join('')).toString('base64');
}
