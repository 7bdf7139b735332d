import { afterEach, expect, it, vi } from 'vitest';
import { endpointsOf } from '../../artifacts/upstream/sites.ts';
import { clusterText } from '../../spec/testing/cluster-texts.ts';
import { readClusterFile } from '../files/cluster-file.ts';
import { clusterSites } from './cluster-sites.ts';

afterEach(() => void vi.unstubAllEnvs());

const clusterOf = async (spec: string) =>
  (await readClusterFile('cluster.yaml', undefined, { text: clusterText({ spec }) })).cluster;
const LOGIN = 'credentials: { username: me, password: { fromEnv: MIRROR_TEST_PASSWORD } }';

it.each([
  ['https://m.example', 'https://m.example/v2/quay.io'],
  ['https://m.example/project/', 'https://m.example/v2/project/quay.io'],
  ['https://m.example/api/docker/v2', 'https://m.example/api/docker/v2/quay.io'],
])('gives nodes and the workstation the same address below %s', async (prefix, api) => {
  const cluster = await clusterOf(`distribution: { imageMirror: "${prefix}" }`);
  expect(cluster.wide.registries.find(({ name }) => name === 'quay.io')?.mirrors).toEqual([api]);
  expect(endpointsOf(clusterSites(cluster, {}), 'quay.io/a:1')).toMatchObject([{ api, namespace: 'quay.io' }]);
});

it('keeps own mirrors and private registries away from the prefix, and each login at its host', async () => {
  vi.stubEnv('MIRROR_TEST_PASSWORD', 'secret');
  const cluster = await clusterOf(
    'distribution: { imageMirror: "https://m.example" }\n' +
      `registries: { docker.io: { ${LOGIN} }, own.example: { ${LOGIN} }, nvcr.io: {}, ` +
      'ghcr.io: { mirrors: ["https://own.example"], server: "https://last.example" } }',
  );
  const of = (host: string) =>
    endpointsOf(clusterSites(cluster, {}), `${host}/a:1`).map(({ api, login }) => [api, login]);
  expect(['docker.io', 'own.example', 'nvcr.io', 'ghcr.io'].flatMap(of)).toEqual([
    ['https://m.example/v2/docker.io', undefined],
    ['https://own.example/v2', 'me:secret'],
    ['https://m.example/v2/nvcr.io', undefined],
    ['https://own.example/v2', 'me:secret'],
    ['https://last.example/v2', undefined],
  ]);
});

it('leaves distribution.mirror to the nodes, which otherwise use fileMirror', async () => {
  const old = await clusterOf('distribution: { mode: pull, mirror: "http://nodes.example" }');
  expect(clusterSites(old, {})).toMatchObject({ kubernetes: 'https://dl.k8s.io', isClosed: false });
  const both = 'mode: pull, fileMirror: "http://all.example"';
  expect((await clusterOf(`distribution: { ${both} }`)).wide.pull).toEqual({ mirror: 'http://all.example' });
  expect((await clusterOf(`distribution: { ${both}, mirror: "http://nodes.example" }`)).wide.pull).toEqual(
    old.wide.pull,
  );
});
