import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { readControlPlaneFile } from '../../src/app/files/read-control-plane-file.ts';
import { issueLogin } from '../../src/app/kubeconfigs/issue-login.ts';
import { FILE_FLAGS } from '../../src/model/control-plane-files.ts';
import { readFiles } from '../../src/spec/files/read-files.ts';
import { authenticationFor, startOidcServer, type OidcServer } from '../lab-support/oidc-server.ts';
import { readOn } from './local-control-plane.ts';
import { LocalPrograms } from './local-programs.ts';
import { RSA_KEY, selfSigned } from '../lab-support/openssl.ts';

const local = new LocalPrograms();
const { root } = local;
const at = (name: string): string => local.at(name);
const CONFIG = 'apiserver.config.k8s.io/v1';
let oidc: OidcServer;
let flags: Readonly<Record<string, string>> = {};

const url = (): string => `https://127.0.0.1:${local.ports.api}`;

/** Does not block this process, in which the identity provider runs. */
async function ask(path: string, ...words: readonly string[]): Promise<string> {
  return (
    await promisify(execFile)('curl', ['-sk', '--noproxy', '*', '-w', '\n%{http_code}', ...words, `${url()}${path}`])
  ).stdout;
}

const whoIs = (...login: readonly string[]): Promise<string> =>
  ask(
    '/apis/authentication.k8s.io/v1/selfsubjectreviews',
    '--json',
    '{"apiVersion":"authentication.k8s.io/v1","kind":"SelfSubjectReview"}',
    ...login,
  );

/** Puts the files where a control plane has them, and returns the flags that name them. */
function install(documents: Readonly<Record<string, object>>): Readonly<Record<string, string>> {
  for (const [name, document] of Object.entries(documents)) writeFileSync(at(name), stringify(document));
  const named = Object.fromEntries(
    Object.keys(documents).flatMap((name) => (name in FILE_FLAGS ? [[name, name]] : [])),
  );
  const { files, sources, findings } = readFiles({ cluster: 'demo', named, absolute: at, read: readControlPlaneFile });
  expect(findings).toEqual([]);
  for (const { path, text: shown } of files) {
    mkdirSync(dirname(root.at(path)), { recursive: true });
    writeFileSync(
      root.at(path),
      (shown ?? sources.secrets.get(path) ?? '').replaceAll('/etc/kubewright', root.at('/etc/kubewright')),
    );
  }
  return Object.fromEntries(
    files.flatMap(({ key, path }) => (key === undefined ? [] : [[FILE_FLAGS[key].flag, root.at(path)]])),
  );
}

function documents(): Readonly<Record<string, object>> {
  const cluster = { server: `${oidc.issuer}/hook`, 'certificate-authority': 'oidc-ca.crt' };
  const hook = {
    clusters: [{ name: 'a', cluster }],
    users: [{ name: 'a', user: { token: 'hunter2' } }],
    contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
    'current-context': 'a',
  };
  const connectionInfo = { type: 'KubeConfigFile', kubeConfigFile: '/etc/kubernetes/hook.conf' };
  const webhook = { timeout: '1s', failurePolicy: 'NoOpinion', subjectAccessReviewVersion: 'v1', connectionInfo };
  const authorizers = [
    ...['Node', 'RBAC'].map((type) => ({ type, name: type.toLowerCase() })),
    { type: 'Webhook', name: 'hook', webhook },
  ];
  return {
    'hook.conf': hook,
    'pods.yaml': {
      apiVersion: 'pod-security.admission.config.k8s.io/v1',
      kind: 'PodSecurityConfiguration',
      defaults: { enforce: 'restricted' },
      exemptions: { namespaces: ['kube-system'] },
    },
    authentication: authenticationFor(oidc),
    authorization: { apiVersion: CONFIG, kind: 'AuthorizationConfiguration', authorizers },
    admission: {
      apiVersion: CONFIG,
      kind: 'AdmissionConfiguration',
      plugins: [{ name: 'PodSecurity', path: 'pods.yaml' }],
    },
    auditPolicy: {
      apiVersion: 'audit.k8s.io/v1',
      kind: 'Policy',
      rules: [{ level: 'Metadata', users: ['oidc:alice'] }],
    },
    auditWebhook: hook,
  };
}

beforeAll(async () => {
  await local.prepare();
  oidc = await startOidcServer(at(''), '127.0.0.1');
  selfSigned('/CN=ca', { key: at('ca.key'), certificate: at('ca.crt'), type: RSA_KEY, days: 9 });
  flags = {
    'etcd-servers': local.startEtcd(),
    'secure-port': String(local.ports.api),
    'bind-address': '127.0.0.1',
    'advertise-address': '10.9.9.9',
    'cert-dir': root.at('api'),
    'token-auth-file': at('tokens.csv'),
    'client-ca-file': at('ca.crt'),
    'service-account-issuer': 'https://kubernetes.default.svc.cluster.local',
    'service-account-key-file': at('ca.key'),
    'service-account-signing-key-file': at('ca.key'),
    'disable-admission-plugins': 'ServiceAccount',
    'audit-log-path': at('audit.log'),
  };
  local.start('kube-apiserver', { ...flags, ...install(documents()) });
  await local.waitFor('the API server', () => local.kubectl('get', '--raw', '/readyz') === 'ok');
});

afterAll(async () => {
  await oidc[Symbol.asyncDispose]();
  await local.remove();
});

it('a real API server takes the login of a real identity provider with a private CA, and audits it', async () => {
  const header = `Authorization: Bearer ${await oidc.login('alice')}`;
  const user = await local.daemons.pollUntil(
    () => whoIs('-H', header).then((answer) => (answer.endsWith('201') ? answer : undefined)),
    { what: 'the login', deadlineMs: 60_000, everyMs: 500 },
  );
  expect(user).toMatch(/"oidc:alice"[^]*"oidc:developers"/);
  await local.waitFor('the event', () => readFileSync(at('audit.log'), 'utf8').includes('oidc:alice'));
});

it('answers anonymous requests only to the paths that the check demands', async () => {
  const statuses = await Promise.all(
    ['/readyz', '/livez', '/healthz', '/version'].map(async (path) => (await ask(path)).slice(-3)),
  );
  expect(statuses).toEqual(['200', '200', '200', '401']);
});

it('finds the file that the admission configuration refers to', () => {
  expect(() => local.kubectl('run', 'plain', '--image=plain')).toThrow(/violates PodSecurity "restricted/);
});

it('takes a short-lived login with any name, without a controller manager', async () => {
  const { certificate, key, expires } = await issueLogin(
    { read: async (script) => readOn(local, script) },
    readFileSync(at('ca.crt'), 'utf8'),
    { user: "Zoë O'Hara", groups: ['ops', 'a/b'], seconds: 3600 },
    new AbortController().signal,
  );
  writeFileSync(at('login.pem'), certificate + key);
  expect(await whoIs('--cert', at('login.pem'))).toMatch(/"Zoë O'Hara"(?=[^]*"a\/b")(?=[^]*"ops")/);
  expect(Math.abs(expires.getTime() - Date.now() - 3_600_000)).toBeLessThan(120_000);
});

it('ends at its start with a broken file, and says why', async () => {
  const broken = local.start(
    'kube-apiserver',
    {
      ...flags,
      'secure-port': local.ports.manager,
      ...install({ authentication: { ...authenticationFor(oidc), jwts: [] } }),
    },
    { mayEnd: true },
  );
  const { exitCode, messages } = await broken.ended;
  expect([exitCode, messages]).toEqual([1, expect.stringContaining('jwts')]);
});
