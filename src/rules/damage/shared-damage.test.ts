import { expect, it } from 'vitest';
import type { SeenPod } from '../../facts/damage/inspection.ts';
import { isStarting, startingPod } from './shared-damage.ts';
import { known } from '../../plan/fact.ts';
import type { DamageInput } from './damage.ts';
import { failsByItself, isFailing, isHalfRolledOut } from './object-damage.ts';

const POD: SeenPod = { name: 'web-1', node: 'w-1', isReady: false, hasEnded: false, waitsFor: '', error: '' };

it.each<[string, Partial<SeenPod>, boolean]>([
  ['runs, but is not ready', {}, true],
  ['gets its container', { waitsFor: 'ContainerCreating' }, true],
  ['has ended before', { hasEnded: true }, false],
  ['has crashed right after a boot', { node: 'w-2', hasEnded: true, waitsFor: 'CrashLoopBackOff' }, true],
  ['lacks its image', { waitsFor: 'ImagePullBackOff' }, false],
  ['lacks its image after a boot', { node: 'w-2', waitsFor: 'ErrImagePull' }, false],
  ['has no node', { node: '' }, false],
])('a pod that %s is worth a wait, or not', (_what, pod, isWorth) => {
  expect(isStarting({ ...POD, ...pod }, ['w-2'])).toBe(isWorth);
});

it.each([
  [1, 'web-1'],
  [2, undefined],
])('looks again at a ready pod only if the count of %i ready pods is outdated', (ready, name) => {
  const workload = 'kube-system/Deployment/web';
  const cluster = known({ nodes: {}, workloads: { [workload]: { ready, desired: 2, podNodes: [] } } });
  const inspections = new Map([['cp-1', { pods: { [workload]: { ...POD, isReady: true } } }]]);
  const input = { expected: { nodes: [] }, snapshot: { hosts: {}, cluster }, objects: [], inspections };
  expect(startingPod(input as unknown as DamageInput)).toBe(name);
});

it.each([
  [{ replicas: 3, updatedReplicas: 2 }, 1, true],
  [{ replicas: 3, updatedReplicas: 2 }, 0, false],
  [{ replicas: 2, updatedReplicas: 2 }, 1, false],
])('blames the newest revision only while an earlier one works: %o, %i ready', (status, ready, isBlamed) => {
  const workload = 'kube-system/Deployment/web';
  const cluster = known({ workloads: { [workload]: { ready } }, objects: { 'deployment/web': { status } } });
  expect(isHalfRolledOut(workload, { snapshot: { cluster } } as unknown as DamageInput)).toBe(isBlamed);
});

it.each([
  ['is unreachable', { isReady: false, state: 'unreachable' }, 2, false],
  ['is on hold', { isReady: false, isHeld: true }, 2, false],
  ['may be repaired', { isReady: false }, 2, true],
  ['is on hold, but Ready', { isReady: true, isHeld: true }, 2, true],
  ['is unreachable, and another one too', { isReady: false, state: 'unreachable' }, 1, true],
])('whether a DaemonSet fails that lacks the pod of a node that %s', (_, node, ready, fails) => {
  const workload = 'kube-system/DaemonSet/web';
  const workloads = { [workload]: { ready, desired: 3, podNodes: [] } };
  const snapshot = { hosts: { 'w-1': node }, cluster: known({ workloads, nodes: { 'w-1': node } }) };
  const input = { expected: { nodes: [{ name: 'w-1', ...node }] }, snapshot, objects: [] };
  expect(isFailing(workload, input as unknown as DamageInput)).toBe(fails);
});

it.each([
  ['DaemonSet', 0, ['w-1'], true],
  ['DaemonSet', 2, ['w-1'], false],
  ['DaemonSet', 2, [], true],
  ['DaemonSet', 0, 'all', false],
  ['Deployment', 0, ['w-1'], false],
] as const)('whether a %s with %i of 3 pods fails by itself, if %o is ill', (kind, ready, ill, fails) => {
  const workload = `kube-system/${kind}/web`;
  const cluster = known({ workloads: { [workload]: { ready, desired: 3, podNodes: [] } }, nodes: {} });
  const input = { expected: { nodes: [] }, snapshot: { hosts: {}, cluster }, objects: [] };
  expect(failsByItself(workload, input as unknown as DamageInput, ill)).toBe(fails);
});
