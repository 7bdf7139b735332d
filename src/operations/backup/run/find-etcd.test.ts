import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { clusterArtifacts } from '../../../artifacts/artifact.ts';
import { ensureGraph } from '../../../artifacts/ensure-artifacts.ts';
import { makerGraph, releaseFrom } from '../../../artifacts/maker.ts';
import { pretendWorkstation } from '../../../artifacts/testing/pretend-workstation.ts';
import { archiveWith, publish } from '../../../artifacts/testing/published-release.ts';
import { startUpstream, type UpstreamServer } from '../../../artifacts/testing/upstream-server.ts';
import { useAsMirror } from '../../../artifacts/testing/use-as-mirror.ts';
import { release } from '../../../catalogue/catalogue.ts';
import { findEtcd } from './find-etcd.ts';

const known = releaseFrom('upstream', release('1.36.3'));
const search = { signal: new AbortController().signal, onProgress: () => undefined };
const FOR_MAC = 'etcd-v3.6.8-darwin-arm64';
const NAMES = ['etcd', 'etcdctl', 'etcdutl'];

let server: UpstreamServer;
beforeAll(async () => {
  server = await startUpstream();
  publish(known, server, 'amd64');
  const path = `/github.com/etcd-io/etcd/releases/download/v3.6.8/${FOR_MAC}.zip`;
  server.files.set(
    path,
    archiveWith(
      path,
      Object.fromEntries(NAMES.map((name) => [`${FOR_MAC}/${name}`, `program ${name} of ${FOR_MAC}.zip`])),
    ),
  );
});
afterAll(() => server.close());

const textsOf = (programs: object | undefined): Promise<readonly string[]> =>
  Promise.all(Object.values(programs ?? {}).map((path: string) => readFile(path, 'utf8')));

it('a workstation that has downloaded the release gets the three programs of etcd, once', async () => {
  pretendWorkstation('darwin', 'arm64');
  useAsMirror(server);
  await ensureGraph(makerGraph('upstream', known), clusterArtifacts, search);
  const found = await findEtcd('1.36.3', search);
  expect(await textsOf(found)).toEqual(NAMES.map((name) => `program ${name} of ${FOR_MAC}.zip`));
  const requests = server.served.length;
  expect(await findEtcd('1.36.3', search)).toEqual(found);
  expect(server.served).toHaveLength(requests);
});

it('another workstation downloads them only if the user names the source', async () => {
  pretendWorkstation('linux', 'x64');
  useAsMirror(server);
  const requests = server.served.length;
  expect(await findEtcd('1.36.3', search)).toBeUndefined();
  expect(server.served).toHaveLength(requests);
  expect(await textsOf(await findEtcd('1.36.3', { ...search, source: 'upstream' }))).toEqual(
    NAMES.map((name) => `program ${name} of etcd-v3.6.8-linux-amd64.tar.gz`),
  );
});

it('source go has none for macOS', async () => {
  pretendWorkstation('darwin', 'arm64');
  useAsMirror(server);
  await expect(findEtcd('1.36.3', { ...search, source: 'go' })).rejects.toMatchObject({
    code: 'program-missing',
    hint: 'use --source upstream',
  });
});
