import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { readInputs, secretTree, type AddonInputs } from '../../../../addons/run/addon-inputs.ts';
import { parseObjects } from '../../../../addons/run/parse-objects.ts';
import { renderAddon } from '../../../../addons/run/render-addon.ts';
import type { RenderTarget } from '../../../../addons/run/rendering.ts';
import { readClusterFile } from '../../../../app/files/cluster-file.ts';
import { parsePluginState } from '../../../../facts/probes/plugin-state.ts';
import { stableKinds } from '../../../../model/api-kinds.ts';
import { below, type ApiObject } from '../../../../model/api-object.ts';
import { clusterText } from '../../../../spec/testing/cluster-texts.ts';
import { mergeTrees } from '../../../../util/merge-trees.ts';
import { draftHandOver, type HandOverDraft } from './draft-hand-over.ts';
import type { Installed } from './find-installed.ts';
import { HandOverFiles } from './hand-over-files.ts';
import { KNOWN_ADDONS } from './known-addons.ts';

const folder = mkdtempSync(join(tmpdir(), 'kw-hand-over-'));
afterAll(() => rmSync(folder, { recursive: true }));
const FILE = join(folder, 'prod/cluster.yaml');
const ADOPTED = clusterText({ spec: 'network: { plugin: none } # mine\ndns: { provider: none }' });
const load = (text: string) => readClusterFile(FILE, undefined, { text });

async function draftOf(name: string, found: Partial<Installed>, text = ADOPTED): Promise<HandOverDraft> {
  const known = KNOWN_ADDONS.find((each) => each.name === name)!;
  const workload = { apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: { name } };
  const installed = [{ known, name, namespace: 'kube-system', workload, objects: [workload], ...found }];
  return draftHandOver(
    await load(text),
    { installed, staying: [] },
    { records: {}, secretsFolder: join(folder, 'own') },
  );
}

it('a release keeps all its values, and those that reach a Secret leave the folder', async () => {
  const config = {
    mode: 'Off',
    login: 'hidden-1',
    encoded: Buffer.from('hidden-2').toString('base64'),
    lines: 'hidden-3\nhidden-4\n',
    peers: [{ key: 'hidden-5' }],
    '../../out': 'hidden-6',
    adminPassword: 'hidden-7',
  };
  const stringData = { url: 'a:hidden-1@b', key: 'hidden-2', file: '  hidden-3\n  hidden-4\nhidden-5 hidden-6' };
  const manifest = JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'x' }, stringData });
  const chart = { metadata: { version: '1.19.6' }, values: { image: { tag: 'v1.19.6' } } };
  const { text, files } = await draftOf('cilium', {
    revision: { chart, manifest, config: { ...config, ...chart.values } },
  });
  const open = files.filter(({ path }) => path.startsWith('./'));
  expect(open.map((file) => file.text)).toEqual(['mode: "Off"\nupgradeCompatibility: "1.19"\n']);
  const entries = (await load(text)).cluster.addonSpecs!;
  const inputs = await new HandOverFiles(FILE, files).withCopies(entries, ([entry]) => readInputs(entry!, undefined));
  expect(inputs.secrets.map(({ path }) => path.join())).toEqual(['adminPassword', 'encoded', 'login']);
  expect(mergeTrees(inputs.values, secretTree(inputs.secrets))).toEqual({ ...config, upgradeCompatibility: '1.19' });
});

it.each([
  [{ adminPassword: 'hidden' }, 1],
  [{ mode: 'Off' }, 0],
])('asks for a copy of the secret values only if there are some: %j', async (config, count) => {
  const { notes } = await draftOf('cilium', { revision: { chart: { metadata: { version: '1.19.6' } }, config } });
  expect(notes.filter((note) => note.includes(`keep a copy of ${join(folder, 'own')},`))).toHaveLength(count);
});

async function committedValues(config: object): Promise<string> {
  const { files } = await draftOf('cilium', { revision: { chart: { metadata: { version: '1.19.6' } }, config } });
  return files.find(({ path }) => path.endsWith('/values.yaml'))!.text;
}

const ENV = [{ name: 'ETCD_PASSWORD', value: '471147' }];

it.each([
  { extraEnv: ENV },
  { extraEnv: [{ name: 'HTTPS_PROXY', value: 'http://ops:471147@proxy:3128' }] },
  { env: { AWS_SECRET_ACCESS_KEY: '471147' } },
  { proxy: 'http://ops:471147@proxy:3128' },
  { proxy: 'ops:471147@proxy:3128' },
  { oidc: { clientSecret: '471147' } },
  { extraArgs: ['--etcd-password=4711'] },
  { extraArgs: ['--etcd-password', '4711'] },
  { config: 'user: ops\npassword: 471147\n' },
])('a credential that reaches no Secret leaves the folder too: %j', async (config) => {
  expect(await committedValues(config)).not.toContain('4711');
});

it.each([
  { extraEnv: [{ name: 'A_TOKEN', valueFrom: { secretKeyRef: { name: 'a4711', key: 'token' } } }] },
  { tls: { existingSecret: 'a4711' } },
  { extraArgs: ['--token-file=/a4711', '--use-token', '--v=4711'] },
  { image: { override: 'quay.io/a:v1@sha256:4711' } },
  { proxy: 'http://proxy:4711' },
])('a value without a credential stays: %j', async (config) => {
  expect(await committedValues(config)).toContain('4711');
});

const agentWith = (fields: object): ApiObject => ({
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  metadata: { name: 'flannel' },
  spec: { template: { spec: { containers: [{ name: 'main', ...fields }] } } },
});
const settings = (data: object): ApiObject => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' }, data });

it.each([
  ['DaemonSet flannel: the variable ETCD_PASSWORD of the container main', agentWith({ env: ENV })],
  ['DaemonSet flannel: args of the container main', agentWith({ args: ['--etcd-password', '471147'] })],
  ['DaemonSet flannel: command of the container main', agentWith({ command: ['a', '--to=http://ops:471147@b'] })],
  ['ConfigMap a: the key cni', settings({ cni: '{ "etcd_password": "471147" }' })],
  ['ConfigMap a: the key api-token', settings({ 'api-token': '471147' })],
])('stops before it drafts a file with a credential, and names only its place: %s', async (place, object) => {
  await expect(draftOf('flannel', { objects: [object] })).rejects.toMatchObject({ code: 'refused', details: [place] });
  // Nothing is written for an add-on that has its entry.
  const { text } = await draftOf('flannel', {});
  expect(await draftOf('flannel', { objects: [object] }, text)).toMatchObject({ files: [], names: ['flannel'] });
});

it.each([
  agentWith({ env: [{ name: 'ETCD_PASSWORD', valueFrom: { secretKeyRef: { name: 'etcd', key: 'password' } } }] }),
  agentWith({ args: ['--etcd-password=$(ETCD_PASSWORD)', '--token', '$(TOKEN)', '--to=http://ops:$(PASSWORD)@b'] }),
  agentWith({ env: [{ name: 'USE_TOKEN', value: 'true' }] }),
  settings({ cni_network_config: '{ "policy": { "k8s_auth_token": "__SERVICEACCOUNT_TOKEN__" } }' }),
  settings({ kubeconfig: 'tokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token' }),
  settings({ Corefile: '# basic configuration\npassword: {$PASSWORD}', etcd_key: '/calico-secrets/key.pem' }),
])('writes manifests that only refer to a credential: %j', async (object) =>
  expect((await draftOf('flannel', { objects: [object] })).files).toHaveLength(1),
);

it('texts of objects stay texts, and fields of the server go', async () => {
  const texts = ['Off', 'y', '0644', '0o7', '1e3', '1_0', '1:30', '~', '2026-01-01', '', ' a\n\tb \n', '---\n', '<<'];
  const data = Object.fromEntries(texts.map((text, index) => [`key${index}`, text]));
  const written: ApiObject = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'coredns' }, data };
  const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': '{}' };
  const live = { ...written, metadata: { name: 'coredns', uid: '1', annotations }, status: {} };
  const { files } = await draftOf('coredns', { objects: [live] });
  expect(parseObjects(files[0]!.text, { addon: 'coredns', file: 'x', isHandWritten: true })).toEqual([written]);
});

it('a second run keeps the entry, and no run takes or overwrites other files', async () => {
  const { text, files } = await draftOf('flannel', {});
  expect(text).toContain('{ plugin: addon } # mine');
  expect(await draftOf('flannel', {}, text)).toMatchObject({ text, files: [], names: ['flannel'] });
  const placed = new HandOverFiles(FILE, files);
  await placed.write();
  await placed.refuseOthers();
  const others = ['flannel.yaml', 'more.yml'].map((name) => join(folder, 'prod/addons/flannel', name));
  for (const path of others) writeFileSync(path, 'mine');
  await expect(placed.refuseOthers()).rejects.toMatchObject({ code: 'refused', details: others });
});

it("only the printed edit of Calico's file restarts its agents, and ends the notice", async () => {
  const config = '{\n  "plugins":[\n    {\n              "type": "calico",\n        "log_level": "info"\n    }\n  ]\n}';
  const map = {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'calico-config' },
    data: { cni_network_config: config },
  };
  const template = { metadata: { annotations: { own: 'a' } }, spec: { containers: [{ name: 'calico-node' }] } };
  const agents = { apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: { name: 'calico-node' }, spec: { template } };
  const { text, files } = await draftOf('calico', { objects: [agents, map] });
  const { addonSpecs } = (await load(text)).cluster;
  const applied = async (yaml: string) => {
    const inputs = {
      entry: addonSpecs![0]!,
      files: new Map([['calico.yaml', Buffer.from(yaml)]]),
    } as unknown as AddonInputs;
    const { others } = await renderAddon(inputs, { kinds: stableKinds } as RenderTarget, undefined as never);
    const sections = new Map([
      ['plugin', JSON.stringify(others[0])],
      ['plugin.exit', '0'],
    ]);
    return [below(others[1], 'spec', 'template'), parsePluginState(sections)];
  };
  const written = files[0]!.text;
  expect(await applied(written)).toEqual([template, { plugin: { startsPodsEarly: true } }]);
  const annotations = { own: 'a', 'kubewright.dev/cni-config': expect.any(String) as unknown };
  expect(
    await applied(written.replace(/( +)"type": "calico",\n/, '$&$1"policy_setup_timeout_seconds": 30,\n')),
  ).toEqual([{ ...template, metadata: { annotations } }, {}]);
});
