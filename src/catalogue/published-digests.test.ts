import { expect, it } from 'vitest';
import { releases } from './catalogue.ts';
import { publishedDigest } from './published-digests.ts';

it.each(['kubeadm', 'kubelet', 'kubectl'] as const)('knows the digests of %s for the newest release', (name) => {
  for (const architecture of ['amd64', 'arm64'])
    expect(publishedDigest(name, releases.at(-1)!.kubernetes, architecture)).toMatch(/^[0-9a-f]{64}$/);
});
