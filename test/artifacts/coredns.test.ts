import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Action } from '../../src/actions/action.ts';
import { kindOf } from '../../src/actions/kinds.ts';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { ADMIN_CONF } from '../../src/facts/kubernetes-paths.ts';
import { JOB_CHECK } from '../../src/facts/upgrade/kubeadm-checks.ts';
import { corefileWith, defaultCorefile } from '../../src/model/corefile.ts';
import type { ClusterScoped } from '../../src/model/scope.ts';
import { upgradeCoreDns } from '../../src/actions/kinds/coredns-shell.ts';
import { LocalPrograms } from './local-programs.ts';

const local = new LocalPrograms();
const KUBEADM = [
  {
    apiVersion: 'kubeadm.k8s.io/v1beta4',
    kind: 'InitConfiguration',
    localAPIEndpoint: { advertiseAddress: '192.0.2.1' },
    nodeRegistration: { criSocket: 'unix:///run/none.sock' },
  },
  {
    apiVersion: 'kubeadm.k8s.io/v1beta4',
    kind: 'ClusterConfiguration',
    kubernetesVersion: defaultVersion,
    networking: { serviceSubnet: '10.96.0.0/16', dnsDomain: 'corp.local' },
  },
];
const config = [{ text: 'config' }];
const values = { config: KUBEADM.map((document) => JSON.stringify(document)).join('\n---\n') };

const system = (...words: readonly string[]): string => local.kubectl('-n', 'kube-system', ...words);
const field = (object: string, path: string): string => system('get', object, '-o', `jsonpath={${path}}`);
const corefile = (): string => field('configmap/coredns', '.data.Corefile');
const CONTAINER = '.spec.template.spec.containers[0]';

async function run(action: Action, more: Readonly<Record<string, string>> = {}): Promise<void> {
  const { exitCode, output } = await local.run(action, { ...values, ...more });
  expect(exitCode, output).toBe(0);
}

beforeAll(async () => {
  await local.prepare();
  const made = await ensureArtifacts(release(defaultVersion), ['kubeadm'], { signal: new AbortController().signal });
  local.root.standIn('kubeadm', `exec '${made.get('kubeadm')!.path}' "$@"`);
  execFileSync('openssl', ['genrsa', '-out', local.at('sa.key'), '2048'], { stdio: 'ignore' });
  await local.serve({
    'service-account-issuer': 'https://demo',
    'service-account-key-file': local.at('sa.key'),
    'service-account-signing-key-file': local.at('sa.key'),
  });
});

afterAll(() => local.remove());

it("creates kubeadm's CoreDNS at another address, with the Corefile that plans expect", async () => {
  await run({ kind: 'kubeadm-addon', addon: 'coredns', config });
  await run({ kind: 'dns-address', address: '10.96.0.3', config });
  expect(field('service/kube-dns', '.spec.clusterIP')).toBe('10.96.0.3');
  expect(corefile()).toBe(defaultCorefile('corp.local'));
});

it('tries the Service that it creates', () => {
  const writes = kindOf({ kind: 'dns-address', address: '10.96.0.3', config }).writes({ texts: {}, nodes: {} });
  const tried = writes.find(({ verb, object }) => verb === 'create' && object.kind === 'Service');
  expect(JSON.parse(system('get', 'service/kube-dns', '-o', 'json'))).toMatchObject(tried!.body as object);
});

it('keeps replicas, resources and volumes when it applies its own changes, repairs CoreDNS or upgrades it', async () => {
  const template = {
    spec: {
      volumes: [{ name: 'zones', emptyDir: {} }],
      containers: [{ name: 'coredns', resources: { limits: { memory: '512Mi' } } }],
    },
  };
  system('patch', 'deployment/coredns', '-p', JSON.stringify({ spec: { replicas: 4, template } }));
  const objects =
    'apiVersion: apps/v1\nkind: Deployment\n' +
    'metadata: { name: coredns, namespace: kube-system }\nspec:\n  replicas: 2\n';
  await run(
    {
      kind: 'objects',
      title: 'spread',
      objects: { text: 'objects' },
      digestHolder: 'kube-system/Deployment/coredns',
      digest: 'd',
    },
    { objects },
  );
  system('delete', 'serviceaccount/coredns');
  await run({ kind: 'kubeadm-addon', addon: 'coredns', dnsAddress: '10.96.0.3', config });
  const upgrade = upgradeCoreDns(config, 'coredns:next')
    .replaceAll(ADMIN_CONF, local.root.at(ADMIN_CONF))
    .replaceAll('/run/kubewright', local.root.at('run'));
  execFileSync('sh', ['-eu', '-c', upgrade], {
    env: { PATH: `${local.root.at('bin')}:/usr/bin:/bin`, KW_IN: local.root.at('in') },
    stdio: 'pipe',
  });
  expect(
    field(
      'deployment/coredns',
      `.spec.replicas} {${CONTAINER}.resources.limits.memory} {${CONTAINER}.image} {..volumes[*].name`,
    ),
  ).toBe('4 512Mi coredns:next zones config-volume');
  expect(field('serviceaccount/coredns', '.metadata.name')).toBe('coredns');
});

it('changes the Corefile and the resources, and puts both back if a new pod ends again and again', async () => {
  const change = async (extraPlugins: string, memory: string, isProven: boolean) => {
    const was = corefile();
    const { text } = corefileWith(was, { extraPlugins: extraPlugins as ClusterScoped<string> }) as {
      readonly text: string;
    };
    const containers = [{ name: 'coredns', resources: { $patch: 'replace', limits: { memory } } }];
    const patch = JSON.stringify({
      metadata: { annotations: { 'kubewright.dev/dns-fields': 'resources' } },
      spec: { template: { spec: { containers } } },
    });
    const action: Action = {
      kind: 'dns-settings',
      changes: [],
      corefile: { text, was, content: { text: 'corefile' } },
      patch: { text: 'patch' },
      fields: 'resources',
      isProven,
    };
    return { text, ...(await local.run(action, { corefile: text, patch })) };
  };
  const first = await change('log . "\\" $HOME é {remote}"\n\t# a tab', '1024Mi', false);
  expect(first.exitCode, first.output).toBe(0);
  expect([corefile(), field('deployment/coredns', `${CONTAINER}.resources`)]).toEqual([
    first.text,
    '{"limits":{"memory":"1Gi"}}',
  ]);

  // kubectl would not restart a paused Deployment.
  system('rollout', 'pause', 'deployment/coredns');
  // No kubelet runs here, so a stand-in lists the new pod.
  const before = field('deployment/coredns', '.metadata.annotations} {.spec');
  const real = readFileSync(local.root.at('bin', 'kubectl'), 'utf8').trim().split('\n').at(-1) ?? '';
  local.root.standIn(
    'kubectl',
    `case "$*" in *' rollout status '*) : > ${local.root.at('restarted')}; exit 1 ;; ` +
      `*' get pods '*) [ ! -e ${local.root.at('restarted')} ] || echo 'new false 2'; exit ;; esac\n${real}`,
  );
  expect(await change('nonsense', '2Gi', true)).toMatchObject({
    exitCode: 1,
    output: expect.stringContaining('kubewright restored the old ones'),
  });
  expect([corefile(), field('deployment/coredns', '.metadata.annotations} {.spec')]).toEqual([first.text, before]);
});

it("sees before an upgrade whether the API server rejects kubeadm's Job", () => {
  const shell = JOB_CHECK.shell
    .replaceAll(ADMIN_CONF, local.root.at(ADMIN_CONF))
    .replaceAll('/run/kubewright', local.root.at('run'))
    .replaceAll('/etc/kubernetes/controller', '/nowhere/');
  const ask = () =>
    spawnSync('sh', ['-c', shell], {
      encoding: 'utf8',
      env: { PATH: `${local.root.at('bin')}:/usr/bin:/bin`, d: local.root.at('in') },
    });
  system('create', 'serviceaccount', 'default');
  expect(ask()).toMatchObject({ status: 0, stdout: '', stderr: '' });
  local.kubectl('label', 'namespace', 'kube-system', 'pod-security.kubernetes.io/enforce=restricted');
  expect(ask()).toMatchObject({ status: 0, stdout: expect.stringContaining('violates PodSecurity') });
  expect(system('get', 'jobs,pods', '-o', 'name')).toBe('');
});
