import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { Redactor } from '../../src/engine/redact.ts';
import { TEMPLATED_SLOTS } from '../../src/plan/plan.ts';
import { chartFiles, configMap, crd, resource, SHOP_TEMPLATES } from '../lab-support/own-charts.ts';
import { NO_FEATURES } from '../../src/model/features.ts';
import { AddonBench } from './addon-bench.ts';
import { chart, flags, manifests, objects, refusal } from './addon-files.ts';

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

const names = (namespace: string, kinds: string): readonly string[] =>
  bench.kubectl('-n', namespace, 'get', kinds, '-o', 'jsonpath={.items[*].metadata.name}').split(' ').filter(Boolean);

describe('a chart', () => {
  const shop = (values: object, entry: object = {}): object =>
    chart('shop', { values, secretValues: { password: { fromEnv: 'SHOP_PASSWORD' } }, ...entry });
  const replicas = (): string =>
    bench.kubectl('-n', 'shop', 'get', 'deployment', 'shop', '-o', 'jsonpath={.spec.replicas}');

  it('becomes an ordinary release, and is not rendered again', async () => {
    vi.stubEnv('SHOP_PASSWORD', PASSWORD);
    const file = shop({ greeting: '{{ .Release.Name }} ${HOME}', maps: ['old'] });
    const first = await bench.apply(file, { defaults: NO_FEATURES });
    expect(first.changes).toMatchObject([
      {
        operation: 'install',
        hooks: ['ConfigMap shop-hook (post-install)'],
        notes: [expect.stringContaining('unencrypted')],
      },
    ]);
    expect(JSON.parse(await bench.helm('list', '-n', 'shop', '-o', 'json'))).toMatchObject([
      { name: 'shop', status: 'deployed' },
    ]);
    expect(bench.kubectl('-n', 'shop', 'get', 'deployment', 'shop', '-o', 'jsonpath={..env[0].value}')).toBe(
      'shop ${HOME}',
    );
    expect((await bench.plan(file)).work).toEqual([]);
    expect(bench.used).toEqual({ roundTrips: 1, programs: 0 });
  });

  it('shows changed fields, random ones and manual edits, and hides what depends on a secret', async () => {
    vi.stubEnv('SHOP_PASSWORD', 'Battery-Staple-8');
    bench.kubectl('-n', 'shop', 'scale', 'deployment', 'shop', '--replicas=5');
    const plan = await bench.apply(shop({ replicas: 2 }));
    expect(bench.used.roundTrips).toBe(2);
    expect(plan.changes).toMatchObject([{ operation: 'upgrade', regenerated: ['Secret shop/shop data.key'] }]);
    expect(plan.changes[0]?.objects).toEqual([
      {
        object: 'Secret shop/shop',
        change: 'update',
        fields: [{ path: 'data.password', from: '(hidden)', to: '(hidden)' }],
      },
      {
        object: 'Deployment shop/shop',
        change: 'update',
        restarts: true,
        owners: ['spec.replicas from kubectl'],
        fields: [
          { path: 'spec.replicas', from: '5', to: '2' },
          { path: 'spec.template.metadata.annotations.password', from: '(hidden)', to: '(hidden)' },
          { path: 'spec.template.spec.containers[web].env[GREETING].value', from: '"shop ${HOME}"', to: '"hello"' },
        ],
      },
      { object: 'ConfigMap shop/old', change: 'delete' },
    ]);
    expect([replicas(), names('shop', 'configmaps')]).toEqual(['2', ['shop-hook']]);
  });

  it('notices a new secret value, and a Secret that somebody has edited', async () => {
    bench.kubectl('-n', 'shop', 'patch', 'secret', 'shop', '-p', '{"data":{"password":"eA=="}}');
    expect(objects(await bench.plan(shop({ replicas: 2 })))).toEqual(['update Secret shop/shop']);
    vi.stubEnv('SHOP_PASSWORD', PASSWORD);
    expect((await bench.plan(shop({ replicas: 2 }))).changes).toMatchObject([{ why: 'a secret value has changed' }]);
  });

  it('leaves ignored fields to their owner', async () => {
    bench.kubectl('-n', 'shop', 'scale', 'deployment', 'shop', '--replicas=7');
    const file = shop({ replicas: 3 }, { ignore: [{ kind: 'Deployment', fields: ['spec.replicas'] }] });
    await bench.apply(file);
    expect(replicas()).toBe('7');
    expect((await bench.plan(file)).work).toEqual([]);
  });

  it('needs --allow for a field that cannot change, and for its removal', async () => {
    expect(flags(await bench.apply(shop({ label: 'other' })))).toEqual(['replace=shop']);
    const removal = await bench.apply({}, { leaving: ['shop'] });
    expect([flags(removal), removal.changes[0]?.hooks]).toEqual([
      ['remove-addon=shop'],
      ['ConfigMap shop-hook (pre-delete)'],
    ]);
    expect([names('shop', 'deployments,secrets'), Object.keys(await bench.records())]).toEqual([[], []]);
  });
});

describe('an interruption', () => {
  const waiting = (maps: readonly string[]): object => chart('cut', { wait: true, values: { maps, holds: true } });
  const exists = (name: string) => (): boolean => names('cut', 'configmaps').includes(name);
  const statuses = (): string =>
    bench.kubectl('-n', 'cut', 'get', 'secrets', '-l', 'owner=helm', '-o', 'jsonpath={..labels.status}');

  it('of an installation and of an upgrade ends with the objects of the file and no others', async () => {
    await bench.run(await bench.plan(waiting(['a'])), exists('a'));
    expect(statuses()).toBe('pending-install');
    expect(flags(await bench.apply(chart('cut', { values: { maps: ['b'] } })))).toEqual([]);
    expect(names('cut', 'configmaps')).toEqual(['b', 'cut-hook']);
    await bench.run(await bench.plan(waiting(['b', 'c'])), exists('c'));
    expect(statuses()).toBe('deployed pending-upgrade');
    const file = chart('cut', { values: { maps: ['b'] } });
    expect(flags(await bench.apply(file))).toEqual([]);
    expect([names('cut', 'configmaps'), statuses(), (await bench.plan(file)).work]).toEqual([
      ['b', 'cut-hook'],
      'superseded deployed',
      [],
    ]);
  });

  it('by a failure uninstalls nothing, and shows the error', async () => {
    const failed = await bench.run(
      await bench.plan(
        chart('cut', { wait: true, timeoutSeconds: 1, values: { maps: ['b'], holds: true }, privileged: true }),
      ),
    );
    expect(failed).toMatchObject({ exitCode: 1, output: expect.stringContaining('UPGRADE FAILED') as unknown });
    expect(names('cut', 'deployments')).toEqual(['cut']);
    expect((await bench.plan(chart('cut', { values: { maps: ['b'] } }))).changes).toMatchObject([
      { why: 'its last change did not finish' },
    ]);
  });
});

describe('a blocked change', () => {
  it('by a failed delete hook is tried again, and can skip the hook', async () => {
    const annotations = { 'helm.sh/hook': 'pre-delete', 'helm.sh/hook-delete-policy': 'hook-succeeded' };
    const spec = { template: { spec: { restartPolicy: 'Never', containers: [{ name: 'a', image: 'clean:1' }] } } };
    bench.write(
      chartFiles('held', [
        configMap('x'),
        { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'clean', annotations }, spec },
      ]),
    );
    await bench.apply(chart('held', { chart: './held' }));
    const uid = (): string =>
      bench.kubectl('-n', 'held', 'get', 'job', 'clean', '--ignore-not-found', '-o', 'jsonpath={.metadata.uid}');
    const conditions = ['FailureTarget', 'Failed'].map((type) => ({ type, status: 'True' }));
    const failure = JSON.stringify({ status: { startTime: '2026-01-01T00:00:00Z', conditions } });
    const failed = new Set(['']);
    const failNewJob = (): boolean => {
      const now = uid();
      if (!failed.has(now))
        bench.kubectl('-n', 'held', 'patch', 'job', 'clean', '--subresource=status', '--type=merge', '-p', failure);
      failed.add(now);
      return false;
    };
    for (const _try of [1, 2])
      expect((await bench.run(await bench.plan({}, { leaving: ['held'] }), failNewJob)).output).toContain(
        '--allow skip-hooks=held',
      );
    expect([failed.size, (await bench.plan({}, { leaving: ['held'] })).changes[0]?.notes]).toEqual([
      3,
      [expect.stringContaining('did not finish')],
    ]);
    await bench.apply({}, { leaving: ['held'], withoutHooks: ['held'] });
    expect(names('held', 'jobs,configmaps,secrets')).toEqual([]);
  });

  it('by a pod that mounts a claim deletes that pod, unless nothing would make it again', async () => {
    const claim = (storageClassName: string): object => ({
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'data' },
      spec: { storageClassName, accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
    });
    const pod = (name: string, claimName: string, metadata: object = {}): object => ({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, ...metadata },
      spec: {
        nodeName: 'w-1',
        terminationGracePeriodSeconds: 0,
        containers: [{ name: 'a', image: 'web:1' }],
        volumes: [{ name: 'a', persistentVolumeClaim: { claimName } }],
      },
    });
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', uid: 'u1' }];
    bench.write({
      'store/a.yaml': [claim('slow')],
      'pods.yaml': [pod('web', 'data', { ownerReferences }), pod('debug', 'data'), pod('other', 'data-0')],
    });
    await bench.apply(manifests('store'));
    bench.kubectl('-n', 'store', 'create', 'serviceaccount', 'default');
    bench.kubectl('-n', 'store', 'create', '-f', bench.at('pods.yaml'));
    bench.write({ 'store/a.yaml': [claim('fast')] });
    const plan = await bench.plan(manifests('store'));
    const field = (path: string): string =>
      bench.kubectl('-n', 'store', 'get', 'pvc', 'data', '--ignore-not-found', '-o', `jsonpath={${path}}`);
    expect([(await bench.run(plan)).output, field('.metadata.deletionTimestamp')]).toEqual([
      expect.stringContaining('Pod store/debug mounts'),
      '',
    ]);
    bench.kubectl('-n', 'store', 'delete', 'pod', 'debug');
    // The controller manager would do this.
    const release = (): boolean => {
      const isFree = field('.metadata.deletionTimestamp') !== '' && !names('store', 'pods').includes('web');
      if (isFree)
        bench.kubectl('-n', 'store', 'patch', 'pvc', 'data', '--type=merge', '-p', '{"metadata":{"finalizers":null}}');
      return false;
    };
    expect(await bench.run(plan, release)).toMatchObject({ exitCode: 0 });
    expect([field('.spec.storageClassName'), names('store', 'pods')]).toEqual(['fast', ['other']]);
  });
});

describe('manifests', () => {
  const kept = configMap('kept', {}, { annotations: { 'helm.sh/resource-policy': 'keep' } });
  const held = configMap('held', {}, { finalizers: ['example.com/hold'] });

  it('get their CRDs first, and a manual edit is drift', async () => {
    bench.write({
      'base/a.yaml': [
        resource('Cart'),
        configMap('one', { mode: 'a' }),
        configMap('other'),
        configMap('plain'),
        kept,
        held,
      ],
      'base/z/crd.yml': [crd('Cart')],
      'base/README.md': 'x',
    });
    const first = await bench.apply(manifests('base'));
    expect(first.changes[0]?.objects).toContainEqual({
      object: 'Cart base/one',
      change: 'create',
      unchecked: 'the cluster does not serve example.com/v1/Cart yet',
    });
    bench.kubectl('-n', 'base', 'label', 'configmap', 'one', 'team=a');
    expect([(await bench.plan(manifests('base'))).work, bench.used.roundTrips]).toEqual([[], 1]);
    bench.kubectl('-n', 'base', 'patch', 'configmap', 'one', '-p', '{"data":{"mode":"b"}}');
    expect((await bench.apply(manifests('base'))).changes).toMatchObject([
      { operation: 'repair', objects: [{ fields: [{ path: 'data.mode', from: '"b"', to: '"a"' }] }] },
    ]);
  });

  it('are pruned by their UID, never lose a finalizer, and survive a kill meanwhile', async () => {
    bench.kubectl('-n', 'base', 'delete', 'configmap', 'other');
    bench.kubectl('-n', 'base', 'create', 'configmap', 'other');
    bench.write({ 'base/a.yaml': [resource('Cart'), configMap('one', { mode: 'a' })] });
    const plan = await bench.plan(manifests('base'));
    expect(objects(plan)).toEqual([
      'delete ConfigMap base/plain',
      'delete ConfigMap base/held',
      'keep ConfigMap base/other',
      'keep ConfigMap base/kept',
    ]);
    await bench.run(
      plan,
      () =>
        bench.kubectl('-n', 'base', 'get', 'configmap', 'held', '-o', 'jsonpath={.metadata.deletionTimestamp}') !== '',
    );
    expect(names('base', 'configmaps')).toEqual(['held', 'kept', 'one', 'other']);
    const next = await bench.plan(manifests('base'));
    expect(objects(next)).toContain('delete ConfigMap base/held');
    bench.kubectl('-n', 'base', 'patch', 'configmap', 'held', '--type=merge', '-p', '{"metadata":{"finalizers":null}}');
    expect(await bench.run(next)).toMatchObject({ exitCode: 0 });
    expect(names('base', 'configmaps')).toEqual(['kept', 'one', 'other']);
  });

  it('cannot drop a stored version of a CRD, and lose a CRD only with --allow, after its resources', async () => {
    bench.write({ 'base/z/crd.yml': [crd('Cart', ['v2'])] });
    await expect(bench.plan(manifests('base'))).rejects.toMatchObject(refusal('storedVersions'));
    const removal = await bench.apply({}, { leaving: ['base'] });
    expect(flags(removal)).toEqual(['remove-addon=base', 'delete-crds=base']);
    expect(objects(removal)).toEqual([
      'delete Cart base/one',
      'delete CustomResourceDefinition carts.example.com',
      'delete ConfigMap base/one',
    ]);
  });

  it('wait for a webhook that starts late', async () => {
    const rules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['limitranges'] }];
    const webhook = {
      name: 'late.example.com',
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      rules,
      clientConfig: { service: { namespace: 'default', name: 'absent' } },
    };
    bench.write({
      'hook.yaml': [
        {
          apiVersion: 'admissionregistration.k8s.io/v1',
          kind: 'ValidatingWebhookConfiguration',
          metadata: { name: 'late' },
          webhooks: [webhook],
        },
      ],
      'late/kustomization.yaml': 'resources: [limits.yaml]\nnamePrefix: my-',
      'late/limits.yaml': [
        { apiVersion: 'v1', kind: 'LimitRange', metadata: { name: 'limits' }, spec: { limits: [] } },
      ],
    });
    bench.kubectl('apply', '-f', bench.at('hook.yaml'));
    const rejections = (): string =>
      /^apiserver_admission_webhook_rejection_count.*late.*$/m.exec(bench.kubectl('get', '--raw', '/metrics'))?.[0] ??
      '';
    const plan = await bench.plan(manifests('late', { namespace: 'default' }));
    const before = rejections();
    const endWebhook = (): boolean => (
      rejections() !== before && bench.kubectl('delete', '--ignore-not-found', '-f', bench.at('hook.yaml')),
      false
    );
    expect(await bench.run(plan, endWebhook)).toMatchObject({ exitCode: 0 });
    expect([plan.changes[0]?.objects[0]?.unchecked, names('default', 'limitranges')]).toEqual([
      expect.stringContaining('failed calling webhook'),
      ['my-limits'],
    ]);
  });
});

describe("a secret value in Helm's errors", () => {
  const HEAD = 'apiVersion: v1\nkind: Secret\nmetadata: { name: a }\n';
  const UNQUOTED = 'stringData:\n  pw: {{ .Values.pw }}\n';
  const file = (name: string): object => chart(name, { chart: `./${name}`, secretValues: { pw: { fromEnv: 'PW' } } });

  it.each([
    ['schema', "a'b9xyz", '[redacted] does not match pattern'],
    ['unquoted', '*abc9xyz', 'unknown anchor [redacted] referenced'],
  ])('is hidden on the workstation: %s', async (name, secret, shown) => {
    vi.stubEnv('PW', secret);
    bench.write(chartFiles(name, `${HEAD}${UNQUOTED}`));
    bench.write({ 'schema/values.schema.json': [{ properties: { pw: { pattern: '^[a-z]+$' } } }] });
    const planned = bench.plan(file(name));
    await expect(planned).rejects.not.toMatchObject(refusal('9xyz'));
    await expect(planned).rejects.toMatchObject(refusal(shown));
  });

  it('is hidden on a node', async () => {
    vi.stubEnv('PW', '*abc9xyz');
    bench.write(chartFiles('leak', `${HEAD}{{ if lookup "v1" "Namespace" "" "later" }}\n${UNQUOTED}{{ end }}`));
    const plan = await bench.plan(file('leak'));
    bench.kubectl('create', 'namespace', 'later');
    const redactor = new Redactor();
    for (const [slot, bytes] of plan.given) if (slot.startsWith(TEMPLATED_SLOTS)) redactor.addTemplated(bytes);
    const shown = redactor.redactOutput((await bench.run(plan)).output);
    expect(shown).toContain('unknown anchor [redacted] referenced');
    expect(shown).not.toContain('9xyz');
  });
});
