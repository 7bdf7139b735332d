import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, expect, it, vi } from 'vitest';
import { publishedReleases } from './published-releases.ts';
import { startUpstream } from './testing/upstream-server.ts';

const signal = new AbortController().signal;
afterEach(() => void vi.unstubAllEnvs());

it('lists the releases of upstream from the newest of each minor version', async () => {
  await using upstream = Object.assign(await startUpstream(), { [Symbol.asyncDispose]: async () => upstream.close() });
  const channels = { stable: 'v1.38.1', 'stable-1.36': 'v1.36.2', 'stable-1.37': 'v1.37.0' };
  for (const [channel, version] of Object.entries(channels))
    upstream.files.set(`/dl.k8s.io/release/${channel}.txt`, Buffer.from(version));
  const found = await publishedReleases('upstream', { minors: ['1.36', '1.37'], signal, sites: upstream.sites });
  expect([...found].sort()).toEqual(['1.36.0', '1.36.1', '1.36.2', '1.37.0', '1.38.0', '1.38.1']);
  await expect(
    publishedReleases('upstream', { minors: ['1.35'], signal, sites: upstream.sites }),
  ).rejects.toMatchObject({ code: 'artifact-failed' });
});

it('lists the releases of a module proxy without pre-releases', async () => {
  const proxy = await mkdtemp(join(tmpdir(), 'proxy-'));
  try {
    await mkdir(join(proxy, 'k8s.io/kubernetes/@v'), { recursive: true });
    await writeFile(join(proxy, 'k8s.io/kubernetes/@v/list'), 'v1.36.8\nv1.37.0-rc.1\nv1.36.10\n');
    // Go reads them to find out which releases are retracted.
    await writeFile(join(proxy, 'k8s.io/kubernetes/@v/v1.36.10.info'), '{"Version":"v1.36.10"}');
    await writeFile(join(proxy, 'k8s.io/kubernetes/@v/v1.36.10.mod'), 'module k8s.io/kubernetes\n');
    vi.stubEnv('GOPROXY', pathToFileURL(proxy).href);
    // These versions are invented. Go must not ask the public checksum database for them.
    vi.stubEnv('GOSUMDB', 'off');
    expect(await publishedReleases('go', { minors: [], signal })).toEqual(['1.36.8', '1.36.10']);
  } finally {
    await rm(proxy, { recursive: true });
  }
});
