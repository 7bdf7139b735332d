import { expect, it } from 'vitest';
import { refuseSharedNode } from './embedded-node.ts';

it('accepts a Node that contains its libraries', () => {
  expect(() => refuseSharedNode({ node_shared: false, node_use_openssl: true })).not.toThrow();
});

it('names the libraries that a Node loads from its machine', () => {
  const variables = { node_shared: false, node_shared_libuv: true, node_shared_zlib: true };
  expect(() => refuseSharedNode(variables)).toThrow('lack: node_shared_libuv, node_shared_zlib');
});
