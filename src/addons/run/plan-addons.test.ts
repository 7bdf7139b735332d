import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { addonsWithoutHooks, checkAddonConsents } from '../../app/consents/addon-consents.ts';
import { checkConsents } from '../../app/consents/check-consents.ts';
import { PREVIEW } from '../../app/consents/consents.ts';
import type { AddonSpec } from '../../model/addon-spec.ts';
import { ALL_FEATURES } from '../../model/features.ts';
import { fullImageName } from '../../model/image-name.ts';
import { backedUpFiles } from '../../operations/backup/run/backed-up-files.ts';
import { addonSlot } from '../../planners/planning/addon-work.ts';
import { loadCluster } from '../../spec/load-cluster.ts';
import { clusterText, loadOptions } from '../../spec/testing/cluster-texts.ts';
import { NOTHING_LIVE } from '../facts/live-addons.ts';
import { deletionConsents } from './deletions.ts';
import { LocalTools } from './local-tools.ts';
import { parseObjects } from './parse-objects.ts';
import { planAddons, type AddonPlan, type AddonRequest } from './plan-addons.ts';

const root = mkdtempSync(join(tmpdir(), 'kw-addons-'));
afterAll(() => rmSync(root, { recursive: true }));

/** Writes the files into a new folder, and returns the entries of a cluster file there. */
function entriesOf(
  addons: string,
  files: Readonly<Record<string, string>> = {},
): { readonly entries: readonly AddonSpec[]; readonly file: string } {
  const file = join(mkdtempSync(join(root, 'case-')), 'site', 'cluster.yaml');
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(dirname(file), path)), { recursive: true });
    writeFileSync(join(dirname(file), path), text);
  }
  const result = loadCluster(clusterText({ spec: `addons: ${addons}` }), file, loadOptions);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return { entries: result.cluster.addonSpecs ?? [], file };
}

/** For a cluster that does not exist yet. */
function plan(entries: readonly AddonSpec[], changes: Partial<AddonRequest> = {}): Promise<AddonPlan> {
  const localTools = new LocalTools(
    () => Promise.reject(new Error('plain manifests need no program')),
    new AbortController().signal,
  );
  const usual = {
    records: {},
    host: undefined,
    kubernetes: '1.36.3',
    upgradesTo: [],
    builtIn: [],
    architectures: [],
    defaults: ALL_FEATURES,
    ownImages: [],
    registries: [],
    locked: [],
  };
  return planAddons({ ...usual, entries, localTools, onProgress: () => undefined, ...changes });
}

const object = (apiVersion: string, kind: string, rest = ''): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: { name: one }\n${rest}\n`;
const CRD = object(
  'apiextensions.k8s.io/v1',
  'CustomResourceDefinition',
  'spec: { group: example.com, scope: Cluster, names: { kind: Cart }, versions: [{ name: v1, served: true }] }',
);
const pod = (container: string): string => object('v1', 'Pod', `spec: { containers: [{ name: a, ${container} }] }`);
const ONE = '{ manifests: { a: { path: a } } }';
const TWO = '{ manifests: { a: { path: a }, b: { path: b } } }';

it('an add-on comes after the one that defines its kinds, and a new cluster gets a list of objects', async () => {
  const { work, changes } = await plan(
    entriesOf(TWO, { 'a/x.yaml': object('example.com/v1', 'Cart'), 'b/x.yaml': CRD }).entries,
  );
  expect(work.map(({ name, needs }) => [name, needs])).toEqual([
    ['b', []],
    ['a', ['b']],
  ]);
  expect(changes[1]?.objects).toEqual([
    { object: 'Cart one', change: 'create', unchecked: 'the cluster does not exist yet' },
  ]);
});

it('the digest is the same on every workstation, and changes with a file', async () => {
  const digest = async (text: string): Promise<string | undefined> =>
    (await plan(entriesOf(ONE, { 'a/x.yaml': text }).entries)).work[0]?.digest;
  expect(await digest(CRD)).toBe(await digest(CRD));
  expect(await digest(CRD)).not.toBe(await digest(`${CRD}# changed`));
});

describe('in a new cluster that enforces baseline, an add-on with a hostPath', () => {
  const template = (more = ''): string =>
    `template: { spec: { volumes: [{ name: a, hostPath: { path: / } }], ${more} } }`;
  const agent = (more?: string): string => object('apps/v1', 'DaemonSet', `spec: { ${template(more)} }`);
  const placed = (namespace: string): string => agent().replace('name: one', `name: one, namespace: ${namespace}`);
  const LABELLED = object('v1', 'Namespace').replace(
    'one',
    'one, labels: { pod-security.kubernetes.io/enforce: privileged }',
  );
  const planned = (keys: string, text: string, isBaseline = true): Promise<AddonPlan> =>
    plan(entriesOf(`{ manifests: { a: { path: a, ${keys} } } }`, { 'a/x.yaml': text }).entries, { isBaseline });

  it.each([
    [
      'namespace: own',
      agent(),
      'DaemonSet own/one (hostPath volumes). If they need that access, write privileged: true in',
    ],
    ['', agent(), 'privileged: true and a namespace of its own'],
    ['privileged: true', placed('other'), 'privileged: true and namespace: other'],
    ['', object('batch/v1', 'CronJob', `spec: { jobTemplate: { spec: { ${template()} } } }`), 'CronJob default/one'],
  ])('stops the plan with %j', (keys, text, words) =>
    expect(planned(keys, text)).rejects.toMatchObject({ code: 'refused', details: [expect.stringContaining(words)] }),
  );

  it.each([
    ['it is privileged', 'namespace: own, privileged: true', agent()],
    ['its namespace is exempt', '', placed('kube-system')],
    ['it labels its namespace', '', `${LABELLED}---\n${placed('one')}`],
    ['it runs only on Windows', '', agent('nodeSelector: { kubernetes.io/os: windows }')],
    ['it has no replicas', '', object('apps/v1', 'Deployment', `spec: { replicas: 0, ${template()} }`)],
  ])('is planned if %s', async (_why, keys, text) => expect((await planned(keys, text)).work).toHaveLength(1));

  it('is planned in other clusters', async () => expect((await planned('', agent(), false)).work).toHaveLength(1));
});

describe('a plan is refused for', () => {
  const offline = { bundle: root };
  it.each<[string, string, Readonly<Record<string, string>>, string, Partial<AddonRequest>?]>([
    [
      'a CRD that differs in two add-ons',
      TWO,
      { 'a/x.yaml': CRD, 'b/x.yaml': CRD.replace('name: one', 'name: one, labels: { new: a }') },
      'b: CustomResourceDefinition one differs from that of a',
    ],
    [
      'an object of a built-in add-on',
      ONE,
      { 'a/x.yaml': CRD },
      'both flannel and a',
      {
        builtIn: [
          {
            name: 'flannel',
            objects: [{ apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition', name: 'one' }],
          },
        ],
      },
    ],
    ['a folder without objects', ONE, { 'a/x.yaml': '# nothing\n' }, 'it has no objects'],
    ['a missing folder', ONE, {}, 'cannot be read'],
    ['a file that is no YAML', ONE, { 'a/x.yaml': 'password: [hunter2' }, 'is not YAML at line 1'],
    ['a file that is no object', ONE, { 'a/x.yaml': 'replicas: 2' }, 'has no valid apiVersion and kind'],
    [
      'a number that would lose digits',
      ONE,
      { 'a/x.yaml': object('example.com/v1', 'Cart', 'id: 9223372036854775807') },
      'more than 15 digits',
    ],
    [
      'a remote base',
      ONE,
      { 'a/kustomization.yaml': 'resources: [https://example.com/base]' },
      'is not on your workstation',
    ],
    [
      'a removed API',
      ONE,
      { 'a/x.yaml': object('policy/v1beta1', 'PodDisruptionBudget') },
      'policy/v1beta1, which Kubernetes 1.36.3 does not serve',
    ],
    [
      'a wrong API group',
      ONE,
      { 'a/x.yaml': object('app/v1', 'Deployment') },
      'app/v1, which Kubernetes 1.36.3 does not serve',
    ],
    [
      'a wrong kind',
      ONE,
      { 'a/x.yaml': object('apps/v1', 'Deploymnet') },
      'Kubernetes 1.36.3 has no kind Deploymnet in apps/v1',
    ],
    [
      'two objects without --- between them',
      ONE,
      { 'a/x.yaml': object('v1', 'Secret') + object('v1', 'ConfigMap') },
      'has a second kind at line 6',
    ],
    [
      'the cluster file',
      '{ manifests: { a: { path: . } } }',
      { 'cluster.yaml': clusterText() },
      'cluster.yaml is a file of kubewright',
    ],
    ['a chart as manifests', ONE, { 'a/Chart.yaml': 'apiVersion: v2' }, 'belongs to a chart'],
    ['a kustomization in a subfolder', ONE, { 'a/base/kustomization.yaml': 'resources: []' }, 'is a kustomization'],
    [
      'a file that SOPS has encrypted',
      ONE,
      { 'a/x.yaml': object('v1', 'Secret', 'sops: { mac: x }') },
      'is encrypted with SOPS',
    ],
    [
      'an image that the bundle lacks',
      ONE,
      { 'a/x.yaml': pod('image: "web:1"') },
      'the bundle lacks the image docker.io/library/web:1',
      offline,
    ],
    [
      'an image that is always pulled',
      ONE,
      { 'a/x.yaml': pod('image: web') },
      'imagePullPolicy: Always',
      { ...offline, ownImages: ['docker.io/library/web:latest'] },
    ],
  ])('%s', async (...[, addons, files, words, changes]) => {
    const error = await plan(entriesOf(addons, files).entries, changes).then(
      () => ({ message: 'no error', details: [] }),
      (thrown: unknown) => thrown as { readonly message: string; readonly details: readonly string[] },
    );
    const text = [error.message, ...error.details].join('\n');
    expect(text).toContain(words);
    expect(text).not.toContain('hunter2');
  });

  it('a link to a folder above', async () => {
    const { entries, file } = entriesOf(ONE, { 'a/x.yaml': CRD });
    symlinkSync('.', join(dirname(file), 'a', 'again'));
    await expect(plan(entries)).rejects.toThrow('is a link to a folder above it');
  });
});

it('nodes pull the images that the lock pins, and old ones are unpinned', async () => {
  const { entries } = entriesOf(ONE, { 'a/x.yaml': pod('image: "web:2"') });
  const pin = (tag: string) => ({ name: `docker.io/library/web:${tag}`, digest: `sha256:${tag.repeat(64)}` });
  const locked = [{ name: 'a', images: ['1', '2'].map((tag) => ({ ...pin(tag), architecture: 'amd64' })) }];
  const about = { ...(await plan(entries)).work[0]!.about, pinned: [pin('1').name] };
  const { images, pins, work } = await plan(entries, {
    locked,
    architectures: ['amd64'],
    records: { a: { about, digest: 'old', objects: [], pending: [] } },
  });
  expect(images.get('amd64')?.get('images-addon/a')).toMatchObject({ sha256: '', images: [pin('2')] });
  expect([pins[0]?.images?.length, work[0]?.released]).toEqual([1, [pin('1').name]]);
});

it('CRDs, namespaces and claims each need their own --allow', () => {
  const doomed = [
    ['apiextensions.k8s.io/v1', 'CustomResourceDefinition'],
    ['v1', 'Namespace'],
    ['v1', 'PersistentVolumeClaim'],
    ['v1', 'Secret'],
  ].map(([apiVersion = '', kind = '']) => ({ object: { apiVersion, kind, name: 'one' }, path: '', uid: '' }));
  const needed = deletionConsents('shop', doomed, NOTHING_LIVE);
  expect(checkAddonConsents(needed, PREVIEW, () => undefined)).toEqual([
    { code: 'delete-crds', node: 'shop' },
    { code: 'delete-namespaces', node: 'shop' },
    { code: 'delete-claims', node: 'shop' },
  ]);
  const run = (allowed: readonly { readonly code: string; readonly node?: string }[]) => () =>
    checkAddonConsents(needed, { kind: 'run', consents: { allowed } }, () => undefined);
  expect(run(needed.map(({ code }) => ({ code })))).toThrow('nothing was changed');
  expect(run(needed.slice(1).map(({ code }) => ({ code, node: 'shop' })))).toThrow('nothing was changed');
  expect(run(needed.map(({ code }) => ({ code, node: 'shop' })))).not.toThrow();
});

it('--allow skip-hooks needs the name of the add-on', () => {
  const consents = {
    allowed: [{ code: 'skip-hooks', node: 'shop' }, { code: 'skip-hooks' }, { code: 'remove-addon', node: 'other' }],
  };
  expect(() => checkConsents({ nodes: [] }, consents)).not.toThrow();
  expect([addonsWithoutHooks({ kind: 'run', consents }), addonsWithoutHooks(PREVIEW)]).toEqual([['shop'], []]);
});

it('manifests are read as Kubernetes reads them', () => {
  const [read] = parseObjects(
    object('v1', 'Pod', 'spec: { mode: 0644, enabled: yes, day: 2026-01-31, time: 12:30, sign: = }'),
    { addon: 'a', file: 'x' },
  );
  expect(read?.['spec']).toEqual({ mode: 420, enabled: true, day: '2026-01-31', time: '12:30', sign: '=' });
});

it.each([
  ['.', '.'],
  ['e2', 'e2'],
  ['12e45678', '12e45678'],
  ['0x_', '0x_'],
  ['0o17', 15],
  ['1.50', 1.5],
  ['1e3', 1000],
])('the plain value %s is read as %j, as Kubernetes does', (written, read) => {
  expect(parseObjects(object('v1', 'Pod', `value: ${written}`), { addon: 'a', file: 'x' })[0]?.['value']).toBe(read);
});

it('an object from kubectl get loses the fields of its old cluster', async () => {
  const exported =
    'apiVersion: v1\nkind: ConfigMap\nmetadata: ' +
    '{ name: one, uid: u1, resourceVersion: "5", generation: 2, creationTimestamp: null, managedFields: [{}] }';
  const { given } = await plan(entriesOf(ONE, { 'a/x.yaml': exported }).entries);
  expect(JSON.parse(String(given.get(addonSlot('a', 'objects').slot)))).toEqual({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'one', namespace: 'default' },
  });
});

it("an editor's hidden link is ignored, but no other broken link", async () => {
  const { entries, file } = entriesOf(ONE, { 'a/x.yaml': CRD });
  symlinkSync('nowhere', join(dirname(file), 'a', '.#x.yaml'));
  expect((await plan(entries)).work).toHaveLength(1);
  symlinkSync('nowhere', join(dirname(file), 'a', 'shared'));
  await expect(plan(entries)).rejects.toThrow('shared cannot be read');
});

it('the plan names an item of ignore that matches no object', async () => {
  const ignore = ['kind: pod', 'kind: Pod', 'kind: Pod, name: two']
    .map((objects) => `{ ${objects}, fields: [spec.priority] }`)
    .join(', ');
  const { changes } = await plan(
    entriesOf(`{ manifests: { a: { path: a, ignore: [${ignore}] } } }`, { 'a/x.yaml': pod('image: "web:1"') }).entries,
  );
  expect(changes[0]?.notes).toEqual([
    'ignore has no effect for pod, because the add-on has no such object',
    expect.stringContaining('for Pod two,'),
  ]);
});

it('a backup gets local charts, values and the bases of kustomizations, and no secret values', async () => {
  const addons =
    '{ charts: { shop: { chart: shop, valuesFiles: [values.yaml], secretValues: { key: { fromFile: key } } } }, ' +
    'manifests: { a: { path: a }, gone: { path: gone } } }';
  const files = {
    'shop/Chart.yaml': '',
    'shop/.git/HEAD': '',
    'values.yaml': '',
    key: 'x',
    'a/kustomization.yaml': 'resources: [../../base]',
    '../base/kustomization.yaml': 'resources: [x.yaml]',
    '../base/x.yaml': '',
  };
  const { entries, file } = entriesOf(addons, files);
  const said: string[] = [];
  const paths = [...(await backedUpFiles(entries, file, (line) => said.push(line))).keys()];
  expect(paths.sort()).toEqual([
    'cluster/a/kustomization.yaml',
    'cluster/outside/base/kustomization.yaml',
    'cluster/outside/base/x.yaml',
    'cluster/shop/Chart.yaml',
    'cluster/values.yaml',
  ]);
  expect(said).toEqual([expect.stringContaining('the backup lacks the files of add-on gone')]);
});

it.each([
  ['nginx', 'docker.io/library/nginx:latest'],
  ['rancher/local-path:v1', 'docker.io/rancher/local-path:v1'],
  ['localhost:5000/web:1', 'localhost:5000/web:1'],
  [`quay.io/cilium/cilium:v1@sha256:${'a'.repeat(64)}`, `quay.io/cilium/cilium@sha256:${'a'.repeat(64)}`],
])('the runtime knows %s as %s', (written, full) => expect(fullImageName(written)).toBe(full));

it.each([
  ['a network plugin', true, [expect.stringContaining('this preset is untested')]],
  ['another preset', false, []],
])('says whether the preset of %s is untested', async (_name, isNetwork, notes) => {
  const [entry] = entriesOf(ONE, { 'a/x.yaml': CRD }).entries;
  expect((await plan([{ ...entry!, isPreset: true, isNetwork }])).changes[0]?.notes).toEqual(notes);
});
