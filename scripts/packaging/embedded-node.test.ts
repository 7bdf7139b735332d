import { join } from 'node:path';
import { expect, it } from 'vitest';
import { endedNodeWarning, nodeComponent, refuseSharedNode } from './embedded-node.ts';

it('accepts a Node that contains its libraries', () => {
  expect(() => refuseSharedNode({ node_shared: false, node_use_openssl: true })).not.toThrow();
});

it('names the libraries that a Node loads from its machine', () => {
  const variables = { node_shared: false, node_shared_libuv: true, node_shared_zlib: true };
  expect(() => refuseSharedNode(variables)).toThrow('lack: node_shared_libuv, node_shared_zlib');
});

it.each([
  ['26.15.1', '2029-04-30T23:00Z', undefined],
  ['26.15.1', '2029-05-01', '2029-04-30'],
  ['27.0.0', '2029-05-01', undefined],
  ['99.0.0', '2027-01-02', undefined],
])('warns about Node %s on %s only if its support has ended', (version, now, end) => {
  expect(endedNodeWarning(version, new Date(now))?.match(/ended on ([\d-]+)/)?.[1]).toBe(end);
});

it('takes the licence of Node from its prefix, which may lack one', () => {
  expect(nodeComponent(join(import.meta.dirname, '../..'))?.text).toContain('Apache License');
  expect(nodeComponent(import.meta.dirname)).toBeUndefined();
});
