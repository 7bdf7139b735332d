import { expect, it } from 'vitest';
import type { Host } from '../../../../hosts/host.ts';
import { toHostId } from '../../../../plan/plan.ts';
import { unknownPods } from './unknown-pods.ts';

const { signal } = new AbortController();
const objects = {
  pods: [{ name: 'shop/alone', node: 'w-1', hasOwner: false }],
  workloads: new Set(['shop/web', 'kube-system/coredns']),
};

/** What `crictl pods -o json` prints. */
const pod = (namespace: string, name: string, source = 'api'): object => ({
  labels: { 'io.kubernetes.pod.namespace': namespace, 'io.kubernetes.pod.name': name },
  annotations: { 'kubernetes.io/config.source': source },
});

function hostOf(name: string, answer: () => Promise<string>): readonly [ReturnType<typeof toHostId>, Host] {
  return [toHostId(name), { target: { name }, read: answer } as unknown as Host];
}

it('names the running pods that nothing in the backup starts again, by node', async () => {
  const items = [
    pod('shop', 'web-6d5f-abcde'),
    pod('shop', 'alone'),
    pod('shop', 'webhook-0'),
    pod('later', 'web-6d5f-abcde'),
    pod('kube-system', 'kube-apiserver-cp-1', 'file'),
  ];
  const fleet = new Map([
    hostOf('w-1', async () => JSON.stringify({ items })),
    hostOf('w-2', async () => ''),
    hostOf('w-3', () => Promise.reject(new Error('the connection is lost'))),
    hostOf('w-4', () => Promise.reject(new Error('nobody may ask it'))),
  ]);
  expect(await unknownPods(fleet, ['w-1', 'w-2', 'w-3'], objects, signal)).toEqual({
    'w-1': ['later/web-6d5f-abcde', 'shop/webhook-0'],
  });
});
