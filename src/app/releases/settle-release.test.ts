import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { hostArchitecture } from '../../artifacts/architecture.ts';
import { digestsOf } from '../../artifacts/testing/published-release.ts';
import { startUpstream } from '../../artifacts/testing/upstream-server.ts';
import { trustHere } from '../../artifacts/upstream/trust.ts';
import { release } from '../../catalogue/catalogue.ts';
import { artifactLockJson } from '../../contract/artifact-lock.ts';
import type { ChosenMaker } from './choose-maker.ts';
import { rememberedReleases } from './remembered-tags.ts';
import { knownRelease, settleRelease } from './settle-release.ts';
import { fakeKubeadm, kubeadmScript } from './testing/kubeadm-entry.ts';

const signal = new AbortController().signal;
/** A release that this version of kubewright does not know. */
const NEW = '1.36.77';
const IMAGES = [
  'registry.k8s.io/kube-apiserver:v1.36.77',
  'registry.k8s.io/coredns/coredns:v1.15.0',
  'registry.k8s.io/pause:3.11',
  'registry.k8s.io/etcd:3.6.20-1',
];
const TAGS = { etcd: '3.6.20-1', coredns: 'v1.15.0', pause: '3.11' };

let root = '';
let asked: string[] = [];
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'settle-'));
  asked = [];
});
afterEach(() => rm(root, { recursive: true }));

const choose = async ({ kubernetes }: { readonly kubernetes: string }): Promise<ChosenMaker> => {
  asked.push(kubernetes);
  return { maker: 'go', why: 'of the test' };
};
const settle = (version: string, more: Partial<Parameters<typeof settleRelease>[2]> = {}) =>
  settleRelease(version, choose, { signal, root, onProgress: () => undefined, ...more });

describe('a release that the catalogue does not have', () => {
  it('gets its versions from its own kubeadm', async () => {
    await fakeKubeadm(root, NEW, IMAGES);
    const { release: found, chosen } = await settle(NEW);
    expect(chosen?.maker).toBe('go');
    expect(found.versions).toMatchObject({
      kubernetes: NEW,
      etcd: '3.6.20',
      coredns: '1.15.0',
      pause: '3.11',
      containerd: release('1.36.3').versions.containerd,
    });
    expect(Object.values(found.images)).toEqual(expect.arrayContaining(IMAGES));
    expect(found.settings).toBe(release('1.36.3').settings);
  });

  it('is asked for once', async () => {
    await fakeKubeadm(root, NEW, IMAGES);
    await settle(NEW);
    expect((await settle(NEW)).release.tags).toEqual(TAGS);
    expect(asked).toEqual([NEW]);
    expect(await rememberedReleases(root)).toMatchObject([{ version: NEW, tags: TAGS }]);
  });

  it('is asked for again if its answer in the cache is damaged', async () => {
    await fakeKubeadm(root, NEW, IMAGES);
    await settle(NEW);
    await writeFile(join(root, 'releases', `${NEW}.json`), '{ "etcd": ');
    expect((await settle(NEW)).release.tags).toEqual(TAGS);
    expect(asked).toEqual([NEW, NEW]);
  });

  it('is known from the lock file of its cluster, on a workstation that has nothing', async () => {
    const lock = artifactLockJson({
      kubernetes: NEW,
      architecture: 'amd64',
      source: 'go',
      kubeadm: TAGS,
      artifacts: [],
    });
    expect((await settle(NEW, { lock })).release.tags).toEqual(TAGS);
    expect(await knownRelease('1.36.78', { lock, root })).toBeUndefined();
    expect(asked).toEqual([]);
  });

  it('is asked of the kubeadm that an upgrade with the Go of the lock needs anyway', async () => {
    const lock = artifactLockJson({ kubernetes: '1.36.3', architecture: 'amd64', source: 'go', artifacts: [] });
    await fakeKubeadm(root, NEW, IMAGES, lock);
    expect((await settle(NEW, { lock })).release.tags).toEqual(TAGS);
  });

  it('is rejected if its kubeadm names images that kubewright does not know', async () => {
    await fakeKubeadm(root, NEW, ['registry.example.com/etcd:3.6.20-1', ...IMAGES.slice(0, 3)]);
    await expect(settle(NEW)).rejects.toMatchObject({
      code: 'artifact-failed',
      message: `kubeadm v${NEW} names other images than this version of kubewright knows`,
    });
    expect(await rememberedReleases(root)).toEqual([]);
  });

  it('has its kubeadm downloaded if the source is upstream', async () => {
    const server = await startUpstream();
    try {
      const path = `/dl.k8s.io/release/v${NEW}/bin/linux/${hostArchitecture()}/kubeadm`;
      server.files.set(path, Buffer.from(kubeadmScript(NEW, IMAGES)));
      const upstream = { sites: server.sites, trust: { ...trustHere(server.sites), digests: digestsOf(server) } };
      const settled = await settleRelease(NEW, async () => ({ maker: 'upstream', why: '' }), {
        signal,
        root,
        upstream,
        onProgress: () => undefined,
      });
      expect(settled.release.tags).toEqual(TAGS);
      expect(server.served).toEqual([path]);
    } finally {
      await server.close();
    }
  });

  it('is rejected with the newest one if it does not exist', async () => {
    const server = await startUpstream();
    try {
      for (const [channel, version] of Object.entries({ stable: 'v1.37.3', 'stable-1.36': 'v1.36.8' }))
        server.files.set(`/dl.k8s.io/release/${channel}.txt`, Buffer.from(`${version}\n`));
      const upstream = { sites: server.sites, trust: trustHere(server.sites) };
      await expect(
        settleRelease(NEW, async () => ({ maker: 'upstream', why: '' }), {
          signal,
          root,
          upstream,
          onProgress: () => undefined,
        }),
      ).rejects.toMatchObject({
        code: 'refused',
        message: 'source upstream has no Kubernetes 1.36.77. Its newest 1.36 is 1.36.8',
      });
    } finally {
      await server.close();
    }
  });
});

it('knows the releases of the catalogue without any work, and changes nothing for them', async () => {
  expect((await settle('1.36.3')).release).toBe(release('1.36.3'));
  expect({ asked, remembered: await rememberedReleases(root) }).toEqual({ asked: [], remembered: [] });
});

it.each(['1.30.9', '1.40.0', '1.36.3-rc.0', '1.36', '2.36.1'])('rejects %s', (version) =>
  expect(settle(version)).rejects.toMatchObject({
    code: 'usage',
    message: `this version of kubewright does not support Kubernetes ${version}`,
  }),
);
