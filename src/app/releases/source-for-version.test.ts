import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { hostArchitecture } from '../../artifacts/architecture.ts';
import { clusterArtifacts, type Artifact } from '../../artifacts/artifact.ts';
import { writeBundle } from '../../artifacts/write-bundle.ts';
import { sha256 } from '../../util/sha256.ts';
import { sourceForVersion, sourceToCheck } from './source-for-version.ts';

const signal = new AbortController().signal;
/** A release that this version of kubewright does not know. */
const NEW = '1.36.77';
let root = '';
let said: string[] = [];
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'for-version-'));
  said = [];
});
afterEach(() => rm(root, { recursive: true }));

const context = () => ({ signal, root, onProgress: (line: string) => void said.push(line) });

/** A bundle whose archive has these images. */
async function bundleWith(images: readonly string[]): Promise<string> {
  const path = join(root, 'bytes');
  await writeFile(path, 'bytes');
  const records = images.map((name) => ({ name, digest: `sha256:${sha256(name)}` }));
  const artifacts = clusterArtifacts.map((name): Artifact => ({
    ...{ name, version: '1', path, sha256: sha256('bytes'), sizeBytes: 5 },
    ...(name === 'images-control-plane' && { images: records }),
  }));
  const directory = join(root, 'bundle');
  await writeBundle(
    { kubernetes: NEW, architecture: hostArchitecture(), source: 'go', artifacts, directory, isLinked: true },
    { signal, onProgress: () => undefined },
  );
  return directory;
}

describe('a bundle of a release that the catalogue does not have', () => {
  it('names what belongs to the release, so that nothing is asked', async () => {
    const directory = await bundleWith([
      'registry.k8s.io/etcd:3.6.20-0',
      'registry.k8s.io/coredns/coredns:v1.15.0',
      'registry.k8s.io/pause:3.11',
    ]);
    const { release } = await sourceForVersion(NEW, { source: 'bundle', directory }, context());
    expect(release).toMatchObject({ kubernetes: NEW, tags: { etcd: '3.6.20-0', coredns: 'v1.15.0', pause: '3.11' } });
    expect(said).toEqual([]);
    await expect(sourceForVersion('1.36.78', { source: 'bundle', directory }, context())).rejects.toMatchObject({
      code: 'bundle-unfit',
      message: expect.stringContaining('is for Kubernetes 1.36.77, but the cluster file has 1.36.78') as string,
    });
  });

  it('is rejected if it does not name it', async () => {
    const directory = await bundleWith(['registry.k8s.io/etcd:latest']);
    await expect(sourceForVersion(NEW, { source: 'bundle', directory }, context())).rejects.toMatchObject({
      code: 'bundle-unfit',
    });
  });
});

it('needs no kubeadm to find out where nodes get their files', async () => {
  expect(await sourceToCheck(NEW, { source: 'go' }, context())).toMatchObject({
    maker: 'go',
    release: { kubernetes: NEW },
  });
  expect(said).toEqual([]);
});
