import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { chooseSource } from '../../src/app/releases/artifact-source.ts';
import { lockDifferences } from '../../src/app/artifacts/lock-differences.ts';
import { anyClusterArtifacts, clusterArtifacts } from '../../src/artifacts/artifact.ts';
import { mirrorSites } from '../../src/artifacts/upstream/sites.ts';
import { release } from '../../src/catalogue/catalogue.ts';
import { artifactLockSchema } from '../../src/contract/artifact-lock.ts';

const recorded = artifactLockSchema.parse(
  JSON.parse(readFileSync(join(import.meta.dirname, 'recorded/upstream/cluster.lock'), 'utf8')),
);
const signal = new AbortController().signal;

// The recipe is also the end of the name of a cache entry.
it.each([
  ['all artifacts', anyClusterArtifacts.filter((name) => name !== 'images-etcd-patch')],
  ['only those of a cluster without network policies', clusterArtifacts],
])('a lock of source upstream with %s keeps its versions and its recipes', async (_what, names) => {
  const lock = {
    ...recorded,
    artifacts: recorded.artifacts.filter((artifact) => names.some((name) => name === artifact.name)),
  };
  const source = await chooseSource(release('1.36.3'), undefined, { signal, lock });
  const now = names.map((name) => ({ name, version: source.versionOf(name), recipe: source.recipeOf(name, 'amd64') }));
  expect(now).toEqual(lock.artifacts.map(({ sha256: _sha256, ...rest }) => rest));
});

it.each([
  ['a new cluster with a mirror', '1.36.3', undefined],
  ['an upgrade, which that lock does not stop,', '1.37.2', recorded],
] as const)('%s gets the static containerd, which needs no glibc', async (_what, kubernetes, lock) => {
  const upstream = { sites: mirrorSites('https://mirror.test') };
  const source = await chooseSource(release(kubernetes), { source: 'upstream' }, { signal, lock, upstream });
  const [version, digest] = lock === undefined ? ['2.3.6', /^b188111644bf/] : ['2.3.4', /^ad21f456a69b/];
  expect(source.publishedAt?.(undefined)('arm64').get('containerd')).toMatchObject({
    url: expect.stringContaining(`/containerd-static-${version}-linux-arm64.tar.gz`) as string,
    archiveSha256: expect.stringMatching(digest) as string,
  });
  const artifacts = clusterArtifacts.map((name) => ({
    name,
    version: source.versionOf(name),
    recipe: source.recipeOf(name, 'amd64'),
    sha256: undefined,
  }));
  expect(lock && lockDifferences(lock, { kubernetes, source: 'upstream', architecture: 'amd64', artifacts })).toEqual(
    lock && [],
  );
});
