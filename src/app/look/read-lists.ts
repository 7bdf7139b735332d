import type { ApiLists, Listed } from '../../facts/api/api-lists.ts';
import { ApiReader } from '../fleet/api-reader.ts';
import type { ApiHost } from '../fleet/api-servers.ts';

/** For the largest cluster over a slow line. An API server that hangs fails sooner, at the limit of a page. */
const TIMEOUT_MS = 900_000;

/** Reads whole lists through a control plane, all at once. Throws `remote-failed` if one is incomplete. */
export async function readLists<Lists extends ApiLists>(
  host: ApiHost,
  lists: Lists,
  signal: AbortSignal,
): Promise<Listed<Lists>> {
  using reader = new ApiReader(host, { topic: { id: 'lists', lists }, signal, timeoutMs: TIMEOUT_MS });
  const entries = Object.entries(lists).map(async ([name, list]) => [name, await reader.list(list)] as const);
  return Object.fromEntries(await Promise.all(entries)) as Listed<Lists>;
}
