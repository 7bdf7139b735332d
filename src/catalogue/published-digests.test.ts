import { expect, it } from 'vitest';
import { isForNewFiles, knownVersions } from './catalogue.ts';
import { publishedDigest } from './published-digests.ts';

const newest = knownVersions().findLast(isForNewFiles)!;

it.each(['kubeadm', 'kubelet', 'kubectl'] as const)('knows the digests of %s for the newest release', (name) => {
  for (const architecture of ['amd64', 'arm64'])
    expect(publishedDigest(name, newest, architecture)).toMatch(/^[0-9a-f]{64}$/);
});
