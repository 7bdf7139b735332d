import { gzipSync } from 'node:zlib';
import type { Topic } from '../facts/question.ts';
import { httpRequestOf, type ApiCall, type ApiReply } from '../shell/api-call.ts';

/** Gets a request as `PATCH /api/v1/nodes/w-1?dryRun=All`. Returns the message of a rejection, if there is one. */
export type Admission = (request: string) => string | undefined;

export type Request = Extract<Topic, { id: 'api-requests' }>['requests'][number];

export interface Reply {
  readonly status: number;
  readonly body: object;
}

type Model = (request: Request) => Reply | undefined;

/** Without an answer from `model`, a read finds nothing, and `admission` judges a write. */
function replyTo(request: Request, admission: Admission, model: Model): ApiReply {
  const [{ method, path }, given] = [request, model(request)];
  if (given !== undefined) return { status: given.status, text: JSON.stringify(given.body) };
  if (method === 'GET') return { status: 404, text: '{}' };
  const message = admission(`${method} ${path}`);
  return message === undefined ? { status: 200, text: '' } : { status: 500, text: JSON.stringify({ message }) };
}

/** An API server that judges dry runs. Its lists are empty, unless `model` has them. */
export const judgingReplies =
  (admission: Admission, model: Model = () => undefined) =>
  (call: ApiCall): ApiReply => {
    const isList = call.dryRun === undefined && call.path.includes('limit=');
    const orEmpty: Model = (request) => model(request) ?? (isList ? { status: 200, body: { items: [] } } : undefined);
    return replyTo(httpRequestOf(call), admission, orEmpty);
  };

/** The answer of `secretTrialsScript`, or an empty one for another topic. */
export function encodeAnswers(topic: Topic, admission: Admission): string {
  if (topic.id !== 'api-requests') return '';
  const replies = topic.requests.map((request) => replyTo(request, admission, () => undefined));
  return gzipSync(replies.map(({ status, text }, number) => `${number} ${status} ${text}\n`).join('')).toString(
    'base64',
  );
}
