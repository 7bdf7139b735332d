import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, readdir, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { release } from '../../catalogue/catalogue.ts';
import { sha256 } from '../../util/sha256.ts';
import { hostArchitecture } from '../architecture.ts';
import { clusterArtifacts, type ArtifactName } from '../artifact.ts';
import { ensureGraph } from '../ensure-artifacts.ts';
import { makerGraph, releaseFrom } from '../maker.ts';
import { digestsOf, publish } from '../testing/published-release.ts';
import { startUpstream, type UpstreamServer } from '../testing/upstream-server.ts';
import { recipeOf } from '../build-graph.ts';
import { upstreamProblem } from './reachability.ts';
import { trustHere, type Trust } from './trust.ts';
import { mirrorHere, mirrorSites, publicSites, sitesHere } from './sites.ts';
import { unfinishedDownloads } from './unfinished-downloads.ts';

const never = new AbortController().signal;
const known = releaseFrom('upstream', release('1.36.3'));
const ARCHITECTURE = hostArchitecture();
let upstream: UpstreamServer;
let root = '';
let trust: Trust;

beforeEach(async () => {
  upstream = await startUpstream();
  publish(known, upstream);
  trust = { ...trustHere(upstream.sites), digests: digestsOf(upstream) };
  root = await mkdtemp(join(tmpdir(), 'upstream-'));
});
afterEach(async () => {
  await upstream.close();
  await rm(root, { recursive: true });
});

const graph = () =>
  makerGraph('upstream', known, {
    root: join(root, 'cache'),
    sites: upstream.sites,
    trust,
    clock: { now: () => 0, delay: async () => undefined },
  });
const obtain = (...names: readonly ArtifactName[]) => ensureGraph(graph(), names, { signal: never });
const pathEnding = (end: string): string => [...upstream.files.keys()].find((path) => path.endsWith(end)) ?? '';

it('reports an unreachable server once, and without a warning of Node', async () => {
  const closed = await startUpstream();
  await closed.close();
  const warnings: string[] = [];
  const onWarning = ({ name }: Error): void => void warnings.push(name);
  process.on('warning', onWarning);
  const sites = { ...closed.sites, isClosed: true };
  const unreachable = makerGraph('upstream', known, { root: join(root, 'cache'), sites, trust });
  const error = await ensureGraph(unreachable, clusterArtifacts, { signal: never }).catch((cause: unknown) => cause);
  process.off('warning', onWarning);
  expect.soft(warnings).toEqual([]);
  expect(error).toMatchObject({ details: [expect.stringMatching(/ECONNREFUSED.*; the same for \d+ more downloads$/)] });
});

describe('a mirror', () => {
  const MIRROR = 'https://mirror.example.com/all';

  it('is where everything of upstream is asked for, when the environment names one', () => {
    const { kubernetes, github, registry } = sitesHere({ KUBEWRIGHT_UPSTREAM_MIRROR: MIRROR });
    expect([kubernetes, github, registry('ghcr.io')]).toEqual([
      `${MIRROR}/dl.k8s.io`,
      `${MIRROR}/github.com`,
      `${MIRROR}/ghcr.io`,
    ]);
    expect(sitesHere({ KUBEWRIGHT_UPSTREAM_MIRROR: '' })).toBe(publicSites);
  });

  it.each(['mirror.example.com', 'https://user:secret@mirror', 'https://mirror?token=secret', 'file:///srv'])(
    'is not %s, which is not repeated',
    (value) => {
      expect(() => mirrorHere({ KUBEWRIGHT_UPSTREAM_MIRROR: value })).toThrow(
        expect.objectContaining({ code: 'usage', message: expect.not.stringContaining('secret') as string }),
      );
    },
  );

  it('makes no other recipe: a lock that names what is published holds beside it', () => {
    const [here, there] = [graph(), makerGraph('upstream', known, { sites: mirrorSites(MIRROR) })];
    expect(clusterArtifacts.map((name) => recipeOf(here, name))).toEqual(
      clusterArtifacts.map((name) => recipeOf(there, name)),
    );
  });
});

describe('source upstream', () => {
  it('gives all that machines need, each program as it was published, and asks nothing twice', async () => {
    const found = await obtain(...clusterArtifacts);
    expect([...found.keys()].sort()).toEqual([...clusterArtifacts].sort());
    const text = async (name: ArtifactName): Promise<string> => readFile(found.get(name)?.path ?? '', 'utf8');
    expect([await text('kubeadm'), await text('runc'), await text('cni-host-local'), await text('etcdctl')]).toEqual([
      'program kubeadm',
      `program runc.${ARCHITECTURE}`,
      `program cni-host-local of cni-plugins-linux-${ARCHITECTURE}-v1.9.1.tgz`,
      `program etcdctl of etcd-v3.6.8-linux-${ARCHITECTURE}.tar.gz`,
    ]);
    expect((await stat(found.get('kubelet')?.path ?? '')).mode & 0o777).toBe(0o755);
    const asked = upstream.served.length;
    await obtain(...clusterArtifacts);
    expect(upstream.served).toHaveLength(asked);
  });

  it('packs images as their registries have them, those that want a token too, and shared layers once', async () => {
    const archive = (await obtain('images-node')).get('images-node');
    expect(archive?.images?.map(({ name }) => name)).toContain('ghcr.io/flannel-io/flannel-cni-plugin:v1.9.1-flannel1');
    execFileSync('tar', ['-xf', archive?.path ?? '', '-C', root]);
    const index = JSON.parse(await readFile(join(root, 'index.json'), 'utf8')) as {
      readonly manifests: readonly { readonly digest: string }[];
    };
    expect(index.manifests.map(({ digest }) => digest)).toEqual(archive?.images?.map(({ digest }) => digest));
    for (const blob of await readdir(join(root, 'blobs/sha256')))
      expect(sha256(await readFile(join(root, 'blobs/sha256', blob)))).toBe(blob);
    expect(upstream.served.filter((path) => path.endsWith(sha256('a layer that many share')))).toHaveLength(1);
  });

  it.each([
    ['kubeadm', '/kubeadm'],
    ['containerd', `containerd-static-${known.versions.containerd}-linux-${ARCHITECTURE}.tar.gz`],
  ] as const)('deletes a %s with another digest, and names both digests', async (name, path) => {
    const right = sha256(upstream.files.get(pathEnding(path)) ?? '');
    upstream.files.set(pathEnding(path), Buffer.from('something else'));
    await expect(obtain(name)).rejects.toMatchObject({
      code: 'artifact-failed',
      message: expect.stringContaining(`has sha256 ${sha256('something else')} instead of ${right}`) as string,
    });
    expect(existsSync(graph().dirOf(name))).toBe(false);
  });

  it('takes no layer that has another digest than it is named by', async () => {
    const layer = pathEnding(`/pause/blobs/sha256:${sha256('a layer of registry.k8s.io/pause:3.10.2')}`);
    upstream.files.set(layer, Buffer.from('another layer'));
    await expect(obtain('images-node')).rejects.toMatchObject({
      code: 'artifact-failed',
      message: expect.stringContaining(sha256('another layer')) as string,
    });
  });

  it('takes no manifest that has another digest than it is named by', async () => {
    const manifest =
      [...upstream.types].find(
        ([path, type]) => path.includes('/kube-apiserver/') && type.includes('manifest.v1'),
      )?.[0] ?? '';
    upstream.files.set(manifest, Buffer.from('{}'));
    await expect(obtain('images-control-plane')).rejects.toMatchObject({
      message: expect.stringContaining('instead of') as string,
    });
  });

  it('gives the image of the DNS cache', async () =>
    expect((await obtain('images-dns-cache')).get('images-dns-cache')).toMatchObject({
      version: '1.26.8',
      images: [{ name: 'registry.k8s.io/dns/k8s-dns-node-cache:1.26.8' }],
    }));

  it('gives everything although each request fails at first, in four ways', async () => {
    upstream.firstFaults.push(429, 'reset', 'cut', 503);
    expect((await obtain(...clusterArtifacts, 'images-policy')).size).toBe(clusterArtifacts.length + 1);
    expect(new Set(upstream.faults.keys())).toEqual(new Set([429, 'reset', 'cut', 503, 'expired']));
  });

  it('keeps the layers of a run that failed, and downloads only the rest in the next run', async () => {
    const last = pathEnding(`/blobs/sha256:${sha256(`a layer of ${known.images.etcd}`)}`);
    const bytes = upstream.files.get(last) ?? Buffer.of();
    upstream.files.delete(last);
    await expect(obtain('images-control-plane')).rejects.toThrow('status 404');
    expect(await unfinishedDownloads(graph().root)).toHaveLength(1);
    upstream.files.set(last, bytes);
    upstream.served.length = 0;
    await obtain('images-control-plane');
    expect([
      upstream.served.filter((path) => path.includes('/blobs/')),
      await unfinishedDownloads(graph().root),
    ]).toEqual([[last], []]);
  });

  it('says where something is not published', async () => {
    upstream.files.delete(pathEnding(`/runc.${ARCHITECTURE}`));
    await expect(obtain('runc')).rejects.toMatchObject({
      message: expect.stringContaining(' answered with status 404') as string,
      hint: expect.stringContaining('--source') as string,
    });
  });
});

describe('whether upstream answers', () => {
  it('is asked by one small file', async () => {
    expect(await upstreamProblem(known, never, upstream.sites)).toBeUndefined();
    expect(upstream.served).toEqual([pathEnding('/kubeadm.sha256')]);
    upstream.files.clear();
    expect(await upstreamProblem(known, never, upstream.sites)).toMatch(/kubeadm\.sha256 answered with status 404$/);
  });
});
