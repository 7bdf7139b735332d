// kwok has no kubelet and no clock, so test/soak/simulation/pods.test.ts cannot compare these rules.
import { expect, it } from 'vitest';
import { NO_PODS, withApps, type App, type PodNode, type PodState } from './pod-state.ts';
import { settlePods } from './settle-pods.ts';

const NODE: PodNode = {
  ...{ name: 'w-1', isReady: true, isCordoned: false, taints: [] },
  ...{ allocatableMiB: 1000, staticMiB: 0, unsafeSysctls: ['net.core.somaxconn'] },
};
const app = (name: string, memoryMiB: number): App => ({ name, namespace: 'shop', replicas: 1, memoryMiB });
const settled = (state: PodState, nodes: readonly PodNode[], nowMs = 0): PodState =>
  settlePods(state, { nodes, nowMs, tokens: [], isHeld: false });

const apps = [app('large', 500), app('middle', 300), { ...app('small', 200), sysctl: 'net.core.somaxconn' }];
const full = settled(withApps(NO_PODS, ...apps), [NODE]);

it.each<[Partial<PodNode>, readonly string[]]>([
  [{}, []],
  [{ staticMiB: 250 }, ['middle Preempting']],
  [{ staticMiB: 600 }, ['large Preempting', 'small Preempting']],
  [{ allocatableMiB: 750 }, ['middle OutOfmemory']],
  [{ unsafeSysctls: [] }, ['small SysctlForbidden']],
])('a full kubelet that gets %j ends %j', (change, wanted) => {
  const { ended } = settled(full, [{ ...NODE, ...change }]);
  expect(ended.map(({ pod, reason }) => `${pod.app.name} ${reason}`)).toEqual(wanted);
});

it('the pods of a silent node are not ready, and start elsewhere after five minutes or with the taint', () => {
  const [silent, other] = [
    { ...NODE, isReady: false },
    { ...NODE, name: 'w-2' },
  ];
  const places = ({ pods }: PodState) => [...new Set(pods.map(({ node, isReady }) => `${node} ${isReady}`))];
  const noticed = settled(full, [silent, other]);
  expect(places(settled(noticed, [silent, other], 299_000))).toEqual(['w-1 false']);
  expect(places(settled(noticed, [silent, other], 300_000))).toEqual(['w-2 true']);
  const released = { ...silent, taints: ['node.kubernetes.io/out-of-service'] };
  expect(places(settled(noticed, [released, other]))).toEqual(['w-2 true']);
});
