import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { sha256 } from '../../util/sha256.ts';
import { readFiles } from './read-files.ts';

const CA = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
const HEAD = 'apiVersion: apiserver.config.k8s.io/v1\nkind: ';
const AUTHORIZATION = `${HEAD}AuthorizationConfiguration
authorizers:
  - { type: Node, name: node } # first
  - { type: RBAC, name: rbac }
  - { type: Webhook, webhook: { connectionInfo: { kubeConfigFile: /etc/kubernetes/hook.conf } } }
`;
const hook = (token: string): string =>
  JSON.stringify({
    clusters: [{ cluster: { 'certificate-authority': 'ca.crt' } }],
    users: [{ user: { token, 'client-key': '/etc/kubernetes/pki/apiserver.key' } }],
  });

function read(named: Parameters<typeof readFiles>[0]['named'], texts: Readonly<Record<string, string>>) {
  return readFiles({
    cluster: 'demo',
    named,
    absolute: (path) => `/work/${path}`,
    read: (path) => (path in texts ? { text: texts[path]!, isSecret: false } : { why: 'none' }),
  });
}

const withHook = (token: string) =>
  read(
    { authorization: 'a/authz.yaml' },
    { '/work/a/authz.yaml': AUTHORIZATION, '/work/a/hook.conf': hook(token), '/work/a/ca.crt': CA },
  );

it('follows references, and writes the paths on control planes into them', () => {
  const { files, sources, findings } = withHook('hunter2');
  const [ca, kubeconfig, authorization] = files;
  expect(findings).toEqual([]);
  expect(files.map(({ key }) => key)).toEqual([undefined, undefined, 'authorization']);
  expect(authorization?.text).toBe(AUTHORIZATION.replace('/etc/kubernetes/hook.conf', kubeconfig!.path));
  expect(JSON.parse(sources.secrets.get(kubeconfig!.path)!)).toEqual(
    JSON.parse(hook('hunter2').replace('ca.crt', ca!.path)),
  );
});

it('shows neither a secret nor its plain digest, and gives all files above it new names when it changes', () => {
  const [before, after] = [withHook('hunter2'), withHook('hunter3')];
  const [text = ''] = before.sources.secrets.values();
  for (const needle of ['hunter2', sha256(text).slice(0, 8)])
    expect(JSON.stringify(before.files)).not.toContain(needle);
  expect(before.files.map(({ path }, index) => path === after.files[index]?.path)).toEqual([true, false, false]);
});

it('says which lines are missing for anonymous requests', () => {
  const text =
    `${HEAD}AuthenticationConfiguration\nanonymous:\n  enabled: true\n` +
    '  conditions: [{ path: /livez }, { path: /readyz }]\n';
  expect(read({ authentication: 'a.yaml' }, { '/work/a.yaml': text }).findings).toMatchObject([
    {
      message: expect.stringContaining('/work/a.yaml:4 denies'),
      fix:
        'add these lines to anonymous.conditions: ' +
        '"- path: /healthz", "- path: /api/v1/namespaces/kube-public/configmaps/cluster-info"',
    },
  ]);
});

it.each(['', 'anonymous: { enabled: true }'])('accepts anonymous requests to all paths: %j', (line) => {
  expect(read({ authentication: { content: `${HEAD}AuthenticationConfiguration\n${line}` } }, {}).findings).toEqual([]);
});

it.each(['', 'clientConnection:', 'clientConnection: { qps: 9 }'])('gives the scheduler its kubeconfig: %j', (line) => {
  const [file] = read(
    { scheduler: { content: `apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n${line}` } },
    {},
  ).files;
  expect(parse(file!.text!)).toMatchObject({
    clientConnection: { kubeconfig: '/etc/kubernetes/scheduler.conf' },
    enableProfiling: false,
  });
});

it('repeats nothing of a file that it rejects', () => {
  const { findings } = read(
    { auditWebhook: 'a.conf', tokenWebhook: { content: hook('hunter2') } },
    { '/work/a.conf': 'token: "hunter2\n' },
  );
  expect(findings.map(({ code }) => code)).toEqual(['file-content-invalid', 'secret-written']);
  expect(JSON.stringify(findings)).not.toContain('hunter2');
});

it('takes about as long for many keys in one map as in many maps', () => {
  const cpuTime = (prefix: string): number => {
    const keys = Array.from({ length: 20_000 }, (_, index) => `${prefix}key${index}: 1\n`).join('');
    const before = process.cpuUsage();
    expect(read({ tracing: { content: `${HEAD}TracingConfiguration\nall:\n${keys}` } }, {}).findings).toEqual([]);
    return process.cpuUsage(before).user;
  };
  const inManyMaps = cpuTime('- ');
  expect(cpuTime('  ')).toBeLessThan(2 * inManyMaps);
}, 60_000);

it.each([
  ['auditPolicy', 'Policy', 'audit.k8s.io/v1beta1', 'audit.k8s.io/v1'],
  ['scheduler', 'KubeSchedulerConfiguration', 'kubescheduler.config.k8s.io/v1beta3', 'kubescheduler.config.k8s.io/v1'],
  ['admission', 'AdmissionConfiguration', 'apiserver.config.k8s.io/v1alpha1', 'apiserver.k8s.io/v1alpha1'],
  ['authentication', 'AuthenticationConfiguration', 'v1', 'apiserver.config.k8s.io/v1beta1'],
])('%s: rejects a %s of %s at its line, and accepts %s', (key, kind, wrong, right) => {
  const findingsFor = (version: string): unknown =>
    read({ [key]: 'a.yaml' }, { '/work/a.yaml': `kind: ${kind}\napiVersion: ${version}\n` }).findings;
  expect(findingsFor(wrong)).toMatchObject([{ message: expect.stringContaining('a.yaml:2 has an apiVersion') }]);
  expect(findingsFor(right)).toEqual([]);
});
