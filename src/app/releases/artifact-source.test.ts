import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { anyClusterArtifacts, clusterArtifacts, type Artifact, type ArtifactName } from '../../artifacts/artifact.ts';
import { writeBundle } from '../../artifacts/write-bundle.ts';
import { release } from '../../catalogue/catalogue.ts';
import { sha256 } from '../../util/sha256.ts';
import { chooseSource } from './artifact-source.ts';

const signal = new AbortController().signal;
let root = '';
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'source-'));
});
afterEach(() => rm(root, { recursive: true }));

async function bundleOf(names: readonly ArtifactName[]): Promise<string> {
  const path = join(root, 'bytes');
  await writeFile(path, 'bytes');
  const artifacts = names.map((name): Artifact => ({
    name,
    version: '1',
    path,
    sha256: sha256('bytes'),
    sizeBytes: 5,
  }));
  const directory = join(root, 'bundle');
  await writeBundle(
    { kubernetes: '1.36.3', architecture: 'arm64', source: 'go', artifacts, directory, isLinked: true },
    { signal, onProgress: () => undefined },
  );
  return directory;
}

it.each([
  { what: 'all that a cluster may use', names: anyClusterArtifacts },
  { what: 'what it has, of a version without network policies', names: clusterArtifacts },
])('a bundle gives $what', async ({ names }) => {
  const source = await chooseSource(
    release('1.36.3'),
    { source: 'bundle', directory: await bundleOf(names) },
    { signal },
  );
  expect(source.names).toEqual(names);
  const obtain = async (wanted: readonly ArtifactName[]) =>
    (await source.obtain(new Map([['arm64', wanted]]))).get('arm64')!;
  expect([...(await obtain(source.names)).keys()].sort()).toEqual([...names].sort());
  expect([...(await obtain(['runc'])).keys()]).toEqual(['runc']);
});
