import { createHash, generateKeyPairSync, sign } from 'node:crypto';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TrustedRoot } from '@sigstore/protobuf-specs';
import { expect, it, onTestFinished } from 'vitest';
import { testSigner } from '../testing/test-signer.ts';
import { publicSites } from './sites.ts';
import { judge, trustHere } from './trust.ts';

const SITE = 'http://keys.example.com';
const RELEASER = { identity: 'release@example.com', issuer: 'https://accounts.example.com' };
const { publicKey, privateKey } = generateKeyPairSync('ed25519');
const signer = await testSigner();
const signature = await signer.sign(Buffer.from('a program'), RELEASER);

const sorted = (_key: string, value: unknown): unknown =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)))
    : value;

function metadata(type: string, fields: object): string {
  const signed = { _type: type, spec_version: '1.0.0', version: 1, expires: '2999-01-01T00:00:00Z', ...fields };
  const sig = sign(null, Buffer.from(JSON.stringify(signed, sorted)), privateKey).toString('hex');
  return JSON.stringify({ signed, signatures: [{ keyid: 'one', sig }] });
}

const role = { keyids: ['one'], threshold: 1 };
const keyval = { public: Buffer.from(publicKey.export({ format: 'jwk' }).x!, 'base64url').toString('hex') };
const ROOT = metadata('root', {
  consistent_snapshot: false,
  keys: { one: { keytype: 'ed25519', scheme: 'ed25519', keyval } },
  roles: { root: role, timestamp: role, snapshot: role, targets: role },
});
const KEYS = JSON.stringify(TrustedRoot.toJSON(signer.root));
const listed = { length: KEYS.length, hashes: { sha256: createHash('sha256').update(KEYS).digest('hex') } };
const PUBLISHED = {
  'timestamp.json': metadata('timestamp', { meta: { 'snapshot.json': { version: 1 } } }),
  'snapshot.json': metadata('snapshot', { meta: { 'targets.json': { version: 1 } } }),
  'targets.json': metadata('targets', { targets: { 'trusted_root.json': listed } }),
  'targets/trusted_root.json': KEYS,
};

/** Judges a signature that only the published keys verify, on a workstation that reaches them through a proxy. */
async function judgeBehindProxy(files: Readonly<Record<string, string>>): Promise<string | undefined> {
  const proxy = createServer(({ url = '' }, response) => {
    const text = files[url.replace(`${SITE}/`, '')];
    response.writeHead(text === undefined ? 404 : 200).end(text);
  });
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void proxy.close());
  const root = await mkdtemp(join(tmpdir(), 'kw-keys-'));
  onTestFinished(() => rm(root, { recursive: true }));
  await mkdir(join(root, 'sigstore'));
  await writeFile(join(root, 'sigstore/root.json'), ROOT);
  const env = { HTTP_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` };
  return judge(signature, RELEASER, trustHere({ ...publicSites, keys: SITE }, root, env));
}

it('gets newer keys through the proxy', async () => {
  expect(await judgeBehindProxy(PUBLISHED)).toBeUndefined();
});

it('says why it has no newer keys', async () => {
  expect(await judgeBehindProxy({})).toContain(`could not get: ${SITE}/timestamp.json answered with status 404`);
});

it('rejects keys that the list does not have', async () => {
  const changed = { ...PUBLISHED, 'targets/trusted_root.json': KEYS.replace('log.example', 'lie.example') };
  expect(await judgeBehindProxy(changed)).toMatch(/could not get: .*hash/);
});
