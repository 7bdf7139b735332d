import { execFileSync } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { ensureArtifacts } from '../../src/artifacts/ensure-artifacts.ts';
import { defaultVersion, release } from '../../src/catalogue/catalogue.ts';
import { serveAsControlPlane } from './local-control-plane.ts';
import { LocalPrograms } from './local-programs.ts';

/** More than two batches. */
const SECRETS = 230;

const local = new LocalPrograms();
const { root } = local;
afterAll(() => local.remove());

it('encrypts all Secrets in batches, and counts those that it has written', async () => {
  const keys = [{ name: 'k', secret: randomBytes(32).toString('base64') }];
  const resources = [{ resources: ['secrets'], providers: [{ secretbox: { keys } }, { identity: {} }] }];
  const config = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration', resources };
  writeFileSync(root.at('encryption.json'), JSON.stringify(config));
  await serveAsControlPlane(local, { 'encryption-provider-config': root.at('encryption.json') });
  const made = await ensureArtifacts(release(defaultVersion), ['etcdctl'], { signal: new AbortController().signal });
  const [program, endpoint] = [made.get('etcdctl')!.path, `--endpoints=http://127.0.0.1:${local.ports.etcd}`];
  const etcdctl = (words: readonly string[], input = ''): string =>
    execFileSync(program, [endpoint, ...words], { input, encoding: 'latin1' });
  // This etcd has no TLS, so the endpoint and the three files of the login are dropped.
  root.standIn('etcdctl', `shift 4; exec '${program}' ${endpoint} "$@"`);
  const puts = Array.from({ length: SECRETS }, (_, index) => {
    const metadata = { namespace: 'default', name: `s-${index}`, uid: randomUUID() };
    const secret = JSON.stringify({ apiVersion: 'v1', kind: 'Secret', type: 'Opaque', metadata });
    return `put /registry/secrets/default/${metadata.name} ${JSON.stringify(secret)}\n`;
  });
  // A transaction has at most 128 writes.
  for (const part of [puts.slice(0, 120), puts.slice(120)]) etcdctl(['txn'], `\n${part.join('')}\n\n`);
  // On this clock, each call of kubectl takes 200 s.
  root.standIn('date', `echo $((200 * $(grep -c ^kubectl ${root.at('calls')})))`);

  const { exitCode, output } = await local.run({ kind: 'secrets-encrypted', key: 'k' });
  expect([exitCode, output]).toEqual([0, expect.stringContaining(`200 of ${SECRETS} are written`)]);
  const stored = etcdctl(['get', '--prefix', '--print-value-only', '/registry/secrets/']);
  expect(stored.match(/k8s:enc:secretbox:v1:k:/g)).toHaveLength(SECRETS);
});
