import { expect, it } from 'vitest';
import type { Exam, SeenPod } from '../../facts/damage/exam.ts';
import { startingPod } from './shared-damage.ts';

const POD: SeenPod = { name: 'web-1', node: 'w-1', isReady: false, hasEnded: false, waitsFor: '', error: '' };

it.each<[string, Partial<SeenPod>, string | undefined]>([
  ['runs, but is not ready', {}, 'web-1'],
  ['gets its container', { waitsFor: 'ContainerCreating' }, 'web-1'],
  ['is ready', { isReady: true }, undefined],
  ['has ended before', { hasEnded: true }, undefined],
  ['lacks its image', { waitsFor: 'ImagePullBackOff' }, undefined],
  ['has no node', { node: '' }, undefined],
])('a pod that %s is worth a wait, or not', (_what, pod, name) => {
  const exam = { pods: { 'kube-system/Deployment/web': { ...POD, ...pod } } } as Partial<Exam> as Exam;
  expect(startingPod({ exams: new Map([['cp-1', exam]]) })).toBe(name);
});
