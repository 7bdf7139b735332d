import { ListReader, LISTS_LIMIT_BYTES, type ApiLists, type Listed } from '../../facts/api/api-lists.ts';
import { listsScript } from '../../facts/api/lists-script.ts';
import type { Question } from '../../facts/question.ts';
import type { Host } from '../../hosts/host.ts';
import { askNode } from '../fleet/ask-node.ts';

/** Its reader keeps the pages, so it can be asked only once. */
function listsQuestion<Lists extends ApiLists>(lists: Lists): Question<Listed<Lists>> {
  const reader = new ListReader(lists);
  return {
    id: 'lists',
    script: listsScript(lists),
    parse: (rest) => reader.take(rest).whole(),
    // For the largest cluster over a slow line. An API server that hangs fails sooner, at the limit of a page.
    timeoutMs: 900_000,
    limitBytes: LISTS_LIMIT_BYTES,
    onLines: (lines) => void reader.take(lines),
    lists,
  };
}

/** Reads whole lists through a control plane, in one round trip. Throws `remote-failed` if one is incomplete. */
export function readLists<Lists extends ApiLists>(
  host: Pick<Host, 'read'>,
  lists: Lists,
  signal: AbortSignal,
): Promise<Listed<Lists>> {
  return askNode(host, listsQuestion(lists), signal);
}
