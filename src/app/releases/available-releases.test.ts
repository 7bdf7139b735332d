import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { defaultVersion, everyRelease } from '../../catalogue/catalogue.ts';
import { AppError } from '../../errors/app-error.ts';
import { availableReleases, newestRelease } from './available-releases.ts';
import { rememberTags } from './remembered-tags.ts';
import { chooseMaker } from './choose-maker.ts';

const signal = new AbortController().signal;
let root = '';
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'releases-'));
});
afterEach(() => rm(root, { recursive: true }));

const offline = (): Promise<never> => Promise.reject(new AppError('artifact-failed', 'no route to host'));

describe('the available releases', () => {
  it('are those of all sources, and need only one of them', async () => {
    const found = await availableReleases({
      signal,
      root,
      ask: async (maker) => (maker === 'go' ? ['1.36.10', '1.36.9', '1.38.1'] : offline()),
    });
    expect(found.isComplete).toBe(true);
    expect(found.versions).toEqual(['1.35.12', '1.36.3', '1.36.9', '1.36.10', '1.37.2', '1.38.0', '1.38.1']);
    expect(found.failures).toEqual(['source upstream did not answer: no route to host']);
  });

  it('are those that this workstation knows, if no source answers', async () => {
    await rememberTags(root, '1.37.9', { etcd: '3.7.0-0', coredns: 'v1.14.6', pause: '3.10.2' });
    const { versions, isComplete } = await availableReleases({ signal, root, ask: offline });
    expect({ versions, isComplete }).toEqual({
      versions: ['1.35.12', '1.36.3', '1.37.2', '1.37.9', '1.38.0'],
      isComplete: false,
    });
  });
});

describe('the release of a new cluster file', () => {
  it('is the newest patch of the newest minor version of which a final release is tested', async () => {
    expect(await newestRelease({ signal, root, ask: async () => ['1.36.11', '1.37.10', '1.37.9', '1.38.0'] })).toEqual({
      version: '1.37.10',
    });
  });

  it('is the default without any source, if the cache has nothing', async () => {
    expect(await newestRelease({ signal, root, ask: offline })).toEqual({
      version: defaultVersion,
      why: 'no source of newer releases answered',
    });
  });
});

describe('with a mirror', () => {
  beforeEach(() => void vi.stubEnv('KUBEWRIGHT_UPSTREAM_MIRROR', 'http://127.0.0.1:1'));
  afterEach(() => void vi.unstubAllEnvs());

  it('nobody asks the Go proxy for releases', async () => {
    const asked: string[] = [];
    await newestRelease({ signal, root, ask: async (maker) => (asked.push(maker), []) });
    expect(asked).toEqual(['upstream']);
  });

  it('a failure of the mirror starts no build', async () => {
    const chosen = chooseMaker(everyRelease.at(-1)!, { signal, root, askUpstream: async () => 'HTTP 404' });
    await expect(chosen).rejects.toThrow('the mirror http://127.0.0.1:1 cannot be used: HTTP 404');
  });
});
