import { generateKeyPairSync } from 'node:crypto';
import { rootCertificates } from 'node:tls';
import { expect, it } from 'vitest';
import { systemOf } from '../../model/cluster.ts';
import { loadCluster } from '../load-cluster.ts';
import { clusterText, loadOptions } from '../testing/cluster-texts.ts';

const [first = '', second = ''] = rootCertificates;
const key = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' });

const load = (text: string) =>
  loadCluster(clusterText({ spec: 'os: { trustedCAs: [a.pem] }' }), '/work/cluster.yaml', {
    ...loadOptions,
    readFile: () => ({ text, isSecret: false }),
  });

it('takes each certificate of a bundle once, without the text around it, and keeps the file for backups', () => {
  const text = `subject=CN=a\n${first}\n# b\n${second}\n${first}`.replaceAll('\n', '\r\n');
  const result = load(text);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  const pem: unknown = expect.stringMatching(/^-----BEGIN CERTIFICATE-----\n[\w+/=\n]+-----END CERTIFICATE-----\n$/);
  expect(systemOf(result.cluster.nodes[0]!).trustedCAs).toMatchObject([{ pem }, { pem }]);
  expect(result.cluster.userFiles?.originals).toEqual(new Map([['/work/a.pem', text]]));
});

it.each([
  ['no certificate', 'hello', 'ca-invalid'],
  ['a second certificate that is cut off', `${first}\n${second.slice(0, 200)}`, 'ca-invalid'],
  ['a damaged certificate', first.replace(/\n.{8}/, '\nAAAAAAAA'), 'ca-invalid'],
  ['a private key', `${first}\n${String(key)}`, 'secret-written'],
])('rejects a file with %s', (_what, text, code) => {
  expect(load(text)).toMatchObject({ ok: false, problems: [{ code, path: 'spec.os.trustedCAs[0]' }] });
});
