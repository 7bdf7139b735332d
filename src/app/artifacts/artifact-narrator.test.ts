import { expect, it } from 'vitest';
import { artifactNarrator } from './artifact-narrator.ts';

it('says what is made, and nothing about what was there', () => {
  const lines: string[] = [];
  const narrate = artifactNarrator((line) => lines.push(line));
  narrate({ artifact: 'kubectl', phase: 'ready', elapsedMs: 0 });
  narrate({ artifact: 'kubeadm', phase: 'waiting', elapsedMs: 0 });
  narrate({ artifact: 'kubeadm', phase: 'building', detail: 'k8s.io/api', elapsedMs: 900 });
  narrate({ artifact: 'kubeadm', phase: 'building', detail: 'k8s.io/client-go', elapsedMs: 2000 });
  narrate({ artifact: 'kubeadm', phase: 'ready', elapsedMs: 12_400 });
  expect(lines).toEqual(['kubeadm: building: k8s.io/api', 'kubeadm: ready after 12s']);
});

it('says whom a waiting artifact waits for', () => {
  const lines: string[] = [];
  const narrate = artifactNarrator((line) => lines.push(line));
  narrate({ artifact: 'etcd', phase: 'waiting', elapsedMs: 0 });
  narrate({ artifact: 'etcd', phase: 'waiting', detail: 'process 7 is making it', elapsedMs: 0 });
  expect(lines).toEqual(['etcd: waiting: process 7 is making it']);
});

it('says every five seconds how far a download is', () => {
  const lines: string[] = [];
  const narrate = artifactNarrator((line) => lines.push(line));
  for (const second of [0, 1, 4, 5, 9, 11])
    narrate({ artifact: 'kubelet', phase: 'downloading', detail: `${second} MB`, elapsedMs: second * 1000 });
  expect(lines).toEqual(['kubelet: downloading: 0 MB', 'kubelet: downloading: 5 MB', 'kubelet: downloading: 11 MB']);
});
