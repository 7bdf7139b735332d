// test/artifacts/rollback-losses.test.ts has the cases with a real API server.
import { expect, it } from 'vitest';
import type { ApiAddition } from '../../model/api-addition.ts';
import { lossLists } from './rollback-losses.ts';

const lossesOf = (addition: Omit<ApiAddition, 'path'>, name: string, spec: object = {}) =>
  lossLists([{ ...addition, path: '/a' }])[0]!.keep({ metadata: { name }, spec } as never);

it.each([
  [{ devices: [{}, { attributes: { x: { ints: [1] } } }] }, 1],
  [{ devices: [{ attributes: { x: { ints: 0 } } }] }, 1],
  [{ devices: [{ attributes: { x: { ints: false }, y: { int: 1 } } }] }, 0],
  [{ devices: null }, 0],
])('finds a field below lists and maps: %j', (spec, count) =>
  expect(lossesOf({ kind: 'A', fields: ['spec.devices.*.attributes.*.ints'] }, 'a', spec)).toHaveLength(count),
);

it('leaves out only the trust bundle that Kubernetes has made', () =>
  expect(
    ['kubernetes.io:kube-apiserver-serving:1', 'own'].flatMap((name) => lossesOf({ kind: 'ClusterTrustBundle' }, name)),
  ).toEqual(['ClusterTrustBundle own: the whole object']));
