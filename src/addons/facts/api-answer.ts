import { unreadable } from '../../facts/observe/sections.ts';
import { below, textOf } from '../../model/api-object.ts';
import type { ApiReply } from '../../shell/api-call.ts';

/** Undefined if there is nothing at the path. Throws `remote-failed`, because an error must not count as absence. */
export function parseApiAnswer({ status, text }: ApiReply): unknown {
  const failure = (why: string): Error => unreadable(`a lookup of a chart failed: ${why}`);
  if (status === 0) throw failure(text);
  if (status === 404) return undefined;
  const body = jsonOf(text);
  if (status !== 200) throw failure(textOf(below(body, 'message')) || `status ${status}`);
  if (textOf(below(body, 'kind')) === '') throw failure('the answer is no object');
  return body;
}

export function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // The parser's message would quote the text, which may be a Secret.
    return undefined;
  }
}
