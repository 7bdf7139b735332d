import { gzipSync } from 'node:zlib';
import { listNames, type ListName } from '../facts/workloads/workloads-script.ts';

/** Objects as the API lists them. */
export type ListedWorkloads = Readonly<Partial<Record<ListName, readonly object[]>>>;

export const encodePodSecurity = (output: string | undefined): string =>
  JSON.stringify({
    namespaces: Buffer.from(output ?? '').toString('base64'),
    'namespaces.exit': output === undefined ? 1 : 0,
  });

/** The answer of `WORKLOADS_SCRIPT` for these objects. */
export function encodeWorkloads(lists: ListedWorkloads): string {
  return gzipSync(listNames.map((name) => `${name} ${JSON.stringify({ items: lists[name] ?? [] })}\n`).join(''), {
    level: 1,
  }).toString('base64');
}
