import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { Encrypter, generateX25519Identity, identityToRecipient } from 'age-encryption';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { readIdentities, readRecipients } from '../../src/operations/backup/run/age.ts';
import { backUpCluster } from '../../src/operations/backup/run/back-up-cluster.ts';
import { readBackup, type BackupReading } from '../../src/operations/backup/run/read-backup.ts';
import { verifyBackup } from '../../src/operations/backup/run/verify-backup.ts';
import { readClusterFile, type LoadedCluster } from '../../src/app/files/cluster-file.ts';
import { startS3Bench } from '../../src/operations/backup/testing/s3-bench.ts';
import { bytesContent, tarContent } from '../../src/artifacts/tar.ts';
import { backupCheckSchema, backupSchema, type BackupJson } from '../../src/contract/backup.ts';
import type { Host } from '../../src/hosts/host.ts';
import type { OpenSshHosts } from '../../src/hosts/open-ssh-hosts.ts';
import { sha256 } from '../../src/util/sha256.ts';
import {
  ENCRYPTION_TEXT,
  RUNNING,
  fakeEtcdctl,
  fleetOf,
  kubernetesOf,
  writeKeys,
} from '../lab-support/node-with-etcd.ts';
import { containing, startHostBench, type HostBench } from './host-bench.ts';

const { signal } = new AbortController();
const CLUSTER_FILE = `apiVersion: kubewright.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  kubernetes: { version: 1.36.3 }
  nodes:
    - { name: cp-1, address: 10.0.0.11, role: control-plane }
`;

let bench: HostBench;
let opened: OpenSshHosts & { readonly host: Host };
let loaded: LoadedCluster;
let directory: string;
let identity: string;
let recipient: string;

beforeAll(async () => {
  bench = await startHostBench();
  writeKeys(bench);
  const key = await generateX25519Identity();
  recipient = await identityToRecipient(key);
  identity = join(bench.root, 'backup.key');
  writeFileSync(identity, `# created: today\n# public key: ${recipient}\n${key}\n`);
  const file = join(bench.root, 'cluster.yaml');
  writeFileSync(file, CLUSTER_FILE);
  writeFileSync(join(bench.root, 'cluster.lock'), '{}');
  loaded = await readClusterFile(file);
});
afterAll(() => bench.close());
beforeEach(() => {
  fakeEtcdctl(bench);
  opened = bench.open();
  directory = mkdtempSync(join(bench.root, 'backups-'));
});
afterEach(() => opened[Symbol.asyncDispose]());

const backUp = (host: Host = opened.host): Promise<BackupJson> =>
  backUpCluster({
    loaded,
    fleet: fleetOf(bench, host),
    directory,
    recipients: [recipient],
    signal,
    onProgress: () => undefined,
  });

test('a backup in an object store can be checked and opened there, and a damaged one is noticed', async () => {
  await using store = await startS3Bench();
  Object.assign(process.env, store.env);
  const { path } = await backUpCluster({
    loaded,
    fleet: fleetOf(bench, opened.host),
    directory: 's3://backups/prod/',
    recipients: [recipient],
    signal,
    onProgress: () => undefined,
  });
  expect(path).toMatch(/^s3:\/\/backups\/prod\/demo-.*\.tar\.age$/);
  expect(await verify(path)).toMatchObject({ path, cluster: 'demo' });
  const object = join(store.directory, `${path.slice('s3://backups/'.length)}._S3rver_object`);
  writeFileSync(object, readFileSync(object).subarray(0, -100));
  await expect(verify(path)).rejects.toMatchObject({
    code: 'backup-unfit',
    message: containing(`${path} is no usable backup`),
  });
  expect(readdirSync(directory)).toEqual([]);
});

const verify = (path: string, key = identity) =>
  verifyBackup({ path, identity: key, signal, onProgress: () => undefined, findPrograms: async () => undefined });

test('a backup holds everything, is encrypted, and can be checked', async () => {
  const made = backupSchema.parse(await backUp());
  expect(made).toMatchObject({
    cluster: 'demo',
    kubernetes: RUNNING,
    sizeBytes: statSync(made.path).size,
    etcd: { node: 'cp-1', version: '3.6.8', clusterId: 'a282f47ee9e8f7e2', revision: 6, keys: 5 },
  });
  expect(readdirSync(directory)).toEqual([made.path.slice(directory.length + 1)]);
  expect(statSync(made.path).mode & 0o777).toBe(0o600);
  const bytes = readFileSync(made.path);
  for (const secret of ['PRIVATE KEY', 'key-of-secrets', 'sa.key of the cluster', 'cp-1'])
    expect(bytes.includes(secret)).toBe(false);
  expect(backupCheckSchema.parse(await verify(made.path))).toMatchObject({
    ok: false,
    cluster: 'demo',
    checked: ['the digest of every file', 'the digest of the snapshot', 'the keys of the CAs'],
    unchecked: [
      { what: 'whether etcd starts with the snapshot', why: containing('--source upstream') },
      { what: 'which volumes lack their data' },
    ],
  });
});

test('a backup holds the list of nodes and the files of the control plane next to the cluster file', async () => {
  const [head, nodes] = CLUSTER_FILE.split('  nodes:\n');
  writeFileSync(join(bench.root, 'nodes.yaml'), nodes!);
  writeFileSync(join(bench.root, 'audit.yaml'), '{ apiVersion: audit.k8s.io/v1, kind: Policy }');
  const withFiles = await readClusterFile(loaded.path, signal, {
    text: `${head}  nodesFrom: nodes.yaml\n  controlPlane: { files: { auditPolicy: audit.yaml } }\n`,
  });
  const { path } = await backUpCluster({
    loaded: withFiles,
    fleet: fleetOf(bench, opened.host),
    directory,
    recipients: [recipient],
    signal,
    onProgress: () => undefined,
  });
  expect((await read(path)).files.map((file) => file.path)).toEqual(
    expect.arrayContaining(['cluster/audit.yaml', 'cluster/nodes.yaml']),
  );
});

test('other software can read it: age and tar, with the files as they were on the node', async () => {
  const { path } = await backUp();
  const { Decrypter } = await import('age-encryption');
  const decrypter = new Decrypter();
  decrypter.addIdentity(readFileSync(identity, 'utf8').trim().split('\n').at(-1)!);
  const archive = join(directory, 'backup.tar');
  writeFileSync(archive, await decrypter.decrypt(readFileSync(path)));
  const { execFileSync } = await import('node:child_process');
  const listed = execFileSync('tar', ['-xvf', archive, '-C', directory], { encoding: 'utf8' }).trim().split('\n');
  const encryption = `encryption${bench.root}/etc/kubewright/encryption.json`;
  expect(listed).toEqual([
    ...['manifest.json', 'cluster/cluster.yaml', 'cluster/cluster.lock'],
    ...[
      'ca.crt',
      'ca.key',
      'sa.pub',
      'sa.key',
      'front-proxy-ca.crt',
      'front-proxy-ca.key',
      'etcd/ca.crt',
      'etcd/ca.key',
    ].map((name) => `pki/${name}`),
    ...[encryption, 'etcd/snapshot.db'],
  ]);
  expect(readFileSync(join(directory, encryption), 'utf8')).toBe(ENCRYPTION_TEXT);
  expect(readFileSync(join(directory, 'cluster/cluster.yaml'), 'utf8')).toBe(CLUSTER_FILE);
  expect(readFileSync(join(directory, 'pki/etcd/ca.key'))).toEqual(
    readFileSync(join(kubernetesOf(bench), 'pki/etcd/ca.key')),
  );
});

describe('verify rejects', () => {
  let path: string;
  let good: Buffer | undefined;
  beforeEach(async () => {
    good ??= readFileSync((await backUp()).path);
    path = join(directory, 'other.tar.age');
  });

  const DAMAGES: readonly (readonly [string, (bytes: Buffer) => Uint8Array, string])[] = [
    [
      'one changed byte in the middle',
      (bytes) => bytes.fill(bytes[2_000_000]! ^ 1, 2_000_000, 2_000_001),
      'damaged or incomplete',
    ],
    [
      'one changed byte at the end',
      (bytes) => bytes.fill(bytes.at(-1)! ^ 1, bytes.length - 1),
      'damaged or incomplete',
    ],
    ['a missing end', (bytes) => bytes.subarray(0, bytes.length - 100), 'damaged or incomplete'],
    [
      'a missing half, cut where a chunk of age ends',
      (bytes) => bytes.subarray(0, bytes.indexOf('\n--- ') + 1 + 47 + 1 + 16 + 20 * (65_536 + 16)),
      'damaged or incomplete',
    ],
    ['an empty file', () => Buffer.alloc(0), 'not encrypted with age'],
    ['another file', () => Buffer.from('PK\u0003\u0004 some archive'), 'not encrypted with age'],
  ];
  test.each(DAMAGES)('%s', async (_, damage, why) => {
    writeFileSync(path, damage(Buffer.from(good!)));
    await expect(verify(path)).rejects.toMatchObject({ code: 'backup-unfit', exitCode: 5, message: containing(why) });
  });

  test('a backup for another key', async () => {
    const other = join(directory, 'other.key');
    writeFileSync(other, await generateX25519Identity());
    writeFileSync(path, good!);
    await expect(verify(path, other)).rejects.toMatchObject({
      code: 'backup-unfit',
      message: containing('encrypted for other keys'),
    });
  });

  test.each([
    ['any text', async () => Buffer.from('hello')],
    ['an archive of something else', async () => archiveOf({ 'notes.txt': 'x' })],
    ['a manifest of something else', async () => archiveOf({ 'manifest.json': '{"kind":"Other"}' })],
  ])('%s that is encrypted for this key', async (_, content) => {
    await writeArchive(path, await content());
    await expect(verify(path)).rejects.toMatchObject({ code: 'backup-unfit' });
  });

  test('a manifest that only another version can read, and says so', async () => {
    await writeArchive(
      path,
      await archiveOf({ 'manifest.json': '{"apiVersion":"kubewright.dev/v9","kind":"BackupManifest"}' }),
    );
    await expect(verify(path)).rejects.toMatchObject({
      code: 'backup-unfit',
      message: containing('another version of kubewright made it'),
    });
  });
});

const read = async (path: string, more: Partial<BackupReading> = {}) =>
  readBackup({
    path,
    decrypter: await readIdentities(identity, signal),
    signal,
    onManifest: async () => undefined,
    sink: () => undefined,
    ...more,
  });

test('a backup of a later version with more fields can be read', async () => {
  const manifest = await read((await backUp()).path);
  const later = {
    ...manifest,
    more: 1,
    etcd: { ...manifest.etcd, more: 1 },
    files: [{ path: 'new', sizeBytes: 1, sha256: sha256(Buffer.from('x')), more: 1 }],
  };
  const path = join(directory, 'later.tar.age');
  await writeArchive(path, await archiveOf({ 'manifest.json': JSON.stringify(later), new: 'x' }));
  expect(await read(path)).toMatchObject({ cluster: 'demo', etcd: manifest.etcd });
});

test('a full disk of the workstation is no damage of the backup', async () => {
  const full = Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC', syscall: 'write' });
  const { path } = await backUp();
  await expect(read(path, { sink: () => Promise.reject(full) })).rejects.toBe(full);
  await expect(read(path, { onManifest: () => Promise.reject(full) })).rejects.toBe(full);
});

async function writeArchive(path: string, content: Buffer): Promise<void> {
  const encrypter = new Encrypter();
  encrypter.addRecipient(recipient);
  writeFileSync(path, await encrypter.encrypt(content));
}

async function archiveOf(files: Readonly<Record<string, string>>): Promise<Buffer> {
  const entries = Object.entries(files).map(
    ([path, text]) => ({ kind: 'file', path, mode: 0o600, content: bytesContent(Buffer.from(text)) }) as const,
  );
  const chunks: Uint8Array[] = [];
  for await (const chunk of tarContent(entries).read()) chunks.push(chunk);
  return Buffer.concat(chunks);
}

describe('a backup that fails leaves no file', () => {
  test('when etcdctl fails, and the error has its words', async () => {
    fakeEtcdctl(
      bench,
      `case " $* " in *' snapshot save '*) echo secret > "$KW_OUT"; echo 'Error: no space left' >&2; exit 1 ;; esac`,
    );
    await expect(backUp()).rejects.toMatchObject({ code: 'remote-failed', details: [containing('no space left')] });
    expect([readdirSync(directory), readdirSync(bench.layout.stateDir)]).toEqual([[], []]);
  });

  test('when no member is healthy', async () => {
    fakeEtcdctl(bench, `case " $* " in *' status '*) echo 'Error: context deadline exceeded' >&2; exit 1 ;; esac`);
    await expect(backUp()).rejects.toMatchObject({
      code: 'cluster-unreachable',
      details: [containing('cp-1: etcd does not answer: Error: context deadline exceeded')],
    });
  });

  test('when the connection is lost while the snapshot arrives', async () => {
    const { host } = opened;
    const cutting: Host = {
      ...host,
      download: async (script, options) => {
        const download = await host.download(script, options);
        bench.server.cut();
        return download;
      },
    };
    await expect(backUp(cutting)).rejects.toMatchObject({ code: 'host-unreachable' });
    expect(readdirSync(directory)).toEqual([]);
  });

  test('when the keys change meanwhile', async () => {
    const sa = join(kubernetesOf(bench), 'pki/sa.key');
    const before = readFileSync(sa);
    fakeEtcdctl(bench, `case " $* " in *' hashkv '*) echo more >> '${sa}' ;; esac`);
    await expect(backUp()).rejects.toMatchObject({ code: 'drifted' });
    writeFileSync(sa, before);
  });

  test('when a key is missing on the node', async () => {
    const key = join(kubernetesOf(bench), 'pki/ca.key');
    const before = readFileSync(key);
    rmSync(key);
    await expect(backUp()).rejects.toMatchObject({ code: 'remote-failed', details: [containing('ca.key')] });
    writeFileSync(key, before);
  });
});

describe('recipients', () => {
  test('come from the command line and a file with comments', async () => {
    const file = join(directory, 'backup.pub');
    writeFileSync(file, `# ops\n${recipient}\n\n`);
    expect(await readRecipients([recipient], file, signal)).toEqual([recipient, recipient]);
  });

  test.each([
    [[], 'needs a recipient'],
    [['ssh-ed25519 AAAA'], 'no recipient of age'],
    [['age1qqqq'], 'no recipient of age'],
  ])('%j are refused', async (named, why) => {
    await expect(readRecipients(named, undefined, signal)).rejects.toMatchObject({
      code: 'usage',
      message: containing(why),
    });
  });

  test('that are secret keys are refused, and no error shows them', async () => {
    const secret = readFileSync(identity, 'utf8').trim().split('\n').at(-1)!;
    const error = await readRecipients([], identity, signal).catch((cause: unknown) => cause);
    expect(error).toMatchObject({ code: 'usage', message: containing('secret key of age') });
    expect(JSON.stringify([error, String(error)])).not.toContain(secret.slice(20));
  });

  test.each([' ', 'key: ', '\u00a0"'])('that have a secret key after %j are not shown', async (before) => {
    const secret = await generateX25519Identity();
    const file = join(directory, 'backup.pub');
    writeFileSync(file, `${before}${secret}\n`);
    for (const read of [
      () => readRecipients([], file, signal),
      () => readRecipients([`${before}${secret}`], undefined, signal),
    ]) {
      const error = await read().catch((cause: unknown) => cause);
      expect(error).toMatchObject({ code: 'usage', message: containing('secret key of age') });
      expect(inspect(error)).not.toContain(secret.slice(20));
    }
  });

  test('a secret key that is given instead of a file is not shown', async () => {
    const secret = await generateX25519Identity();
    for (const read of [() => readRecipients([], secret, signal), () => verify('any', secret)]) {
      const error = await read().catch((cause: unknown) => cause);
      expect(error).toMatchObject({ code: 'usage', message: containing('is a secret key of age') });
      expect(inspect(error)).not.toContain(secret.slice(20));
    }
  });

  test('are no identities', async () => {
    const file = join(directory, 'backup.pub');
    writeFileSync(file, recipient);
    await expect(verify('any', file)).rejects.toMatchObject({
      code: 'local-file',
      message: containing('no identity file of age'),
    });
    expect(existsSync('any')).toBe(false);
  });
});
