// The search for addresses against a real API server, without machines.
import { readFileSync, writeFileSync } from 'node:fs';
import { Agent, request } from 'node:https';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parseSearch, objectOf } from '../../../src/facts/dependents/parse-search.ts';
import { searchScript } from '../../../src/facts/dependents/search-script.ts';
import { CLUSTER_CA } from '../../../src/facts/kubernetes-paths.ts';
import { readOn, serveAsControlPlane } from '../../artifacts/local-control-plane.ts';
import { LocalPrograms } from '../../artifacts/local-programs.ts';
import { addressUsers, ADDRESS_USERS, TARGET_DEFINITION, PASSWORD } from '../../lab-support/address-users.ts';
import { keepFigures } from '../../lab-support/figures.ts';

const ADDRESS = '10.9.9.9';
const AT_ONCE = 50;
const local = new LocalPrograms();

function apply(...items: readonly object[]): void {
  writeFileSync(local.root.at('objects.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  local.kubectl('apply', '--validate=false', '-f', local.root.at('objects.json'));
}

/** ConfigMaps and Secrets of 1 kB, each with an address that begins like the wanted one. */
async function fill(from: number, to: number): Promise<void> {
  const agent = new Agent({ keepAlive: true, ca: readFileSync(local.root.at(CLUSTER_CA)) });
  const headers = { authorization: 'Bearer token', 'content-type': 'application/json' };
  const text = `${'setting: "value"\n'.repeat(60)}server: ${ADDRESS}1`;
  const create = (index: number): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      const [list, field] = index % 2 === 0 ? ['configmaps', 'data'] : ['secrets', 'stringData'];
      const url = `https://127.0.0.1:${local.ports.api}/api/v1/namespaces/default/${list}`;
      request(url, { method: 'POST', agent, headers }, (answer) =>
        answer.resume().on('end', () => resolve(answer.statusCode)),
      )
        .on('error', reject)
        .end(JSON.stringify({ metadata: { name: `filler-${index}` }, [field]: { text } }));
    });
  for (let first = from; first < to; first += AT_ONCE) {
    const codes = await Promise.all(Array.from({ length: AT_ONCE }, (_none, index) => create(first + index)));
    expect(new Set(codes)).toEqual(new Set([201]));
  }
  agent.destroy();
}

function search(script = searchScript([ADDRESS])): { readonly ms: number; readonly answerBytes: number } {
  const startMs = performance.now();
  const answer = readOn(local, script);
  const ms = Math.round(performance.now() - startMs);
  const found = parseSearch(answer, [ADDRESS]);
  expect(found).toMatchObject({ value: { unread: [] } });
  expect(found.state === 'known' && found.value.mentions.map(objectOf).sort()).toEqual(ADDRESS_USERS);
  expect(answer).not.toContain(PASSWORD);
  return { ms, answerBytes: answer.length };
}

beforeAll(async () => {
  await serveAsControlPlane(local);
  apply(TARGET_DEFINITION);
  await local.waitFor('the new kind', () => local.kubectl('get', 'targets') === '');
  apply(...addressUsers(ADDRESS), { apiVersion: 'example.org/v1', kind: 'Target', metadata: { name: 'before' } });
});
afterAll(() => local.remove());

it('finds six kinds of objects, also on later pages', () => {
  const script = searchScript([ADDRESS]).replace('limit=500', 'limit=1');
  expect(search(script).answerBytes).toBe(search().answerBytes);
});

it('takes at most 12 times as long for 20,000 objects as for 2,000, and sends the workstation no more', async () => {
  const fastest = () => [search(), search()].sort((a, b) => a.ms - b.ms)[0]!;
  await fill(0, 2000);
  const few = fastest();
  await fill(2000, 20_000);
  const many = fastest();
  keepFigures('address-search', { objects: { 2000: few, 20_000: many } });
  expect(many.ms).toBeLessThanOrEqual(12 * few.ms);
  expect(many.answerBytes).toBe(few.answerBytes);
});
