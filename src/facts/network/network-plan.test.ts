import { expect, it } from 'vitest';
import { plainLists } from '../../parts/testing/plain-parts.ts';
import { listenPorts, planDials, type NetworkNode } from './network-plan.ts';

const parts = plainLists();
const controlPlane = (number: number, isFresh = true): NetworkNode => ({
  name: `cp-${number}`,
  role: 'control-plane',
  address: `10.0.0.${number}`,
  isFresh,
});
const worker = (number: number, isFresh = true): NetworkNode => ({
  name: `w-${String(number).padStart(4, '0')}`,
  role: 'worker',
  address: `10.0.1.${number}`,
  isFresh,
});
const dialTargets = (from: NetworkNode, nodes: readonly NetworkNode[]) =>
  planDials(nodes, parts).find(({ node }) => node.name === from.name)!.targets;
const words = (from: NetworkNode, nodes: readonly NetworkNode[]) =>
  dialTargets(from, nodes).map(({ to, protocol, port }) => `${to} ${port}/${protocol}`);

it('is every port that the one needs of the other', () => {
  const nodes = [controlPlane(1), controlPlane(2), worker(1)];
  expect(words(controlPlane(1), nodes)).toEqual([
    ...['6443/tcp', '2379/tcp', '2380/tcp', '10250/tcp', '8472/udp', '7444/tcp'].map((port) => `cp-2 ${port}`),
    ...['10250/tcp', '8472/udp', '7444/tcp'].map((port) => `w-0001 ${port}`),
  ]);
  expect(words(worker(1), nodes)).toEqual(
    ['cp-1', 'cp-2'].flatMap((name) =>
      ['6443/tcp', '10250/tcp', '8472/udp', '7444/tcp'].map((port) => `${name} ${port}`),
    ),
  );
  expect(words(worker(1), [controlPlane(1, false), worker(1)])).toEqual(
    ['6443/tcp', '10250/tcp', '8472/udp'].map((port) => `cp-1 ${port}`),
  );
  expect(listenPorts(worker(1), parts).map(({ port }) => port)).toEqual([10250, 8472, 7444]);
});

it('leaves members among themselves alone', () => {
  const nodes = [controlPlane(1, false), worker(1, false), worker(2)];
  expect(new Set(dialTargets(nodes[0]!, nodes).map(({ to }) => to))).toEqual(new Set(['w-0002']));
  expect(new Set(dialTargets(nodes[2]!, nodes).map(({ to }) => to))).toEqual(new Set(['cp-1', 'w-0001']));
});

it('does not grow with the square of the nodes, and misses none', () => {
  const nodes = [controlPlane(1), ...Array.from({ length: 500 }, (_, number) => worker(number))];
  const dialled = planDials(nodes, parts).flatMap(({ targets }) => [...new Set(targets.map(({ to }) => to))]);
  expect(dialled.length).toBeLessThan(nodes.length * 18);
  expect(new Set(dialled).size).toBe(nodes.length);
});
