import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { bundleAddons } from '../../../src/addons/run/pin-addons.ts';
import { askNode } from '../../../src/app/fleet/ask-node.ts';
import { release, defaultVersion } from '../../../src/catalogue/catalogue.ts';
import { addonHealth } from '../../../src/addons/facts/addon-health.ts';
import { sha256 } from '../../../src/util/sha256.ts';
import { startChartServer, type ChartServer } from '../../lab-support/chart-server.ts';
import { chartFiles, configMap, crd, resource, SHOP_TEMPLATES } from '../../lab-support/own-charts.ts';
import { AddonBench } from '../../artifacts/addon-bench.ts';
import { chart, flags, objects, refusal } from '../../artifacts/addon-files.ts';
import { liveAddonsQuestion } from '../../../src/addons/facts/live-addons.ts';

/** It needs no lab: a real API server on loopback takes the objects. */
const bench = new AddonBench();
const PASSWORD = 'Correct-Horse-7';

beforeAll(async () => {
  await bench.start();
  bench.write(chartFiles('shop', SHOP_TEMPLATES));
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await bench.remove();
});

it('upgrades the CRDs in crds/, which Helm never does, and keeps them after a removal', async () => {
  bench.write({ ...chartFiles('boxes', [resource('Crate')]), 'boxes/crds/crd.yaml': [crd('Crate')] });
  await bench.apply(chart('boxes', { chart: './boxes' }));
  bench.write({
    ...chartFiles('boxes', [resource('Crate', { weight: 2 })]),
    'boxes/crds/crd.yaml': [crd('Crate', ['v1'], ['size', 'weight'])],
  });
  await bench.apply(chart('boxes', { chart: './boxes' }));
  expect(bench.kubectl('-n', 'boxes', 'get', 'crate', 'one', '-o', 'jsonpath={.weight}')).toBe('2');
  expect(objects(await bench.plan({}, { leaving: ['boxes'] }))).toEqual([
    'delete Crate boxes/one',
    'keep CustomResourceDefinition crates.example.com',
  ]);
});

it('takes a release over only with --allow, and leaves it alone after a handover', async () => {
  await bench.helm(
    'install',
    'theirs',
    './shop',
    '-n',
    'theirs',
    '--create-namespace',
    '--server-side=false',
    '--set',
    'replicas=4',
  );
  expect(flags(await bench.apply(chart('theirs', { values: { replicas: 2 } })))).toEqual(['take-over=theirs']);
  expect((await bench.apply(chart('theirs', { bootstrapOnly: true }))).work).toMatchObject([{ operation: 'note' }]);
  await bench.helm('upgrade', 'theirs', './shop', '-n', 'theirs', '--set', 'replicas=9');
  expect((await bench.plan(chart('theirs', { bootstrapOnly: true, values: { replicas: 3 } }))).work).toEqual([]);
  const left = await bench.apply({}, { leaving: ['theirs'] });
  expect([
    flags(left),
    bench.kubectl('-n', 'theirs', 'get', 'deployment', 'theirs', '-o', 'jsonpath={.spec.replicas}'),
  ]).toEqual([[], '9']);
});

it('names the objects that a release loses by a takeover', async () => {
  await bench.helm('install', 'rich', './shop', '-n', 'rich', '--create-namespace', '--set', 'maps={extra}');
  expect(objects(await bench.apply(chart('rich')))).toContain('delete ConfigMap rich/extra');
  expect((await bench.plan(chart('rich'))).work).toEqual([]);
});

it('deletes the Job of a hook that never finished, which Helm could not change', async () => {
  const annotations = { 'helm.sh/hook': 'pre-install', 'helm.sh/hook-delete-policy': 'hook-succeeded' };
  const spec = {
    template: { spec: { restartPolicy: 'Never', containers: [{ name: 'a', image: '{{ .Values.image }}' }] } },
  };
  bench.write(
    chartFiles('stuck', [
      configMap('x'),
      { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'migrate', annotations }, spec },
    ]),
  );
  const file = (image: string): object => chart('stuck', { chart: './stuck', timeoutSeconds: 1, values: { image } });
  await bench.run(await bench.plan(file('wrong:1')));
  const plan = await bench.plan(file('right:1'));
  expect([objects(plan)[0], flags(plan)]).toEqual(['delete Job stuck/migrate', []]);
  // No Job ends here, so this run fails too.
  await bench.run(plan);
  expect(
    bench.kubectl('-n', 'stuck', 'get', 'job', 'migrate', '-o', 'jsonpath={.spec.template.spec.containers[0].image}'),
  ).toBe('right:1');
});

describe('a chart from a server', () => {
  const credentials = { username: 'ops', password: { fromEnv: 'CHART_PASSWORD' } };
  const IMAGE = 'registry.example.com/web:1';
  let server: ChartServer;
  let digest = '';
  const remote = (entry: object = {}): object => ({
    ...chart('remote', {
      chart: 'shop',
      repository: `http://${server.host}/charts`,
      version: '1.0.0',
      credentials,
      ...entry,
    }),
    registries: { 'registry.example.com': { credentials } },
  });

  beforeAll(async () => {
    server = await startChartServer(`ops:${PASSWORD}`);
    await bench.helm('package', './shop', '-d', 'repository');
    await bench.helm('repo', 'index', 'repository');
    const served = (name: string): Buffer => readFileSync(bench.at('repository', name));
    for (const name of ['index.yaml', 'shop-1.0.0.tgz']) server.files.set(`/charts/${name}`, { bytes: served(name) });
    server.publish('/v2/shop', '1.0.0', [
      ['application/vnd.cncf.helm.config.v1+json', Buffer.from('{"apiVersion":"v2","name":"shop","version":"1.0.0"}')],
      ['application/vnd.cncf.helm.chart.content.v1.tar+gzip', served('shop-1.0.0.tgz')],
    ]);
    digest = server.publish('/registry.example.com/v2/web', '1', [
      ['application/vnd.oci.image.config.v1+json', Buffer.from('{}')],
      ['application/vnd.oci.image.layer.v1.tar+gzip', gzipSync(Buffer.alloc(1024))],
    ]);
    vi.stubEnv('KUBEWRIGHT_CACHE', bench.at('cache'));
    vi.stubEnv('KUBEWRIGHT_UPSTREAM_MIRROR', `http://${server.host}`);
  });
  afterAll(() => server.close());

  it('needs its login, and is pinned by the lock', async () => {
    vi.stubEnv('CHART_PASSWORD', 'wrong');
    await expect(bench.plan(remote())).rejects.toMatchObject({ code: 'artifact-failed', ...refusal('401') });
    vi.stubEnv('CHART_PASSWORD', PASSWORD);
    const [pin] = (await bench.plan(remote())).pins;
    const [ofRegistry] = (
      await bench.plan(remote({ chart: `oci://${server.host}/shop`, repository: undefined, plainHttp: true }))
    ).pins;
    expect([pin?.sha256, ofRegistry?.sha256]).toEqual(
      Array(2).fill(sha256(readFileSync(bench.at('repository', 'shop-1.0.0.tgz')))),
    );
    await expect(bench.plan(remote(), { locked: [{ ...pin!, sha256: sha256('other') }] })).rejects.toMatchObject({
      code: 'lock-unfit',
    });
  });

  it('goes into a bundle with its image, and is installed from there without the server', async () => {
    const bundle = bench.at('bundle');
    await using localTools = bench.localTools({ isOffline: true });
    const request = {
      release: release(defaultVersion),
      architectures: ['amd64'],
      locked: [],
      localTools,
      onProgress: () => undefined,
    };
    await bundleAddons(bundle, { ...request, cluster: await bench.cluster(remote()) });
    bench.write({
      ...chartFiles('online', [configMap('x')]),
      'online/values.schema.json': '{"$ref":"https://schemas.invalid/values.json"}',
    });
    await expect(
      bundleAddons(bench.at('other'), {
        ...request,
        cluster: await bench.cluster(chart('online', { chart: './online' })),
      }),
    ).rejects.toMatchObject(refusal('proxyconnect'));
    server.close();
    const { images, pins } = await bench.apply(remote(), { bundle });
    expect(images.get('amd64')?.get('images-addon/remote')?.images).toEqual([{ name: IMAGE, digest }]);
    expect(pins).toMatchObject([{ images: [{ name: IMAGE, architecture: 'amd64', digest }] }]);
    const records = await bench.records();
    const health = addonHealth(
      [],
      records,
      await askNode(bench.host, liveAddonsQuestion(records), new AbortController().signal),
    );
    expect(health.find(({ name }) => name === 'remote')).toMatchObject({
      version: '1.0.0',
      state: 'unhealthy',
      problems: ['Deployment remote/remote has 0 of 1 pods ready'],
    });
  });
});

describe('a plan is refused for', () => {
  it('an object that the API server rejects', async () => {
    bench.write(chartFiles('wrong', [{ ...configMap('x'), colour: 'red' }]));
    await expect(bench.plan(chart('wrong', { chart: './wrong', namespace: 'default' }))).rejects.toMatchObject(
      refusal('colour'),
    );
  });

  it('a chart that does not fit the next Kubernetes', async () => {
    bench.write(chartFiles('aged', [configMap('x')], 'kubeVersion: "<1.37.0"'));
    await expect(bench.plan(chart('aged', { chart: './aged' }), { upgradesTo: ['1.37.2'] })).rejects.toMatchObject(
      refusal('kubeVersion'),
    );
  });

  it("a release that is too large for Helm's Secret", async () => {
    bench.write({ ...chartFiles('large', [configMap('x')]), 'large/files/data': randomBytes(900_000) });
    await expect(bench.plan(chart('large', { chart: './large' }))).rejects.toThrow('at most 1024 KiB');
  });
});
