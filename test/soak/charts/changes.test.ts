import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ADMIN_CONF } from '../../../src/facts/kubernetes-paths.ts';
import { below } from '../../../src/model/api-object.ts';
import { runProgram } from '../../../src/process/run-program.ts';
import { AddonBench } from '../../artifacts/addon-bench.ts';
import { flags, objects, refusal } from '../../artifacts/addon-files.ts';
import {
  ChangingAddon,
  fieldsOf,
  migration,
  notesOf,
  variables,
  volumeClaim,
  workload,
} from '../../artifacts/changing-addon.ts';
import { configMap, crd, resource } from '../../lab-support/own-charts.ts';

const bench = new AddonBench();
beforeAll(() => bench.start());
afterAll(() => bench.remove());

const secret = (contents: object): object => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'a' },
  ...contents,
});

describe('a release of Helm 3', () => {
  beforeAll(async () => {
    const place = ['-r', bench.at('mamba'), '-p', bench.at('helm3')];
    await runProgram('micromamba', ['create', '-q', '-y', ...place, '-c', 'conda-forge', 'kubernetes-helm=3']);
  });

  async function installed(name: string, file: readonly object[]): Promise<ChangingAddon> {
    const addon = new ChangingAddon(bench, name);
    addon.spec(file);
    const words = ['install', addon.name, bench.at(addon.name), '-n', addon.name, '--create-namespace'];
    await runProgram(bench.at('helm3/bin/helm'), words, {
      env: { HOME: bench.at(), KUBECONFIG: bench.at(ADMIN_CONF) },
    });
    return addon;
  }

  it('shows each field that the takeover removes (helm 30812)', async () => {
    const spec = { type: 'NodePort', ports: [{ port: 80 }], selector: { app: 'web' } };
    const same = [
      { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec },
      workload({ ports: [{ containerPort: 80 }] }, { volumeClaimTemplates: [volumeClaim('data')] }, 'StatefulSet'),
      workload({ resources: { limits: { cpu: 0.5 } } }, {}, 'DaemonSet'),
      secret({ stringData: { a: 'b' } }),
      volumeClaim('data'),
      migration(),
    ];
    const addon = await installed('old', [
      ...same,
      workload(variables('A', 'PROXY')),
      configMap('a', { a: '1', proxy: 'x' }),
    ]);
    const plan = await addon.apply([...same, workload(variables('A')), configMap('a', { a: '1' })]);
    expect(fieldsOf(plan)).toEqual([
      'data.proxy: "x" -> undefined',
      'env[PROXY].name: "PROXY" -> undefined',
      'env[PROXY].value: "1" -> undefined',
    ]);
  });

  it('changes a variable from value to valueFrom (kubernetes 46861)', async () => {
    const addon = await installed('from', [workload(variables('A'))]);
    const env = [{ name: 'A', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }];
    expect(fieldsOf(await addon.apply([workload({ env })]))).toContain('env[A].value: "1" -> undefined');
  });

  it('with a repeated variable works without server-side apply', async () => {
    const env = ['info', 'debug'].map((value) => ({ name: 'LEVEL', value }));
    const [addon, entry] = [await installed('twice', [workload({ env })]), { serverSideApply: false }];
    await expect(addon.plan([workload({ env })])).rejects.toMatchObject(refusal('serverSideApply: false'));
    expect(objects(await addon.apply([workload({ env })], entry))).toEqual([]);
    const next = [workload({ env, image: 'web:2' }, { strategy: { type: 'Recreate' } })];
    expect(fieldsOf(await addon.apply(next, entry))).toContain('image: "web:1" -> "web:2"');
    addon.kubectl('set', 'image', 'deployment/web', 'main=web:3');
    expect(fieldsOf(await addon.apply(next, entry))).toEqual(['image: "web:3" -> "web:2"']);
    expect((await addon.plan(next, entry)).work).toEqual([]);
  });
});

describe('a chart', () => {
  it('with a directive for patches works without server-side apply (helm 31771)', async () => {
    const addon = new ChangingAddon(bench, 'directive');
    const file = [workload({ env: [{ name: 'A', value: '1', $patch: 'replace' }] })];
    addon.byHand('create');
    await expect(addon.plan(file)).rejects.toMatchObject(refusal('serverSideApply: false'));
    await addon.apply(file, { serverSideApply: false });
  });

  it('with null for a field of a resource works without server-side apply (kubeblocks-addons 3502)', async () => {
    const addon = new ChangingAddon(bench, 'null');
    addon.byHand('create', crd('Pool'));
    addon.kubectl('wait', '--for=condition=Established', 'crd/pools.example.com');
    const file = [resource('Pool', { size: null })];
    await expect(addon.plan(file)).rejects.toMatchObject(refusal('serverSideApply: false'));
    await addon.apply(file, { serverSideApply: false });
  });

  it('names ignore for what a controller has filled in', async () => {
    const addon = new ChangingAddon(bench, 'bundle');
    const clientConfig = { caBundle: '', service: { name: 'hook', namespace: addon.name } };
    const webhook = { name: 'check.example.com', admissionReviewVersions: ['v1'], sideEffects: 'None', clientConfig };
    const kind = 'ValidatingWebhookConfiguration';
    const hook = { apiVersion: 'admissionregistration.k8s.io/v1', kind, metadata: { name: 'a' }, webhooks: [webhook] };
    const file = [hook, secret({ data: { 'tls.crt': '' } })];
    await addon.apply(file);
    const filled = { webhooks: [{ name: webhook.name, clientConfig: { caBundle: 'eA==' } }] };
    addon.kubectl('patch', kind, 'a', '--field-manager=injector', '-p', JSON.stringify(filled));
    addon.kubectl('patch', 'secret', 'a', '-p', '{"data":{"tls.crt":"eA=="}}');
    const named = [
      ...notesOf(await addon.plan(file)).matchAll(/ignore: \[\{ kind: (\w+), name: a, fields: \[(.*?)\]/g),
    ];
    const ignore = named.map(([, each, field]) => ({ kind: each, fields: [field] }));
    expect([ignore.length, objects(await addon.apply(file, { ignore }))]).toEqual([2, []]);
  });

  it('loses a key that leaves stringData', async () => {
    const addon = new ChangingAddon(bench, 'keys');
    await addon.apply([secret({ stringData: { a: '1', b: '2' } })]);
    expect(fieldsOf(await addon.apply([secret({ stringData: { a: '1' } })]))).toEqual([
      'data.b: (hidden) -> undefined',
    ]);
  });

  it('stops at a failed Job (helm 9285)', async () => {
    const addon = new ChangingAddon(bench, 'job');
    expect((await addon.wait([migration()], () => addon.endJob('Failed'))).output).toContain('migrate has failed');
  });

  it.each([
    ['Completed', 0, 'helm 10576'],
    ['BackoffLimitExceeded', 1, 'helm 30533'],
  ])('with a Job that is gone after %s ends with %d (%s)', async (reason, exitCode) => {
    const addon = new ChangingAddon(bench, `gone${exitCode}`);
    const involvedObject = { kind: 'Job', name: 'migrate', namespace: addon.name };
    addon.byHand('create', { apiVersion: 'v1', kind: 'Event', metadata: { name: 'end' }, involvedObject, reason });
    const expire = async (): Promise<void> => {
      const job = await bench.api(`/apis/batch/v1/namespaces/${addon.name}/jobs/migrate`);
      if (below(job, 'kind') === 'Job') addon.kubectl('delete', 'job', 'migrate');
    };
    const ended = await addon.wait([migration({ ttlSecondsAfterFinished: 0 })], expire);
    expect([ended.exitCode, ended.output.includes(`has failed: ${reason}`)]).toEqual([exitCode, exitCode === 1]);
  });
});

describe('manifests', () => {
  const named = (name: string): ChangingAddon => new ChangingAddon(bench, name, 'manifests');

  it('change the handler of a probe that another manager has applied (easykubenix 43)', async () => {
    const addon = named('probe');
    addon.byHand('apply --server-side', workload({ livenessProbe: { tcpSocket: { port: 80 } } }));
    const plan = await addon.apply([workload({ livenessProbe: { httpGet: { port: 80 } } })]);
    expect(fieldsOf(plan)).toContain('livenessProbe.tcpSocket.port: 80 -> undefined');
  });

  it('lose a field that somebody has edited before it left the file', async () => {
    const addon = named('left');
    await addon.apply([configMap('a', { a: '1', b: '1' })]);
    addon.kubectl('patch', 'configmap', 'a', '-p', '{"data":{"b":"2","c":"3"}}');
    expect(fieldsOf(await addon.apply([configMap('a', { a: '1' })]))).toEqual(['data.b: "2" -> undefined']);
  });

  it.each([
    ['null', 'Deployment', { strategy: { type: 'Recreate', rollingUpdate: null } }],
    ['delete', 'StatefulSet', { updateStrategy: { type: 'OnDelete' } }],
  ])('change a strategy and back: %s', async (name, kind, spec) => {
    const addon = named(name);
    await addon.apply([workload({}, {}, kind)]);
    for (const next of [spec, {}])
      expect(objects(await addon.apply([workload({}, next, kind)]))).toEqual([`update ${kind} ${addon.name}/web`]);
  });

  it('say whether a replacement stops all pods', async () => {
    const addon = named('stop');
    const set = (spec: object): readonly object[] => [workload({}, spec, 'StatefulSet')];
    await addon.apply(set({}));
    expect(notesOf(await addon.plan(set({ selector: { matchLabels: { tier: 'front' } } })))).toContain('its pods stay');
    const plan = await addon.apply(set({ volumeClaimTemplates: [volumeClaim('data')] }));
    expect([flags(plan), notesOf(plan)]).toEqual([
      ['replace=stop-manifests'],
      expect.stringContaining('all its pods stop'),
    ]);
  });

  it('keep a StatefulSet whose successor is invalid, and name the pods that a smaller one stops', async () => {
    const addon = named('smaller');
    const set = (size: string, replicas?: number): readonly object[] => [
      workload({}, { replicas, volumeClaimTemplates: [volumeClaim('data', size)] }, 'StatefulSet'),
    ];
    await addon.apply(set('1Gi', 3));
    await expect(addon.plan(set('0', 3))).rejects.toMatchObject(refusal('must be greater than zero'));
    expect(notesOf(await addon.plan(set('2Gi')))).toContain('keeps 1 of its pods');
  });

  it('may use a kind of an operator that has not started yet', async () => {
    const [operator, user] = [named('operator'), named('user')];
    await operator.apply([workload()]);
    user.spec([resource('Later')]);
    const entries = [operator, user].map(({ name }) => [name, { path: `./${name}`, namespace: name }] as const);
    expect(objects(await bench.plan({ addons: { manifests: Object.fromEntries(entries) } }))).toEqual([
      'create Later user-manifests/one',
    ]);
  });

  it('may have an object that only their own new limit admits', async () => {
    const addon = named('limit');
    const limit = (storage: string): object => ({
      apiVersion: 'v1',
      kind: 'LimitRange',
      metadata: { name: 'a' },
      spec: { limits: [{ type: 'PersistentVolumeClaim', max: { storage } }] },
    });
    await addon.apply([limit('1Gi')]);
    await expect(addon.plan([volumeClaim('data', '2Gi'), limit('1Gi')])).rejects.toMatchObject(refusal('maximum'));
    await addon.apply([volumeClaim('data', '2Gi'), limit('5Gi')]);
  });

  it.each([
    ['old', 'Deployment', {}, { replicas: 3, updatedReplicas: 2 }, 1],
    ['new', 'Deployment', {}, { replicas: 2, updatedReplicas: 2 }, 0],
    ['half', 'StatefulSet', {}, { replicas: 2, updatedReplicas: 1 }, 1],
    [
      'canary',
      'StatefulSet',
      { updateStrategy: { rollingUpdate: { partition: 1 } } },
      { replicas: 2, updatedReplicas: 1 },
      0,
    ],
  ])('are ready only with the planned pods: %s', async (...[name, kind, spec, counts, exitCode]) => {
    const addon = named(name);
    const status = { observedGeneration: 1, readyReplicas: 2, availableReplicas: 2, ...counts };
    const path = `/apis/apps/v1/namespaces/${addon.name}/${kind.toLowerCase()}s/web/status`;
    const ended = await addon.wait(
      [workload({}, { replicas: 2, ...spec }, kind)],
      () => bench.api(path, { status }),
      5,
    );
    expect([ended.exitCode, ended.output.includes('and 2 available')]).toEqual([exitCode, exitCode === 1]);
  });
});
