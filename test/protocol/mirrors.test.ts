import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { findImage } from '../../src/addons/run/addon-images.ts';
import { LocalTools } from '../../src/addons/run/local-tools.ts';
import { mirroredFile } from '../../src/addons/run/mirrored-source.ts';
import { fetchingFrom, fetchRemote } from '../../src/addons/run/remote-source.ts';
import { clusterUpstream } from '../../src/app/artifacts/cluster-upstream.ts';
import { lockArtifacts } from '../../src/app/artifacts/lock-artifacts.ts';
import { parseConsent } from '../../src/app/consents/consent-words.ts';
import { lockedSources } from '../../src/app/deploy/locked-sources.ts';
import { readClusterFile } from '../../src/app/files/cluster-file.ts';
import { hostArchitecture } from '../../src/artifacts/architecture.ts';
import type { ArtifactName } from '../../src/artifacts/artifact.ts';
import { releaseFrom } from '../../src/artifacts/maker.ts';
import { digestsOf, publish } from '../../src/artifacts/testing/published-release.ts';
import { digestOf } from '../../src/artifacts/testing/publisher.ts';
import { startUpstream, type UpstreamServer } from '../../src/artifacts/testing/upstream-server.ts';
import { release } from '../../src/catalogue/catalogue.ts';
import { imageDigests } from '../../src/catalogue/image-digests.ts';
import { GATEWAY_API_URL, presetCharts } from '../../src/catalogue/presets.ts';
import type { AppError } from '../../src/errors/app-error.ts';
import { clusterText } from '../../src/spec/testing/cluster-texts.ts';
import { sha256 } from '../../src/util/sha256.ts';
import { MIRROR_PASSWORD, startRealMirrors, type RealMirrors } from '../lab-support/real-mirrors.ts';
import { scratchDirectory } from '../lab-support/scratch-directory.ts';
import { tracedKubewright } from '../lab-support/traced-connections.ts';

const KNOWN = releaseFrom('upstream', release('1.36.3'));
const KUBELET = `/dl.k8s.io/release/v1.36.3/bin/linux/${hostArchitecture()}/kubelet`;
const API_SERVER = '/registry.k8s.io/v2/kube-apiserver/manifests/v1.36.3';
const context = { signal: new AbortController().signal, onProgress: () => undefined };
const scratch = scratchDirectory();

let published: UpstreamServer;
let mirrors: RealMirrors;
let [folder, file] = ['', ''];
/** Hosts that were asked besides the mirrors. This proxy forwards nothing. */
const others: string[] = [];
const proxy = createServer().on('connect', ({ url = '' }, socket) => {
  others.push(url);
  socket.on('error', () => undefined).end('HTTP/1.1 403 Forbidden\r\n\r\n');
});

beforeAll(async () => {
  publish(KNOWN, (published = await startUpstream()));
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
});
afterAll(async () => {
  proxy.close();
  await published.close();
});
beforeEach(() => {
  folder = mkdtempSync(join(scratch, 'workstation-'));
  file = join(folder, 'cluster.yaml');
  others.length = 0;
  vi.stubEnv('HTTPS_PROXY', `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`);
  for (const name of ['NO_PROXY', 'no_proxy', 'KUBEWRIGHT_UPSTREAM_MIRROR']) vi.stubEnv(name, '');
  vi.stubEnv('KUBEWRIGHT_CACHE', join(folder, 'cache'));
  vi.stubEnv('KUBEWRIGHT_UPSTREAM_DIGESTS', join(folder, 'digests'));
  // The catalogue has the digests of upstream's own bytes. Only the images of registry.k8s.io stay without a proof.
  listDigests((name) => !name.startsWith('registry.k8s.io/'));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

function listDigests(isListed: (name: string) => boolean): void {
  const lines = [...digestsOf(published)].flatMap(([name, digest]) => (isListed(name) ? `${digest}  ${name}\n` : []));
  writeFileSync(join(folder, 'digests'), lines.join(''));
}

function fill(spec: object = mirrors.spec): void {
  for (const [path, bytes] of published.files) mirrors.put(path, bytes);
  writeSpec(spec);
}

function writeSpec(spec: object): void {
  const lines = Object.entries(spec).map(([key, value]) => `${key}: ${JSON.stringify(value)}`);
  writeFileSync(file, clusterText({ spec: lines.join('\n') }));
}

const flagsIn = (text: string): string[] =>
  [...text.matchAll(/--allow (digest=[\w.-]+)/g)].map(([, word = '']) => word);
const emptyCache = (): void => rmSync(join(folder, 'cache'), { recursive: true });
const lock = (words: readonly string[] = []) =>
  lockArtifacts({ file, isUpdate: false, allowed: words.map(parseConsent) }, context);
const failureOf = (work: Promise<unknown>): Promise<AppError> =>
  work.then(
    () => expect.unreachable('it was accepted'),
    (error: AppError) => error,
  );

/** As `apply --yes` gets an artifact. */
async function obtain(name: ArtifactName, words: readonly string[] = []) {
  const purpose = { kind: 'run', consents: { allowed: words.map(parseConsent) } } as const;
  const given = { ...context, purpose, fleet: new Map(), source: { source: 'upstream' } } as const;
  const { last } = await lockedSources(await readClusterFile(file), given);
  const obtained = await last.obtain(new Map([[hostArchitecture(), [name]]]));
  return obtained.get(hostArchitecture())?.get(name);
}

/** Puts another valid image under the tag. */
function changeImage(): void {
  for (const [path, bytes] of published.files)
    if (path.includes('/kube-scheduler/')) mirrors.put(path.replace('kube-scheduler', 'kube-apiserver'), bytes);
}

describe.each(['servers', 'path'] as const)("Debian's docker-registry in the layout %s", (layout) => {
  beforeEach(async () => {
    mirrors = await startRealMirrors(layout, '127.0.0.1', join(folder, 'mirrors'));
    fill();
  });
  afterEach(() => mirrors.close());

  it('gives everything after one acceptance, and the workstation asks no other host', async () => {
    const refused = await tracedKubewright(['artifacts', 'lock', '-f', file], folder);
    expect(refused.ended.exitCode, refused.ended.stderr).toBe(6);
    expect(refused.ended.stderr).toContain(
      `${sha256(published.files.get(API_SERVER)!)}  ${KNOWN.images['kube-apiserver']}`,
    );
    const allow = flagsIn(refused.ended.stderr).join(',');
    const { ended, peers } = await tracedKubewright(['artifacts', 'lock', '-f', file, '--allow', allow], folder);
    expect(ended.exitCode, ended.stderr).toBe(0);
    expect([refused.peers, peers]).toEqual([mirrors.peers, mirrors.peers]);
    const written = readFileSync(join(folder, 'cluster.lock'), 'utf8');
    expect(refused.ended.stderr + ended.stderr + written).not.toContain(MIRROR_PASSWORD);
    emptyCache();
    expect((await lock()).lock).toEqual(JSON.parse(written));
    expect(others).toEqual([]);
  }, 300_000);

  it('cannot change a file', async () => {
    mirrors.put(KUBELET, Buffer.from('changed'));
    await expect(obtain('kubelet')).rejects.toThrow(`has sha256 ${sha256('changed')} instead of`);
  });

  it('cannot change an image that the user has accepted, or that the lock has', async () => {
    const flags = flagsIn((await failureOf(lock())).hint);
    changeImage();
    expect((await failureOf(obtain('images-control-plane', flags))).details).toEqual([
      expect.stringContaining(KNOWN.images['kube-apiserver']),
    ]);
    fill();
    await lock(flags);
    emptyCache();
    changeImage();
    await expect(obtain('images-control-plane')).rejects.toThrow(/from the mirror has sha256 \w+, but the lock has/);
    fill();
    expect((await lock()).differences).toEqual([]);
  }, 300_000);

  it('cannot change a layer, or an image whose digest comes with kubewright', async () => {
    listDigests((name) => name !== KNOWN.images['flannel-cni-plugin']);
    expect((await failureOf(obtain('images-node'))).details).toEqual([
      expect.stringContaining(`instead of ${imageDigests[KNOWN.images['flannel-cni-plugin']]}`),
    ]);
    const layer = Buffer.from(`a layer of ${KNOWN.images['kube-apiserver']}`);
    mirrors.put(`/registry.k8s.io/v2/kube-apiserver/blobs/${digestOf(layer)}`, Buffer.alloc(layer.length));
    await expect(obtain('images-control-plane')).rejects.toThrow(`instead of ${sha256(layer)}`);
  });

  it('may have another list under the tag, as Harbor does, if it has the known digest too', async () => {
    listDigests(() => true);
    changeImage();
    expect((await obtain('images-control-plane'))?.images).toHaveLength(5);
  });

  it('is checked before the first download, and one error names all that it lacks', async () => {
    const addons = { gateway: {} };
    fill({ ...mirrors.spec, addons });
    mirrors.remove(KUBELET);
    for (const root of ['all/docker/registry/v2/repositories/mirror/ghcr.io', 'ghcr.io/docker'])
      rmSync(join(folder, 'mirrors', root), { recursive: true, force: true });
    const text = (await failureOf(lock())).details.join('\n');
    for (const part of [KUBELET, 'flannel has no', 'flannel-cni-plugin has no', 'traefik.github.io', 'gateway-api'])
      expect(text).toContain(part);
    expect(text).toContain(KNOWN.images.pause);
    expect(readdirSync(folder)).not.toContain('cache');
    expect(others).toEqual([]);
  });

  it('gives the charts, files and images of presets, each after its acceptance', async () => {
    fill({ ...mirrors.spec, addons: { gateway: {}, storage: {} } });
    const contents = publishPresets();
    const { cluster } = await readClusterFile(file);
    await using localTools = new LocalTools(() => Promise.reject(new Error('Helm must not run')), context.signal);
    const fetched = [];
    for (const entry of cluster.addonSpecs?.filter(({ from }) => from.at === 'remote' || from.at === 'url') ?? []) {
      const fetch = (words: readonly string[], pinned?: string) => {
        const upstream = clusterUpstream(cluster, undefined, words.map(parseConsent));
        return fetchRemote(entry, { ...context, localTools, upstream, pinned, isUpdate: true });
      };
      const bytes = await fetch(flagsIn((await failureOf(fetch([]))).hint));
      expect(await fetch([], sha256(bytes))).toEqual(bytes);
      await expect(fetch([], sha256('other'))).rejects.toMatchObject({ code: 'lock-unfit' });
      fetched.push(String(bytes));
    }
    expect(fetched.sort()).toEqual(contents);
    writeFileSync(join(folder, 'digests'), `${sha256('other')}  ${GATEWAY_API_URL.replace('https://', '')}\n`);
    const listed = fetchingFrom(clusterUpstream(cluster, undefined, []), context.signal);
    await expect(mirroredFile(GATEWAY_API_URL, listed)).rejects.toThrow(`instead of ${sha256('other')}`);
    const wish = { name: KNOWN.images.pause, architecture: hostArchitecture(), pinned: undefined };
    const find = (words: readonly string[]) =>
      findImage(wish, fetchingFrom(clusterUpstream(cluster, undefined, words.map(parseConsent)), context.signal));
    expect((await find(flagsIn((await failureOf(find([]))).hint))).image.blobs).toHaveLength(3);
    expect(others).toEqual([]);
  });
});

/** Traefik's index names an archive on another host. The chart of local-path is in a registry. */
function publishPresets(): readonly string[] {
  const { traefik, 'local-path': storage } = presetCharts;
  const entry = (version: string): object => ({ version, urls: [`https://github.com/charts/${version}.tgz`] });
  const index = { entries: { traefik: [entry('1.0.0'), entry(traefik.version)] } };
  mirrors.put('/traefik.github.io/charts/index.yaml', Buffer.from(JSON.stringify(index)));
  mirrors.put(`/github.com/charts/${traefik.version}.tgz`, Buffer.from('traefik'));
  mirrors.put(GATEWAY_API_URL.replace('https:/', ''), Buffer.from('gateway'));
  const at = storage.chart.replace('oci://ghcr.io', '/ghcr.io/v2');
  const part = (text: string, type: string): object => {
    const digest = digestOf(Buffer.from(text));
    mirrors.put(`${at}/blobs/${digest}`, Buffer.from(text));
    return { mediaType: `application/vnd.cncf.helm.${type}`, digest, size: text.length };
  };
  const [config, layer] = [part('{}', 'config.v1+json'), part('storage', 'chart.content.v1.tar+gzip')];
  const manifest = { schemaVersion: 2, config, layers: [layer] };
  mirrors.put(`${at}/manifests/${storage.version}`, Buffer.from(JSON.stringify(manifest)));
  return ['gateway', 'storage', 'traefik'];
}

describe('a private mirror', () => {
  beforeEach(async () => {
    mirrors = await startRealMirrors('path', '127.0.0.1', join(folder, 'mirrors'));
    listDigests(() => true);
  });
  afterEach(() => mirrors.close());
  const withEntries = (change: (entry: Readonly<Record<string, unknown>>) => object): object => ({
    ...mirrors.spec,
    registries: Object.fromEntries(
      Object.entries(mirrors.spec.registries).map(([host, entry]) => [host, change(entry)]),
    ),
  });

  it.each(['kubelet', 'images-policy'] as const)('gives %s only with its CA and its login', async (name) => {
    fill(withEntries(({ credentials }) => ({ credentials })));
    expect((await failureOf(obtain(name))).details.join()).toContain('self-signed certificate');
    fill(withEntries(({ ca }) => ({ ca })));
    expect((await failureOf(obtain(name))).hint).toContain('check the credentials');
  });

  it('is used without the keys of spec.distribution too, after a mirror that only nodes reach', async () => {
    const own = `${mirrors.spec.distribution['imageMirror']?.replace('/mirror', '/v2/mirror')}/docker.io`;
    const listed = { mirrors: ['https://nodes-only.example', own], unverifiedMirrors: [own] };
    const { registries } = withEntries(({ credentials }) => ({ credentials })) as RealMirrors['spec'];
    fill({ registries: { ...registries, 'docker.io': listed } });
    expect(await obtain('images-policy')).toBeDefined();
    expect(others).toEqual(['nodes-only.example:443']);
  });

  it("may serve images without their registry's name, as Artifactory and Nexus do", async () => {
    fill();
    for (const [path, bytes] of published.files) mirrors.put(path.replace('/docker.io/', '/virtual/'), bytes);
    rmSync(join(folder, 'mirrors/all/docker/registry/v2/repositories/mirror/docker.io'), { recursive: true });
    expect((await failureOf(obtain('images-policy'))).hint).toContain('spec.registries.NAME.mirrors');
    const virtual = mirrors.spec.distribution['imageMirror']?.replace('/mirror', '/v2/mirror/virtual');
    writeSpec({ ...mirrors.spec, registries: { ...mirrors.spec.registries, 'docker.io': { mirrors: [virtual] } } });
    expect(await obtain('images-policy')).toBeDefined();
  });

  it('is followed by the registry itself without these keys', async () => {
    fill({ registries: { 'docker.io': { mirrors: ['https://nodes-only.example'] } } });
    await failureOf(obtain('images-policy'));
    expect(others).toEqual(['nodes-only.example:443', 'registry-1.docker.io:443']);
  });

  it('gives way to the mirror in the environment', async () => {
    fill();
    vi.stubEnv('KUBEWRIGHT_UPSTREAM_MIRROR', published.url);
    await mirrors.close();
    expect([await obtain('kubelet'), await obtain('images-policy')]).not.toContain(undefined);
    expect(others).toEqual([]);
  });
});
