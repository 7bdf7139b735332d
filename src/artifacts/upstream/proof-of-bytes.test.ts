import { execFileSync } from 'node:child_process';
import { mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { patchRelease, presumedRelease } from '../../catalogue/catalogue.ts';
import { imageDigests } from '../../catalogue/image-digests.ts';
import { publishedDigest } from '../../catalogue/published-digests.ts';
import { sha256 } from '../../util/sha256.ts';
import { hostArchitecture } from '../architecture.ts';
import type { ArtifactName } from '../artifact.ts';
import { ensureGraph } from '../ensure-artifacts.ts';
import { makerGraph, releaseFrom, type UpstreamOptions } from '../maker.ts';
import type { ArtifactEvent } from '../artifact-event.ts';
import { digestsOf, publish } from '../testing/published-release.ts';
import { signImage } from '../testing/sign-image.ts';
import { testSigner, type TestSigner } from '../testing/test-signer.ts';
import { startUpstream, type UpstreamServer } from '../testing/upstream-server.ts';
import { forMirror } from './for-mirror.ts';
import { mirrorSites } from './sites.ts';
import { trustHere } from './trust.ts';

const ARCHITECTURE = hostArchitecture();
const RELEASER = {
  identity: 'krel-staging@k8s-releng-prod.iam.gserviceaccount.com',
  issuer: 'https://accounts.google.com',
};
const PROMOTER = { ...RELEASER, identity: 'krel-trust@k8s-releng-prod.iam.gserviceaccount.com' };
/** Its programs have no digest in the catalogue. */
const NEWER = '1.37.99';
const NEWER_RELEASE = patchRelease(NEWER, { ...presumedRelease(NEWER)!.tags, etcd: '3.7.99-0' })!;

const withKnownDigests = (version: string) => forMirror(presumedRelease(version)!, mirrorSites(''));

let signer: TestSigner;
let publisher: UpstreamServer;
let mirror: UpstreamServer;
let root = '';
beforeAll(async () => {
  signer = await testSigner();
});
beforeEach(async () => {
  [publisher, mirror] = [await startUpstream(), await startUpstream()];
  root = await mkdtemp(join(tmpdir(), 'proof-'));
});
afterEach(async () => {
  await Promise.all([publisher.close(), mirror.close()]);
  await rm(root, { recursive: true });
});

interface Way extends Pick<UpstreamOptions, 'accepted' | 'locked'> {
  readonly isClosed?: boolean;
  readonly isMirrored?: boolean;
  readonly digests?: ReadonlyMap<string, string>;
}

const events: ArtifactEvent[] = [];
function obtain(version: string, name: ArtifactName, way: Way = {}) {
  const { isMirrored = true, isClosed = false, digests = new Map(), ...more } = way;
  events.length = 0;
  const sites = isMirrored ? { ...mirror.sites, mirrorOf: publisher.sites, isClosed } : mirror.sites;
  const trust = { digests, shippedRoot: async () => signer.root, currentRoot: async () => signer.root };
  const release = version === NEWER ? NEWER_RELEASE : withKnownDigests(version);
  const graph = makerGraph('upstream', releaseFrom('upstream', release), {
    clock: { now: () => 0, delay: async () => undefined },
    root,
    sites,
    trust,
    ...more,
  });
  return ensureGraph(graph, [name], {
    signal: new AbortController().signal,
    onProgress: (event) => events.push(event),
  });
}

const failure = (message: string) => ({ code: 'artifact-failed', message: expect.stringContaining(message) as string });
const LIMITED = {
  details: expect.arrayContaining([expect.stringContaining('.sig answered with status 429')]) as string[],
  hint: expect.stringMatching(/^run the command again later(?!.*--allow)/) as string,
};
const pathEnding = ({ files }: UpstreamServer, end: string): string =>
  [...files.keys()].find((path) => path.endsWith(end)) ?? '';

describe('a program whose digest the catalogue knows', () => {
  it.each<readonly [ArtifactName, string, Parameters<typeof publishedDigest>]>([
    ['kubeadm', '/kubeadm', ['kubeadm', '1.36.3', ARCHITECTURE]],
    ['kubelet', '/kubelet', ['kubelet', '1.36.3', ARCHITECTURE]],
    ['kubectl', '/kubectl', ['kubectl', '1.36.3', ARCHITECTURE]],
    ['ctr', `/containerd-static-2.3.6-linux-${ARCHITECTURE}.tar.gz`, ['containerd-static', '2.3.6', ARCHITECTURE]],
    ['runc', `/runc.${ARCHITECTURE}`, ['runc', '1.4.3', ARCHITECTURE]],
    ['crictl', `/crictl-v1.36.0-linux-${ARCHITECTURE}.tar.gz`, ['crictl', '1.36.0', ARCHITECTURE]],
    ['cni-bridge', `/cni-plugins-linux-${ARCHITECTURE}-v1.9.1.tgz`, ['cni-plugins', '1.9.1', ARCHITECTURE]],
    ['etcdctl', `/etcd-v3.6.8-linux-${ARCHITECTURE}.tar.gz`, ['etcd', '3.6.8', ARCHITECTURE]],
  ])(
    '%s is not taken from a server whose bytes and digests agree on something else',
    async (name, path, [...known]) => {
      publish(releaseFrom('upstream', withKnownDigests('1.36.3')), mirror);
      const bytes = mirror.files.get(pathEnding(mirror, path)) ?? '';
      for (const isMirrored of [true, false])
        await expect(obtain('1.36.3', name, { isMirrored })).rejects.toMatchObject(
          failure(`${path} has sha256 ${sha256(bytes)} instead of ${publishedDigest(...known)}`),
        );
    },
  );
});

describe('a program that is newer than the catalogue', () => {
  const path = `/dl.k8s.io/release/v${NEWER}/bin/linux/${ARCHITECTURE}/kubeadm`;
  const program = Buffer.from(`kubeadm v${NEWER}`);
  const put = async (content: Uint8Array, by = RELEASER, at = mirror): Promise<void> => {
    const { signature, certificate } = await signer.sign(content, by);
    mirror.files.set(path, content);
    at.files.set(`${path}.sig`, Buffer.from(signature));
    at.files.set(`${path}.cert`, Buffer.from(certificate));
  };

  it('is taken with the signature of the project, also if only the publisher has that', async () => {
    await put(program, RELEASER, publisher);
    expect(await readFile((await obtain(NEWER, 'kubeadm')).get('kubeadm')?.path ?? '')).toEqual(program);
  });

  it.each<readonly [what: string, prepare: () => Promise<void>, said: string]>([
    ['has the signature of somebody else', () => put(program, PROMOTER), `is not signed by ${RELEASER.identity}`],
    [
      'was changed after it was signed',
      async () => (await put(program), void mirror.files.set(path, Buffer.from(`evil v${NEWER}`))),
      'is not signed by',
    ],
    [
      'is an old one with its own good signature',
      () => put(Buffer.from('kubeadm v1.20.0')),
      `is signed, but has another version than ${NEWER}`,
    ],
    [
      'is signed, and a test version of it',
      () => put(Buffer.from(`kubeadm v${NEWER}-rc.0\0`)),
      `is signed, but has another version than ${NEWER}`,
    ],
    [
      'is signed, and its version only begins so',
      () => put(Buffer.from(`kubeadm v${NEWER}0\0`)),
      `is signed, but has another version than ${NEWER}`,
    ],
    [
      'has no signature',
      async () => void mirror.files.set(path, program),
      'kubewright cannot verify dl.k8s.io/release/',
    ],
    [
      'has no signature, and only the mirror lists its digest',
      async () => void mirror.files.set(path, program).set(`${path}.sha256`, Buffer.from(sha256(program))),
      'kubewright cannot verify dl.k8s.io/release/',
    ],
  ])('is rejected if it %s', async (_what, prepare, said) => {
    await prepare();
    await expect(obtain(NEWER, 'kubeadm')).rejects.toMatchObject(failure(said));
  });

  it.each([true, false])(
    'is taken with the digest of its publisher if that has no signature, and is named (mirror: %s)',
    async (isMirrored) => {
      mirror.files.set(path, program);
      (isMirrored ? publisher : mirror).files.set(`${path}.sha256`, Buffer.from(sha256(program)));
      expect((await obtain(NEWER, 'kubeadm', { isMirrored })).get('kubeadm')?.sha256).toBe(sha256(program));
      expect(events.filter(({ phase }) => phase === 'unproven').map(({ detail }) => detail?.split(' ')[0])).toEqual([
        path.slice(1),
      ]);
    },
  );

  it('does not count as unsigned if the request for its signature fails', async () => {
    await put(program);
    mirror.lastingFaults.set(`${path}.sig`, 429);
    await expect(obtain(NEWER, 'kubeadm')).rejects.toMatchObject(LIMITED);
  });

  it('needs no signature if the user names its digest', async () => {
    mirror.files.set(path, program);
    expect((await obtain(NEWER, 'kubeadm', { digests: digestsOf(mirror) })).get('kubeadm')?.sha256).toBe(
      sha256(program),
    );
  });
});

describe('a program that nobody signs', () => {
  const archive = `/etcd-v3.7.99-linux-${ARCHITECTURE}.tar.gz`;
  beforeEach(() => publish(releaseFrom('upstream', NEWER_RELEASE), mirror));

  it('is taken from its publisher, with the digest that is published there', async () => {
    expect((await obtain(NEWER, 'etcdctl', { isMirrored: false })).size).toBe(1);
    mirror.files.set(pathEnding(mirror, 'v3.7.99/SHA256SUMS'), Buffer.from(`${sha256('x')}  other.tar.gz\n`));
    await rm(join(root, 'entries'), { recursive: true });
    await expect(obtain(NEWER, 'etcdctl', { isMirrored: false })).rejects.toMatchObject(
      failure('cannot verify the file'),
    );
  });

  it('is taken from a mirror only with the digest that its publisher has', async () => {
    await expect(obtain(NEWER, 'etcdctl')).rejects.toMatchObject({
      ...failure('kubewright cannot verify github.com/etcd-io/etcd/'),
      hint: expect.stringMatching(/--allow digest=etcd-\S+\.\w{64}.*KUBEWRIGHT_UPSTREAM_DIGESTS/) as string,
    });
    const sums = pathEnding(mirror, 'v3.7.99/SHA256SUMS');
    publisher.files.set(sums, Buffer.from(`${sha256('the real one')}  ${archive.slice(1)}\n`));
    await expect(obtain(NEWER, 'etcdctl')).rejects.toMatchObject(failure(`instead of ${sha256('the real one')}`));
    publisher.files.set(sums, mirror.files.get(sums) ?? Buffer.of());
    expect((await obtain(NEWER, 'etcdctl')).size).toBe(1);
  });

  it('is taken from a closed mirror only if the user accepts it, or if the lock has its program', async () => {
    const [path, isClosed] = [pathEnding(mirror, archive), true];
    publish(releaseFrom('upstream', NEWER_RELEASE), publisher);
    mirror.files.delete(pathEnding(mirror, 'v3.7.99/SHA256SUMS'));
    const digest = sha256(mirror.files.get(path)!);
    const name = archive.slice(1).replaceAll('.', '-');
    const others = [`${name}.${sha256('other')}`, `other.${digest}`];
    await expect(obtain(NEWER, 'etcdctl', { isClosed, accepted: others })).rejects.toMatchObject({
      details: [`${digest}  ${path.slice(1)}`],
    });
    await expect(obtain(NEWER, 'etcdctl', { isClosed, locked: () => sha256('other') })).rejects.toMatchObject(
      failure('but the lock has'),
    );
    const made = (await obtain(NEWER, 'etcdctl', { isClosed, accepted: [`${name}.${digest}`] })).get('etcdctl')?.sha256;
    await rm(join(root, 'entries'), { recursive: true });
    expect((await obtain(NEWER, 'etcdctl', { isClosed, locked: () => made })).size).toBe(1);
    expect(publisher.served).toEqual([]);
  });

  it('is not taken through a link in its archive', async () => {
    const folder = archive.slice(1).replace('.tar.gz', '');
    await Promise.all([writeFile(join(root, 'etcdctl'), 'mine'), symlink(root, join(root, folder))]);
    mirror.files.set(pathEnding(mirror, archive), execFileSync('tar', ['-czf', '-', folder], { cwd: root }));
    mirror.files.delete(pathEnding(mirror, 'v3.7.99/SHA256SUMS'));
    await expect(obtain(NEWER, 'etcdctl', { locked: () => sha256('mine') })).rejects.toMatchObject(failure('holds no'));
    expect(await readFile(join(root, 'etcdctl'), 'utf8')).toBe('mine');
  });
});

describe('images', () => {
  const known = releaseFrom('upstream', withKnownDigests('1.36.3'));
  beforeEach(() => publish(known, mirror));
  const sign = (by = PROMOTER): Promise<void> =>
    signImage(Object.values(known.images), mirror, (payload) => signer.sign(payload, by));

  it('pass from a mirror if their publisher has the same digests', async () => {
    publish(known, publisher);
    expect((await obtain('1.36.3', 'images-control-plane')).size).toBe(1);
    const tag = pathEnding(publisher, '/kube-apiserver/manifests/v1.36.3');
    publisher.files.set(tag, Buffer.from('{}'));
    await rm(join(root, 'entries'), { recursive: true });
    await expect(obtain('1.36.3', 'images-control-plane')).rejects.toMatchObject(
      failure(`instead of sha256:${sha256('{}')}`),
    );
  });

  it('pass from a mirror out of reach of the publisher if the project signed them', async () => {
    await expect(obtain('1.36.3', 'images-control-plane')).rejects.toMatchObject(
      failure('kubewright cannot verify registry.k8s.io/'),
    );
    await sign(RELEASER);
    await expect(obtain('1.36.3', 'images-control-plane')).rejects.toMatchObject(
      failure('kubewright cannot verify registry.k8s.io/'),
    );
    await sign();
    expect((await obtain('1.36.3', 'images-control-plane')).size).toBe(1);
  });

  it('that nobody signs pass from such a mirror only with the digest of the catalogue or the user', async () => {
    await sign();
    await expect(obtain('1.36.3', 'images-node')).rejects.toMatchObject(
      failure(`instead of ${imageDigests[known.images.flannel]}`),
    );
    expect((await obtain('1.36.3', 'images-node', { digests: digestsOf(mirror) })).size).toBe(1);
  });

  it('with a signature need neither acceptance nor the publisher at a closed mirror', async () => {
    publish(known, publisher);
    await sign();
    expect((await obtain('1.36.3', 'images-control-plane', { isClosed: true })).size).toBe(1);
    expect(publisher.served).toEqual([]);
  });

  it("pass from Harbor's proxy cache before it has cached them", async () => {
    await mirror.close();
    publish(known, (mirror = await startUpstream({ isColdHarbor: true })));
    await sign();
    expect((await obtain('1.36.3', 'images-control-plane', { isClosed: true })).size).toBe(1);
  });

  it('of a single platform pass only for that architecture', async () => {
    const tag = pathEnding(mirror, `/kube-router/manifests/v${known.versions['kube-router']}`);
    const { manifests } = JSON.parse(String(mirror.files.get(tag))) as {
      manifests: { digest: string; platform: Record<string, string> }[];
    };
    const obtainSingle = (isOwn: boolean) => {
      const { digest } = manifests.findLast(({ platform }) => (platform['architecture'] === ARCHITECTURE) === isOwn)!;
      const digests = new Map([[known.images['kube-router'], digest.replace('sha256:', '')]]);
      return obtain('1.36.3', 'images-policy', { digests });
    };
    await expect(obtainSingle(false)).rejects.toMatchObject(failure(`which is not ${ARCHITECTURE}`));
    expect((await obtainSingle(true)).size).toBe(1);
  });

  describe('whose signature is behind a rate limit', () => {
    const digest = (): string => digestsOf(mirror).get(known.images.etcd)!;
    const obtainImages = (way: Way) => obtain('1.36.3', 'images-control-plane', way);
    beforeEach(async () => {
      await sign();
      mirror.lastingFaults.set(pathEnding(mirror, `${digest()}.sig`), 429);
    });

    it.each([true, false])('do not count as unsigned (closed mirror: %s)', (isClosed) =>
      expect(obtainImages({ isClosed })).rejects.toMatchObject(LIMITED),
    );

    it('pass if the user has accepted them, or if the lock has them', async () => {
      const [made] = (await obtainImages({ isClosed: true, accepted: [`etcd.${digest()}`] })).values();
      await rm(join(root, 'entries'), { recursive: true });
      expect((await obtainImages({ isClosed: true, locked: () => made?.sha256 })).size).toBe(1);
    });

    it('pass from their publisher, and the cause is named', async () => {
      await obtainImages({ isMirrored: false });
      expect(events.find(({ phase }) => phase === 'unproven')?.detail).toContain('status 429');
    });
  });

  it('that nobody signs are all in the catalogue', () => {
    const unsigned = Object.values(known.images).filter((name) => !name.startsWith('registry.k8s.io/'));
    expect(Object.keys(imageDigests)).toEqual(expect.arrayContaining(unsigned));
  });

  it('without a signature pass from their publisher, and are named', async () => {
    const named = (): readonly string[] =>
      events.flatMap(({ phase, detail = '' }) => (phase === 'unproven' ? [detail.split(' ')[0] ?? ''] : []));
    await obtain('1.36.3', 'images-control-plane', { isMirrored: false });
    expect(named()).toContain('registry.k8s.io/kube-apiserver:v1.36.3');
    await sign();
    await obtain('1.36.3', 'images-node', { isMirrored: false });
    expect(named()).toEqual([known.images.flannel, known.images['flannel-cni-plugin']]);
  });
});

describe('the list of digests that the user names', () => {
  const list = async (text: string) => {
    await writeFile(join(root, 'sums'), text);
    return trustHere(mirror.sites, root, { KUBEWRIGHT_UPSTREAM_DIGESTS: join(root, 'sums') }).digests;
  };

  it('is as sha256sum prints it', async () => {
    const text =
      `${sha256('a')}  dl.k8s.io/a\n${sha256('b')} *./github.com/b\n\n` +
      `${sha256('c')}  registry.k8s.io/pause:3.10.2\n`;
    expect([...(await list(text))]).toEqual([
      ['dl.k8s.io/a', sha256('a')],
      ['github.com/b', sha256('b')],
      ['registry.k8s.io/pause:3.10.2', sha256('c')],
    ]);
  });

  it('is refused whole for a line that is none, and if it cannot be read', async () => {
    await expect(list(`${sha256('a')}  a\nsha512 b\n`)).rejects.toMatchObject({
      code: 'usage',
      message: expect.stringContaining('sums:2 is not') as string,
    });
    expect(() => trustHere(mirror.sites, root, { KUBEWRIGHT_UPSTREAM_DIGESTS: join(root, 'none') })).toThrow(
      expect.objectContaining({ code: 'usage' }),
    );
  });
});
