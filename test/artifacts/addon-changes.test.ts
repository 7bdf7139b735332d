import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { builtInChange } from '../../src/addons/run/built-in-changes.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import type { ApiObject } from '../../src/model/api-object.ts';
import { ALL_FEATURES } from '../../src/model/features.ts';
import { coreDnsObjects } from '../../src/parts/addons/coredns/coredns-objects.ts';
import { metricsServerObjects } from '../../src/parts/addons/metrics-server/metrics-server-objects.ts';
import { chartFiles, configMap, crd, resource } from '../lab-support/own-charts.ts';
import { AddonBench } from './addon-bench.ts';
import { flags, manifests, objects, refusal } from './addon-files.ts';
import { ChangingAddon, fieldsOf, migration, notesOf, variables, volumeClaim, workload } from './changing-addon.ts';
import { applyAsPlanned } from './plan-and-result.ts';

// test/soak/charts/changes.test.ts has further cases, and those with Helm 3.

const bench = new AddonBench();
beforeAll(() => bench.start());
afterAll(() => bench.remove());

it('under baseline, only a workload that starts to use its node needs a privileged namespace', async () => {
  const write = (image: string, hostNetwork: boolean): void => {
    const labels = { app: 'agent' };
    const template = { metadata: { labels }, spec: { hostNetwork, containers: [{ name: 'a', image }] } };
    const spec = { selector: { matchLabels: labels }, template };
    bench.write({ 'agent/a.yaml': [{ apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: { name: 'agent' }, spec }] });
  };
  const plan = (entry?: object) => bench.plan(manifests('agent', entry), { isBaseline: true });
  const label = (word: string): string =>
    bench.kubectl('label', 'namespace', 'agent', `pod-security.kubernetes.io/enforce${word}`);
  write('one', false);
  await bench.apply(manifests('agent'), { isBaseline: true });
  write('one', true);
  await expect(plan()).rejects.toMatchObject(refusal('DaemonSet agent/agent (host namespaces)'));
  expect((await plan({ privileged: true })).work).toHaveLength(1);
  label('=privileged');
  await bench.apply(manifests('agent'), { isBaseline: true });
  label('-');
  write('two', true);
  expect((await plan()).work).toHaveLength(1);
});

describe('an object with a past', () => {
  it.each(['apply', 'create'])('loses the fields of kubectl %s that the file lacks', async (verb) => {
    const addon = new ChangingAddon(bench, verb, 'manifests');
    addon.byHand(verb, workload(variables('KEEP', 'OLD', 'LATER')));
    expect(fieldsOf(await addon.apply([workload(variables('KEEP', 'LATER'))]))).toEqual([
      'env[OLD].name: "OLD" -> undefined',
      'env[OLD].value: "1" -> undefined',
    ]);
    expect(fieldsOf(await addon.apply([workload(variables('KEEP'))]))).toContain('env[LATER].value: "1" -> undefined');
  });

  it('loses a manual addition to its pods, and keeps other additions', async () => {
    const addon = new ChangingAddon(bench, 'edit');
    const file = [workload(variables('KEEP'))];
    await addon.apply(file);
    addon.kubectl('set', 'env', 'deployment/web', 'DEBUG=1');
    addon.kubectl('label', 'deployment/web', 'team=a');
    const plan = await addon.apply(file);
    expect(fieldsOf(plan)).toContain('env[DEBUG].value: "1" -> undefined');
    expect(notesOf(plan)).toMatch(/keeps the manual additions metadata.labels.team$/);
    expect([(await addon.plan(file)).work, bench.used.programs]).toEqual([[], 0]);
  });

  it('keeps the value of a field that becomes ignored', async () => {
    const addon = new ChangingAddon(bench, 'hpa');
    const file = [workload({}, { replicas: 3 })];
    await addon.apply(file);
    expect(objects(await addon.apply(file, { ignore: [{ kind: 'Deployment', fields: ['spec.replicas'] }] }))).toEqual(
      [],
    );
    expect(fieldsOf(await addon.apply([workload()]))).toEqual(['spec.replicas: 3 -> 1']);
  });
});

describe('the wait', () => {
  it('ends with a failed Job, which the next run makes again', async () => {
    const addon = new ChangingAddon(bench, 'job', 'manifests');
    const { exitCode, output } = await addon.wait([migration(), workload()], () => addon.endJob('Failed'));
    expect([exitCode, output.includes('timed out')]).toEqual([1, false]);
    expect(output).toContain('Job job-manifests/migrate has failed');
    const next = await addon.plan([migration(), workload()], { wait: true });
    expect([objects(next), flags(next)]).toEqual([['replace Job job-manifests/migrate'], []]);
    expect(await addon.wait([migration()], () => addon.endJob('Complete'))).toMatchObject({ exitCode: 0 });
  });

  it('follows a pod with a random name', async () => {
    const addon = new ChangingAddon(bench, 'pod');
    addon.byHand('create', { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default' } });
    const spec = { restartPolicy: 'Never', containers: [{ name: 'main', image: 'web:1' }] };
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'once-{{ randNumeric 8 }}' }, spec };
    const pods = `/api/v1/namespaces/${addon.name}/pods`;
    const failAll = async () => {
      const { items } = (await bench.api(pods)) as { items: ApiObject[] };
      for (const { metadata } of items)
        await bench.api(`${pods}/${metadata.name}/status`, { status: { phase: 'Failed' } });
    };
    expect((await addon.wait([pod], failAll, 20)).output).toMatch(/Pod pod-chart\/once-\d+ has failed/);
  });

  it('leaves out a claim without a pod, a paused Deployment and a suspended Job', async () => {
    const hook = configMap('hook', {}, { annotations: { 'helm.sh/hook': 'post-install' } });
    const file = [volumeClaim('data'), workload({}, { paused: true }), migration({ suspend: true }), hook];
    const plan = await new ChangingAddon(bench, 'late').apply(file, { wait: true, timeoutSeconds: 30 });
    expect(notesOf(plan)).toContain('its hooks do not wait');
  });
});

it.each([
  ['the API server rejects Deployment', workload({}, { replicas: -1 })],
  [
    'the API server rejects ConfigMap',
    configMap('a', { 'a b': '' }, { annotations: { 'helm.sh/hook': 'post-install' } }),
  ],
  ['Typo wrong-chart/one needs a CRD', resource('Typo')],
])('the plan names the template of a mistake in a new chart: %s', async (words, object) => {
  const planned = new ChangingAddon(bench, 'wrong').plan([object]);
  await expect(planned).rejects.toMatchObject(refusal(`templates/all.yaml: ${words}`));
});

describe('CRDs', () => {
  it('among the templates come before their resources', async () => {
    const addon = new ChangingAddon(bench, 'own');
    await addon.apply([resource('Widget'), crd('Widget')], { timeoutSeconds: 30 });
    const wider = [resource('Widget', { size: 1, depth: 2 }), crd('Widget', ['v1'], ['size', 'depth'])];
    expect(fieldsOf(await addon.apply(wider))).toContain('depth: undefined -> 2');
  });

  it.each([
    ['chart', 'Gadget', 'kubectl-patch'],
    ['chart', 'Gizmo', 'operator'],
    ['manifests', 'Doodad', 'operator'],
  ])('get a new field while somebody has changed another one: %s, %s, %s', async (type, kind, manager) => {
    const addon = new ChangingAddon(bench, kind.toLowerCase(), type);
    await addon.apply([resource(kind, { size: 1, old: 1 }), crd(kind, ['v1'], ['size', 'old'])]);
    addon.kubectl('patch', kind, 'one', '--type=merge', '-p', '{"size":5}', `--field-manager=${manager}`);
    addon.kubectl('patch', kind, 'one', '--type=merge', '-p', '{"old":5}');
    const plan = await addon.apply([
      resource(kind, { size: 1, depth: 2 }),
      crd(kind, ['v1'], ['size', 'old', 'depth']),
    ]);
    expect(fieldsOf(plan)).toEqual(expect.arrayContaining(['size: 5 -> 1', 'old: 5 -> undefined']));
    expect(plan.changes[0]?.objects.flatMap(({ owners = [] }) => owners)).toEqual([`size from ${manager}`]);
    expect(addon.kubectl('get', kind, 'one', '-o', 'jsonpath={.size},{.depth},{.old}')).toBe('1,2,');
  });

  it('get a new version while somebody has changed a field', async () => {
    const addon = new ChangingAddon(bench, 'version');
    await addon.apply([resource('Thing'), crd('Thing')]);
    addon.kubectl('patch', 'Thing', 'one', '--type=merge', '-p', '{"size":5}');
    await addon.apply([{ ...resource('Thing'), apiVersion: 'example.com/v2' }, crd('Thing', ['v1', 'v2'])]);
    expect(addon.kubectl('get', 'Thing', 'one', '-o', 'jsonpath={.size}')).toBe('1');
  });

  it('may be in several subcharts and releases while they are equal', async () => {
    const templates = [configMap('{{ .Release.Name }}')];
    const subchart = (name: string): object => ({
      [`umbrella/charts/${name}/Chart.yaml`]: `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n`,
      [`umbrella/charts/${name}/crds/a.yaml`]: [crd('Route')],
    });
    bench.write({ ...chartFiles('umbrella', templates), ...subchart('one'), ...subchart('two') });
    bench.write({ ...chartFiles('newer', templates), 'newer/crds/a.yaml': [crd('Route', ['v1', 'v2'])] });
    const [inner, newer] = [{ chart: './umbrella' }, { chart: './newer' }];
    const both = (outer?: object): object => ({ addons: { charts: { inner, outer } } });
    await expect(bench.plan(both(newer))).rejects.toMatchObject(refusal('differs from that of inner'));
    await applyAsPlanned(bench, both());
    expect(flags(await applyAsPlanned(bench, both(inner)))).toEqual([]);
    await expect(bench.plan(both(newer))).rejects.toMatchObject(refusal('skipCrds'));
    expect(objects(await applyAsPlanned(bench, both({ ...newer, skipCrds: true })))).toEqual([]);
  });
});

describe('a workload', () => {
  it('changes its strategy to Recreate', async () => {
    const addon = new ChangingAddon(bench, 'recreate');
    await addon.apply([workload()]);
    const plan = await addon.apply([workload({}, { strategy: { type: 'Recreate' } })]);
    expect([flags(plan), fieldsOf(plan)[0]]).toEqual([[], 'spec.strategy.type: "RollingUpdate" -> "Recreate"']);
  });

  it('gets larger claims where their class allows it, and keeps its pods', async () => {
    const addon = new ChangingAddon(bench, 'size');
    const set = (size: string): object =>
      workload({}, { replicas: 2, volumeClaimTemplates: [volumeClaim('data', size)] }, 'StatefulSet');
    const disk = { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata: { name: 'disk' } };
    const claims = [volumeClaim('data-web-0'), volumeClaim('data-web-1', '1Gi', 'fixed')];
    addon.byHand('create', { ...disk, provisioner: 'example.com/disk', allowVolumeExpansion: true }, ...claims);
    for (const name of ['data-web-0', 'data-web-1'])
      await bench.api(`/api/v1/namespaces/size-chart/persistentvolumeclaims/${name}/status`, {
        status: { phase: 'Bound' },
      });
    await addon.apply([set('1Gi')]);
    const plan = await addon.apply([set('2Gi')]);
    expect(objects(plan)).toEqual([
      'replace StatefulSet size-chart/web',
      'update PersistentVolumeClaim size-chart/data-web-0',
    ]);
    expect([fieldsOf(plan).length, plan.changes[0]?.objects[0]?.restarts]).toEqual([2, undefined]);
    expect(notesOf(plan)).toMatch(/its pods stay.*\n.*data-web-1 keeps its size "1Gi": .*must support resize/);
  });
});

it.each(['coredns', 'metrics-server'])('the plan shows that %s restarts if only one node is left', async (name) => {
  const deployment = (isSingleNode: boolean): ApiObject => {
    const cluster = { isSingleNode, defaults: ALL_FEATURES };
    const all = name === 'coredns' ? coreDnsObjects(cluster) : metricsServerObjects(release(defaultVersion), cluster);
    return JSON.parse(JSON.stringify(all.at(-1))) as ApiObject;
  };
  const ofKubeadm = workload({ name, readinessProbe: { httpGet: { port: 8181 } } });
  bench.write({ 'kubeadm.json': [{ ...ofKubeadm, metadata: { name } }], 'own.json': [deployment(false)] });
  if (name === 'coredns') bench.kubectl('-n', 'kube-system', 'create', '-f', bench.at('kubeadm.json'));
  bench.kubectl(
    'apply',
    '--server-side',
    '--force-conflicts',
    '--field-manager=kubewright',
    '-f',
    bench.at('own.json'),
  );
  const live = (await bench.api(`/apis/apps/v1/namespaces/kube-system/deployments/${name}`)) as object;
  expect(builtInChange(deployment(false), live)).toEqual([]);
  const [change] = builtInChange(deployment(true), live);
  expect(change?.restarts).toBe(true);
  expect(change?.fields).toContainEqual({
    path: 'spec.template.spec.topologySpreadConstraints[0].minDomains',
    from: '2',
  });
});

describe('verify', () => {
  const NOTHING = { edits: [], pending: [] };
  const subjects = (...names: readonly string[]) => names.map((name) => ({ apiGroup: RBAC, kind: 'User', name }));
  const RBAC = 'rbac.authorization.k8s.io';
  const binding = (...names: readonly string[]) => ({
    apiVersion: `${RBAC}/v1`,
    kind: 'RoleBinding',
    metadata: { name: 'readers' },
    roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: 'view' },
    subjects: subjects(...names),
  });
  const bindTo = (addon: ChangingAddon, ...names: readonly string[]): string =>
    addon.kubectl(
      'patch',
      'rolebinding/readers',
      '--type=merge',
      '-p',
      JSON.stringify({ subjects: subjects(...names) }),
    );

  it.each(['chart', 'manifests'])(
    'finds a user that was added to a binding of %s, until that is undone',
    async (type) => {
      const addon = new ChangingAddon(bench, 'drift', type);
      const file = [binding('ann'), workload({}, { replicas: 2 })];
      await addon.apply(file);
      addon.kubectl('label', 'deployment/web', 'team=a');
      expect([await bench.drift(addon.spec(file)), bench.used]).toEqual([NOTHING, { roundTrips: 1, programs: 0 }]);
      expect(await bench.drift(addon.spec([binding('bob')]))).toEqual({
        edits: [],
        pending: [{ what: `add-on ${addon.name}` }],
      });
      bindTo(addon, 'ann', 'eve');
      expect((await bench.drift(addon.spec(file))).edits).toEqual([
        { line: expect.stringMatching(/RoleBinding.*readers differs/) as string },
      ]);
      bindTo(addon, 'ann');
      expect(await bench.drift(addon.spec(file))).toEqual(NOTHING);
      addon.kubectl('scale', 'deployment/web', '--replicas=5');
      expect(await bench.drift(addon.spec(file))).toMatchObject({
        edits: [],
        pending: [{ what: expect.stringContaining('replicas') as string }],
      });
    },
  );

  it('needs neither secrets nor Helm, and then doubts an edit', async () => {
    const addon = new ChangingAddon(bench, 'sealed');
    vi.stubEnv('WORD', 'hunter2');
    const entry = { secretValues: { word: { fromEnv: 'WORD' } } };
    await addon.apply([binding('ann')], entry);
    const spec = addon.spec([binding('ann')], entry);
    const { addonSpecs: entries = [] } = await bench.cluster(spec);
    const records = { [addon.name]: (await bench.records())[addon.name]! };
    vi.unstubAllEnvs();
    expect([await bench.drift({}, { entries, records }), bench.used.programs]).toEqual([NOTHING, 0]);
    bindTo(addon, 'eve');
    expect((await bench.drift({}, { entries, records })).edits).toMatchObject([
      { doubt: expect.stringContaining('WORD') as string },
    ]);
  });
});
