import { gzipSync } from 'node:zlib';
import { listNames, type ListName } from '../facts/workloads/workloads-script.ts';

/** Objects as the API lists them. */
export type ListedWorkloads = Readonly<Partial<Record<ListName, readonly object[]>>>;

/** The answer of `WORKLOADS_SCRIPT` for these objects. */
export function encodeWorkloads(lists: ListedWorkloads): string {
  return gzipSync(listNames.map((name) => `${name} ${JSON.stringify({ items: lists[name] ?? [] })}\n`).join(''), {
    level: 1,
  }).toString('base64');
}
