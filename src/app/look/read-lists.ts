import { ListReader, LISTS_LIMIT_BYTES, type ApiLists, type Listed } from '../../facts/api/api-lists.ts';
import { listsScript } from '../../facts/api/lists-script.ts';
import type { Host } from '../../hosts/host.ts';

/** For the largest cluster over a slow line. An API server that hangs fails sooner, at the limit of a page. */
const TIMEOUT_MS = 900_000;

/** Reads whole lists through a control plane, in one round trip. Throws `remote-failed` if one is incomplete. */
export async function readLists<Lists extends ApiLists>(
  host: Pick<Host, 'read'>,
  lists: Lists,
  signal: AbortSignal,
): Promise<Listed<Lists>> {
  const reader = new ListReader(lists);
  const onLines = (lines: string): void => void reader.take(lines);
  const rest = await host.read(listsScript(lists), {
    signal,
    timeoutMs: TIMEOUT_MS,
    limitBytes: LISTS_LIMIT_BYTES,
    onLines,
  });
  return reader.take(rest).whole();
}
