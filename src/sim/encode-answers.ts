import { gzipSync } from 'node:zlib';
import type { Topic } from '../facts/question.ts';

/** Gets a request as `PATCH /api/v1/nodes/w-1?dryRun=All`. Returns the message of a rejection, if there is one. */
export type Admission = (request: string) => string | undefined;

/**
 * The answer of `requestsScript`, or an empty one for another topic.
 * The simulation has no pod templates, so it finds nothing to read.
 */
export function encodeAnswers(topic: Topic, admission: Admission): string {
  if (topic.id !== 'api-requests') return '';
  const lines = topic.requests.map(({ method, path }, number) => {
    if (method === 'GET') return `${number} 404 {}\n`;
    const message = admission(`${method} ${path}`);
    return message === undefined ? `${number} 200 \n` : `${number} 500 ${JSON.stringify({ message })}\n`;
  });
  return gzipSync(lines.join('')).toString('base64');
}
