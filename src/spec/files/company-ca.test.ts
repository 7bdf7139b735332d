import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import { issue, OF_CA, type Issued } from '../../../test/lab-support/company-ca.ts';
import { RSA_KEY } from '../../../test/lab-support/openssl.ts';
import { loadCluster, type LoadOptions } from '../load-cluster.ts';
import { clusterText, loadOptions } from '../testing/cluster-texts.ts';

vi.setConfig({ testTimeout: 60_000 });
const folder = mkdtempSync(join(tmpdir(), 'kw-company-'));
afterAll(() => rmSync(folder, { recursive: true }));

type Wish = Parameters<typeof issue>[2];
const read = (...paths: string[]): string => paths.map((path) => readFileSync(path, 'utf8')).join('');
const root = issue(folder, 'root');
const middle = issue(folder, 'middle', { issuer: root });
const own = issue(folder, 'own', { issuer: middle });
const below = (issuer: Issued, wish: Wish = {}): string => read(issue(folder, 'other', { issuer, ...wish }).chain);
const withExtension = (line: string): string => below(root, { extensions: [...OF_CA, line] });
const belowRoot = (wish: Wish): string => below(issue(folder, 'other-root', wish));

const load = (text: string, options: LoadOptions = loadOptions) =>
  loadCluster(
    clusterText({ spec: 'controlPlane: { ca: { certificate: /ca.pem, key: { fromEnv: UNSET } } }' }),
    'c.yaml',
    {
      ...options,
      readFile: () => ({ text, isSecret: false }),
    },
  );

it('orders the issuers, keeps the file for backups, and does not need the key', () => {
  const text = `a comment\r\n${read(own.certificate, root.certificate, middle.certificate).replaceAll('\n', '\r\n')}`;
  expect(load(text)).toMatchObject({
    cluster: {
      wide: { companyCa: { chain: read(own.chain) } },
      userFiles: { originals: new Map([['/ca.pem', text]]) },
    },
  });
});

const NAMES = ['kubernetes', 'default', 'svc', 'cluster.local', '.internal', 'cp-1', 'cp-2', 'cp-3', 'W-1'];
const permitted = (names: readonly string[], range: string): string =>
  `nameConstraints=critical,${names.map((name) => `permitted;DNS:${name},`).join('')}permitted;IP:${range}`;

it.each<[string, () => string]>([
  ['names that cover the cluster', () => withExtension(permitted(NAMES, '10.0.0.0/255.0.0.0'))],
  ['constraints on other things', () => withExtension('nameConstraints=permitted;email:a.io,excluded;DNS:ernetes')],
  ['both usages', () => withExtension('extendedKeyUsage=serverAuth,clientAuth')],
  ['a root that ends a day earlier', () => belowRoot({ days: 999 })],
  ['a root that has signed itself with SHA-1', () => belowRoot({ digest: 'sha1' })],
  ['a root for one CA below it', () => belowRoot({ extensions: ['basicConstraints=CA:TRUE,pathlen:1'] })],
  ['RSA', () => below(root, { type: RSA_KEY })],
])('accepts %s', (_what, text) => expect(load(text())).toMatchObject({ ok: true }));

it.each<[string, () => string]>([
  ['contains a private key', () => read(own.chain, own.key)],
  ['not a file of readable certificates', () => read(own.chain).slice(0, -40)],
  ['starts with the root CN=root', () => read(root.certificate, own.chain)],
  ['lacks the certificate that has signed CN=middle', () => read(own.certificate, middle.certificate)],
  [
    'lacks the certificate that has signed CN=middle',
    () => read(middle.certificate, issue(folder, 'namesake', { subject: '/CN=root' }).certificate),
  ],
  ['CN=own is not an issuer of the first certificate', () => read(middle.chain, own.certificate)],
  ['may not sign', () => below(root, { extensions: ['basicConstraints=CA:FALSE'] })],
  ['may not sign', () => below(root, { extensions: [OF_CA[0]!, 'keyUsage=digitalSignature'] })],
  ['neither RSA', () => below(root, { type: ['-newkey', 'ed25519', '-nodes'] })],
  ['neither RSA', () => below(root, { type: ['-newkey', 'rsa:1024', '-nodes'] })],
  ['SHA-1', () => below(root, { digest: 'sha1' })],
  ['CN=other-root expires before the intermediate', () => belowRoot({ days: 900 })],
  ['path length of CN=other-root', () => belowRoot({ extensions: ['basicConstraints=CA:TRUE,pathlen:0'] })],
  ['lacks clientAuth', () => withExtension('extendedKeyUsage=serverAuth')],
  ['CN=other-root lacks serverAuth', () => belowRoot({ extensions: [...OF_CA, 'extendedKeyUsage=clientAuth'] })],
  ['forbid w-1$', () => withExtension(permitted(NAMES.slice(0, -1), '10.0.0.0/255.0.0.0'))],
  ['forbid 10.96.0.1$', () => withExtension(permitted(NAMES, '10.0.0.0/255.255.255.0'))],
  [
    'CN=other-root forbid api.demo.kubewright.internal$',
    () => belowRoot({ extensions: [...OF_CA, 'nameConstraints=excluded;DNS:internal'] }),
  ],
  ['constraints on subjects', () => withExtension('nameConstraints=permitted;dirName:names\n[names]\nO=Example')],
])('rejects a file: %s', (words, text) =>
  expect(load(text())).toMatchObject({
    problems: [{ path: 'spec.controlPlane.ca.certificate', message: expect.stringMatching(words) }],
  }),
);

it('blocks no command that works without the certificate', () => {
  const { whyMissing: _whyMissing, ...lenient } = loadOptions;
  expect(load('', lenient)).toHaveProperty('cluster.wide.companyCa', {});
});
