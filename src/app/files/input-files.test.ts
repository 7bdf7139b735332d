import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { fakeStep } from '../../engine/testing/fake-world.ts';
import { doing, tryRun } from '../../engine/testing/try-run.ts';
import type { AppError } from '../../errors/app-error.ts';
import { clusterText } from '../../spec/testing/cluster-texts.ts';
import { readClusterFile } from './cluster-file.ts';
import { operatorSecrets, secretOf } from './operator-secrets.ts';

const root = mkdtempSync(join(tmpdir(), 'kw-input-'));
afterAll(() => rmSync(root, { recursive: true }));

function written(name: string, content: string | Buffer): string {
  writeFileSync(join(root, name), content);
  return join(root, name);
}

/** The warnings or the error about a cluster file. */
const outputFor = (spec: string, encoding: BufferEncoding = 'utf8'): Promise<string> =>
  readClusterFile(written('cluster.yaml', Buffer.from(clusterText({ spec }), encoding)), undefined, {
    secrets: true,
  }).then(
    ({ warnings }) => warnings.join('\n'),
    ({ message, details }: AppError) => [message, ...details].join('\n'),
  );
const values = (text: string): string => `addons: { charts: { a: { chart: ./a, values: ${text} } } }`;
const POLICY = 'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{ level: Metadata }]\n';
const webhook = (login: string): string => `apiVersion: v1
kind: Config
clusters: [{ name: a, cluster: { server: https://audit.example/abc } }]
users: [{ name: a, user: { ${login} } }]
contexts: [{ name: a, context: { cluster: a, user: a } }]
current-context: a
`;
const secretIn = (path: string): string => secretOf({ from: 'file', path }, 'it', 'any text');

it.each(['3082fffe804142', '70e473730a', '4100c3fe80414243'])('rejects the secret %s, which is no text', (hex) => {
  expect(() => secretIn(written('key.bin', Buffer.from(hex, 'hex')))).toThrow(
    'key.bin cannot be used: line 1 is not UTF-8',
  );
});

it('keeps every character inside a secret', () => {
  const secret = ' a\r\n\0\uFFFD\uFEFFe\u0301 # ';
  expect(secretIn(written('secret', `${secret}\n`))).toBe(secret);
});

it('rejects a huge secret', () => {
  truncateSync(written('huge', ''), 5e6);
  expect(() => secretIn(join(root, 'huge'))).toThrow('more than 4 MiB');
});

it('accepts another encoding only in the comments of a cluster file', async () => {
  expect(await outputFor('# München', 'latin1')).toBe('');
  expect(await outputFor(values('{ a: "# München" }'), 'latin1')).toContain('line 7 is not UTF-8');
});

it.each([
  ['os: { files: { /etc/a.conf: { source: a.conf } } }', 'a = 1\n# München\n', 'a.conf cannot be read: line 2'],
  [
    'controlPlane: { files: { auditWebhook: hook.yaml, auditPolicy: policy.yaml } }',
    'a #ü',
    'a.conf cannot be read: line 1',
  ],
])('rejects another encoding after a # in a file that is no YAML: %s', async (spec, text, words) => {
  written('a.conf', Buffer.from(text, 'latin1'));
  written('hook.yaml', webhook('tokenFile: a.conf'));
  written('policy.yaml', POLICY);
  expect(await outputFor(spec)).toContain(`${words} is not UTF-8`);
});

it('a run redacts the URL and the token of a webhook on their own', async () => {
  written('hook.yaml', webhook('token: hunter2hunter2'));
  written('policy.yaml', POLICY);
  const text = clusterText({ spec: 'controlPlane: { files: { auditWebhook: hook.yaml, auditPolicy: policy.yaml } }' });
  const { cluster } = await readClusterFile(join(root, 'cluster.yaml'), undefined, { text, secrets: true });
  const says = (): readonly string[] => ['Post "https://audit.example/abc": token hunter2hunter2 has expired'];
  const steps = [fakeStep('api', { actions: doing({ fails: true, says }) })];
  const { result } = await tryRun({ steps, given: operatorSecrets(cluster) });
  expect(result.failed[0]?.error.details).toEqual(['Post "[redacted]": token [redacted] has expired']);
});

it('warns only of values that Helm would read differently', async () => {
  expect(await outputFor(values('{ a: "no", b: 0o644, c: false, d: 007, e: 1.5, f: null, on: 0 }'))).toBe('');
  expect(await outputFor(values('{ mode: 0644 }'))).toContain('0644 is the number 644 in the cluster file, but 420');
});

it('shows 50 of many problems, errors first', async () => {
  const output = await outputFor(`${values(`{ a: [${'no, '.repeat(200)}] }`)}\nunknown: 1`);
  expect(output.split('\n')).toHaveLength(152);
  expect(output).toMatch(/key-unknown[^]*and 151 more$/);
});

it.each([
  'ops:hunter2@proxy:3128',
  'http://ops:hunter2/x@proxy',
  'http://ops:a hunter2@proxy',
  'http//ops:hunter2@proxy',
  'http://:hunter2@proxy',
  'https://hunter2@example.com',
  'https://example.com/a?token=hunter2',
])('hides the password in %s', async (url) => {
  const output = await outputFor(
    `proxy: { httpProxy: "${url}" }\nregistries: { docker.io: { mirrors: ["${url}"] } }\n` +
      `addons: { manifests: { a: { url: "${url}" } } }`,
  );
  expect(output).toContain('proxy-url-invalid');
  expect(output).not.toContain('hunter2');
});

const HEAD = 'apiVersion: apiserver.config.k8s.io/v1\nkind: AuthenticationConfiguration\n';

it.each([
  [`${HEAD}anonymous:\n  enabled: yes\n`, /^$/],
  [`${HEAD}jwt: [\n]# é\n`, /^$/],
  [`${HEAD}---\n${HEAD}`, /a.yaml:3 has a second document/],
  [`${HEAD}jwt:\n\t- a\n`, /a.yaml:4 is not YAML: a line is indented with a tab/],
  [`${HEAD}jwt: []\njwt: []\n`, /a.yaml:4 has the same key twice/],
  [`${HEAD}jwt: *a\n`, /a.yaml:3 is not YAML: an alias has no anchor/],
  [`${HEAD}jwt: é\n`, /a.yaml cannot be read: line 3 is not UTF-8/],
  ['- a\n', /a.yaml:1 contains a list/],
  ['# a\n', /a.yaml:1 contains only comments/],
])('names the cause in the control plane file %j', async (text, words) => {
  written('a.yaml', Buffer.from(text, 'latin1'));
  expect(await outputFor('controlPlane: { files: { authentication: a.yaml } }')).toMatch(words);
});
