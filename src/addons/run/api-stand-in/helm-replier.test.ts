import { expect, it } from 'vitest';
import { parseApiAnswer } from '../../facts/api-answer.ts';
import { KINDS, settings } from '../../testing/judge-bench.ts';
import type { ClusterReader } from '../rendering.ts';
import { helmReplier } from './helm-replier.ts';
import { serveReads } from './serve-reads.ts';

const SETTINGS = '/api/v1/namespaces/shop/configmaps/settings';

/** Sends a request as `lookup` does, and returns its status. */
function statusOf(send: (url: string) => Promise<Response>, read: ClusterReader): Promise<number> {
  const target = { kubernetes: '1.36.3', kinds: KINDS, revision: 1, read, earlier: [], namespaces: [] };
  const replier = helmReplier({ name: 'shop', namespace: 'shop' }, target, (secret) => [secret]);
  return serveReads(replier, async (url) => {
    await fetch(`${url}/api/v1`);
    return (await send(url)).status;
  });
}

it.each<[string, (url: string) => Promise<Response>, number]>([
  ['a lookup', (url) => fetch(url + SETTINGS), 200],
  ['a change', (url) => fetch(url + SETTINGS, { method: 'DELETE' }), 405],
  ['a request without the random path', (url) => fetch(new URL(SETTINGS, url)), 404],
  ['a subresource', (url) => fetch(`${url}/api/v1/namespaces/shop/pods/web/log`), 404],
])('only lookups reach the cluster: %s', async (_name, send, status) => {
  const asked: string[] = [];
  const read: ClusterReader = async (path) => {
    asked.push(path);
    return settings;
  };
  expect([await statusOf(send, read), asked]).toEqual([status, status === 200 ? [SETTINGS] : []]);
});

it.each([
  ['{"kind":"Status","message":"too many requests"}', 429, 'too many requests'],
  ['{"data":{"pw":"hunt', 200, 'the answer is no object'],
])('a failed read fails the plan, and does not count as absence: %s', async (text, status, why) => {
  const read: ClusterReader = async () => parseApiAnswer({ status, text });
  await expect(statusOf((url) => fetch(url + SETTINGS), read)).rejects.toThrow(why);
});
