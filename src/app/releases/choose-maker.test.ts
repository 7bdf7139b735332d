import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { artifactFileName, clusterArtifacts, etcdPatchArtifacts } from '../../artifacts/artifact.ts';
import { makerGraph, releasesFrom, type MakerName } from '../../artifacts/maker.ts';
import { release } from '../../catalogue/catalogue.ts';
import { firstComponents } from '../../catalogue/components.ts';
import { defaultGo } from '../../catalogue/go-toolchains.ts';
import { chooseImages, chooseMaker, hasOnlyKubeadmsEtcd } from './choose-maker.ts';

const known = release('1.36.3');
let root = '';
let asked = 0;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'choose-'));
  asked = 0;
});
afterEach(() => rm(root, { recursive: true }));

async function fill(
  maker: MakerName,
  names = clusterArtifacts,
  age: 'current' | 'last' | 'withFirstGo' | 'previous' | 'first' = 'current',
): Promise<void> {
  const { dirOf } = makerGraph(maker, releasesFrom(maker, known)[age]!, { root });
  for (const name of names) {
    const file = artifactFileName(name);
    await mkdir(dirOf(name), { recursive: true });
    await writeFile(join(dirOf(name), file), 'x');
    await writeFile(
      join(dirOf(name), 'manifest.json'),
      JSON.stringify({ name, version: '1', file, sha256: 'x', sizeBytes: 1 }),
    );
  }
}

const choose = (answers: boolean) =>
  chooseMaker(known, {
    signal: new AbortController().signal,
    root,
    askUpstream: async () => {
      asked += 1;
      return answers ? undefined : 'the proxy answered with status 407';
    },
  });

it.each<{
  readonly what: string;
  readonly filled: readonly MakerName[];
  readonly answers: boolean;
  readonly maker: MakerName;
  readonly questions: number;
}>([
  {
    what: 'what the cache has all, without asking the network',
    filled: ['go'],
    answers: true,
    maker: 'go',
    questions: 0,
  },
  {
    what: 'upstream, where the cache has all of that',
    filled: ['upstream'],
    answers: false,
    maker: 'upstream',
    questions: 0,
  },
  { what: 'what was built, where it has both', filled: ['upstream', 'go'], answers: true, maker: 'go', questions: 0 },
  { what: 'upstream, where it answers', filled: [], answers: true, maker: 'upstream', questions: 1 },
  { what: 'Go modules, where it does not', filled: [], answers: false, maker: 'go', questions: 1 },
])('takes $what', async ({ filled, answers, maker, questions }) => {
  for (const each of filled) await fill(each);
  expect(await choose(answers)).toMatchObject({ maker });
  expect(asked).toBe(questions);
});

it('says why it does not download', async () => {
  expect(await choose(false)).toEqual({
    maker: 'go',
    why: 'the servers of source upstream are unreachable (the proxy answered with status 407)',
  });
});

it('does not take half a cache for a whole one', async () => {
  await fill('go', clusterArtifacts.slice(1));
  expect(await choose(true)).toEqual({ maker: 'upstream', why: 'its servers are reachable' });
});

it.each(['go', 'upstream'] as const)(
  'uses a cache that kubewright 0.1.0 filled from source %s, until the user asks for newer files',
  async (maker) => {
    const { first, previous, current } = releasesFrom(maker, known);
    await fill(maker, clusterArtifacts, 'first');
    expect([await choose(false), asked]).toEqual([
      { maker, why: 'the cache has all its files from an earlier kubewright' },
      0,
    ]);
    expect(await chooseImages(maker, known, { root })).toEqual(first);
    expect(await chooseImages(maker, known, { root, isUpdate: true })).toEqual(current);
    await fill(maker, clusterArtifacts, 'previous');
    expect(await chooseImages(maker, known, { root })).toMatchObject({
      imageSet: previous.imageSet,
      versions: { ...current.versions, ...firstComponents, 'kube-router': previous.versions['kube-router'] },
    });
    await fill(maker);
    expect(await chooseImages(maker, known, { root })).toEqual(current);
  },
);

it('uses a cache that an earlier Go filled, until the user asks for newer files', async () => {
  await fill('go', clusterArtifacts, 'withFirstGo');
  expect([await choose(true), asked]).toEqual([expect.objectContaining({ maker: 'go' }), 0]);
  expect(await chooseImages('go', known, { root })).toMatchObject({ goToolchain: '1.26.8' });
  expect(await chooseImages('go', known, { root, isUpdate: true })).toMatchObject({ goToolchain: defaultGo });
});

it.each(['go', 'upstream'] as const)('uses a cache that kubewright 0.6.0 filled from source %s', async (maker) => {
  await fill(maker, clusterArtifacts, 'last');
  expect(await hasOnlyKubeadmsEtcd(maker, known, root)).toBe(true);
  await fill(maker, etcdPatchArtifacts, 'last');
  expect(await hasOnlyKubeadmsEtcd(maker, known, root)).toBe(false);
  expect((await chooseImages(maker, known, { root })).versions).toMatchObject({
    containerd: '2.3.8',
    flannel: '0.28.10',
    'etcd-patch': '3.6.16',
  });
});
