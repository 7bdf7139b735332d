import { execFileSync } from 'node:child_process';
import { createHmac } from 'node:crypto';
import { createReadStream, existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { FakeRoot, type CompiledRun } from '../../../actions/testing/run-compiled.ts';
import { writePki } from '../../../actions/testing/write-pki.ts';
import { readTar } from '../../../artifacts/read-tar.ts';
import { backupManifestSchema } from '../../../contract/backup.ts';
import { contextOf } from '../../../model/cluster.ts';
import { goal, means } from '../../../planners/board/step-types.ts';
import { SECRET_ACCESS_KEY_SLOT, snapshotUploadFiles } from '../../../planners/files/snapshot-uploads.ts';
import { clusterOf, plainEntry } from '../../../planners/testing/any-cluster.ts';
import { runOnRoot, type ScriptEnd } from '../../../planners/testing/snapshot-scripts.ts';
import { S3_SHELL } from '../../../shell/s3-shell.ts';
import { startS3Bench, type S3Bench, type S3Fault } from '../testing/s3-bench.ts';

// Programs are started: a busy machine takes its time.
vi.setConfig({ testTimeout: 120_000, hookTimeout: 60_000 });

const SNAPSHOT = 'etcd-2026-01-31T120000Z';
const OBJECT = 'demo-2026-01-31T120000Z-cp-1.tar.age';
const MEMBER_STATE =
  '"kubernetes":"1.36.3","etcd":{"node":"cp-1","version":"3.6.8",' +
  '"clusterId":"a2","revision":6,"keys":5,"hash":7,"compactRevision":-1}';

let store: S3Bench;
let root: FakeRoot;
/** Address of a store that has ended. */
let down: string | undefined;
beforeAll(async () => {
  store = await startS3Bench();
  await using ended = await startS3Bench();
  down = ended.env['AWS_ENDPOINT_URL'];
});
afterAll(() => store[Symbol.asyncDispose]());
beforeEach(() => {
  root = new FakeRoot();
  root.standIn('age', 'cat');
  root.standIn('curl', 'exec /usr/bin/curl "$@"');
  writePki(root.at('pki'));
  mkdirSync(root.at('state/snapshots'), { recursive: true });
  writeKeys();
  writeSnapshot('db', 'keys of etcd');
  writeSnapshot('encryption.json', '{}');
  writeSnapshot('seen', MEMBER_STATE);
  login();
});
afterEach(() => root.remove());

const writeKeys = (): unknown =>
  execFileSync('tar', [
    '-cf',
    root.at(`state/snapshots/${SNAPSHOT}.pki.tar`),
    '-C',
    root.at('pki'),
    ...readdirSync(root.at('pki')),
  ]);
const writeSnapshot = (ending: string, text: string): void =>
  writeFileSync(root.at(`state/snapshots/${SNAPSHOT}.${ending}`), text);
const login = (secret = store.env['AWS_SECRET_ACCESS_KEY']): void =>
  writeFileSync(root.at('upload-login'), `S3RVER\n${secret}\n`);
const left = (): readonly string[] =>
  readdirSync(root.at('state/snapshots')).filter((name) => !name.startsWith(SNAPSHOT));
const record = (name: string): unknown => JSON.parse(root.read(`state/snapshots/${name}`));

function upload(url = `${store.env['AWS_ENDPOINT_URL']}/backups/prod`, mode = ['once']): Promise<ScriptEnd> {
  const cluster = clusterOf(plainEntry);
  const [script] = snapshotUploadFiles(contextOf(cluster, cluster.nodes[0]!), {
    address: '',
    url: '',
    region: '',
    recipients: [],
  } as never);
  return runOnRoot(root, script?.text ?? '', [...mode, url, 'us-east-1', 'demo', 'cp-1', '-r', 'age1abc']);
}

async function contentOf(object: string): Promise<readonly string[]> {
  const files: string[] = [];
  let listed: readonly string[] = [];
  for await (const { path, read } of readTar(createReadStream(`${store.directory}/prod/${object}._S3rver_object`))) {
    const chunks: Uint8Array[] = [];
    for await (const chunk of read()) chunks.push(chunk);
    files.push(path);
    // Throws if it is none of a backup.
    if (path === 'manifest.json')
      listed = backupManifestSchema.parse(JSON.parse(Buffer.concat(chunks).toString())).files.map((file) => file.path);
  }
  expect(files.slice(1)).toEqual(listed);
  return files;
}

describe('a control plane', () => {
  it(
    'uploads its newest snapshot once, with the keys of its time, ' +
      'and no program gets the access key as an argument',
    async () => {
      login();
      expect(await upload()).toEqual({ exitCode: 0, said: '' });
      expect(await contentOf(OBJECT)).toEqual([
        'manifest.json',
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
        ...['encryption/etc/kubewright/api-server/encryption.json', 'etcd/snapshot.db'],
      ]);
      expect(record('uploaded.json')).toMatchObject({ url: `${store.env['AWS_ENDPOINT_URL']}/backups/prod/${OBJECT}` });
      const asked = store.requests.length;
      expect(await upload()).toEqual({ exitCode: 0, said: '' });
      expect([store.requests.length, left()]).toEqual([asked, ['uploaded.json']]);
      expect(root.calls().filter((line) => /S3RVER|secret-of|Signature|Credential/.test(line))).toEqual([]);
    },
  );

  it('uploads the files of spec.controlPlane.files too', async () => {
    const names = [
      'api-server/audit-webhook-0123456789abcdef.secret',
      'api-server/authentication-0123456789abcdef.yaml',
      'scheduler/scheduler-0123456789abcdef.yaml',
    ];
    for (const folder of ['api-server', 'scheduler']) mkdirSync(root.at(folder));
    for (const name of [...names, 'api-server/a "copy".yaml']) writeFileSync(root.at(name), name);
    expect(await upload()).toEqual({ exitCode: 0, said: '' });
    expect((await contentOf(OBJECT)).filter((path) => path.startsWith('control-plane/'))).toEqual(
      names.map((name) => `control-plane/${name}`),
    );
    expect(left()).toEqual(['uploaded.json']);
  });

  it('ends well when its service is stopped, and leaves no copy', async () => {
    login('other-secret');
    root.standIn('sleep', 'kill "$PPID"');
    expect(await upload(undefined, [])).toMatchObject({ exitCode: 0 });
    expect(left()).toEqual(['upload-failed.json']);
  });

  it(
    'can upload to a bucket with object lock, ' +
      'and uploads the snapshot again when the cluster file names another place',
    async () => {
      expect(await upload()).toEqual({ exitCode: 0, said: '' });
      expect(await upload(`${store.env['AWS_ENDPOINT_URL']}/backups/locked`)).toEqual({ exitCode: 0, said: '' });
      expect(record('uploaded.json')).toMatchObject({
        url: `${store.env['AWS_ENDPOINT_URL']}/backups/locked/${OBJECT}`,
      });
    },
  );

  it.each<readonly [what: string, fault: S3Fault]>([
    ['a reset connection', 'reset'],
    ['503', { status: 503, code: 'SlowDown' }],
  ])('tries again at once after %s', async (_what, fault) => {
    root.standIn('sleep', ':');
    store.breakNext(/^PUT/, 2, fault);
    expect(await upload()).toEqual({ exitCode: 0, said: '' });
  });

  it('follows a redirect and the region of the bucket, with a key that may only write', async () => {
    await using far = await startS3Bench(undefined, 'eu-central-1');
    writeFileSync(root.at('upload-login'), `WRITER\n${far.env['AWS_SECRET_ACCESS_KEY']}\n`);
    expect(await upload(`${far.redirectingUrl}/backups/prod`)).toEqual({ exitCode: 0, said: '' });
    expect(existsSync(`${far.directory}/prod/${OBJECT}._S3rver_object`)).toBe(true);
  });

  it.each<readonly [what: string, spoil: () => unknown, why: string]>([
    ['a wrong access key', () => login('other-secret'), 'the object store answered 403 SignatureDoesNotMatch'],
    ['no access key', () => writeFileSync(root.at('upload-login'), ''), 'has no login'],
    ['a store that is down', () => `${down}/backups`, 'Failed to connect'],
    [
      'a store that stays busy',
      () => store.breakNext(/^PUT/, 4, { status: 503, code: 'SlowDown' }),
      'the object store answered 503 SlowDown',
    ],
    [
      'a missing bucket',
      () => `${store.env['AWS_ENDPOINT_URL']}/nothing`,
      'the object store answered 404 NoSuchBucket',
    ],
    [
      'a wrong clock',
      () =>
        root.standIn(
          'date',
          'case "$*" in -u\\ +%Y%m%dT*|+%s) exec /usr/bin/date -d "+1 hour" "$@" ;; esac; exec /usr/bin/date "$@"',
        ),
      'RequestTimeTooSkewed the clock of this node differs from that of the object store by 3',
    ],
    ['a full disk', () => root.standIn('df', 'echo; echo "d 9 9 500000 9 /"'), 'the encrypted copy needs 524288 KiB'],
    ['a snapshot that nothing can check', () => writeSnapshot('seen', '\n'), 'etcd did not say what it has'],
    [
      'a program that fails',
      () => root.standIn('age', 'cat > /dev/null; echo "age: error: malformed recipient" >&2; exit 1'),
      'malformed recipient',
    ],
    ['keys that are gone', () => writeSnapshot('pki.tar', ''), 'tar: '],
  ])('records that it failed because of %s, keeps the snapshot, and uploads it later', async (_what, spoil, why) => {
    const before = readFileSync(root.at(`state/snapshots/${SNAPSHOT}.db`), 'utf8');
    root.standIn('sleep', ':');
    const { exitCode, said } = await upload(spoil() as string | undefined);
    expect({ exitCode, said }).toEqual({
      exitCode: 1,
      said: expect.stringContaining(`no upload of ${SNAPSHOT}`) as string,
    });
    expect(left()).toEqual(['upload-failed.json']);
    expect(record('upload-failed.json')).toMatchObject({ why: expect.stringContaining(why) as string });
    expect(said).not.toMatch(/S3RVER|secret-of|other-secret/);
    expect(existsSync(root.at('state/snapshots/uploaded.json'))).toBe(false);
    expect(readFileSync(root.at(`state/snapshots/${SNAPSHOT}.db`), 'utf8')).toBe(before);
    for (const name of ['date', 'df']) root.standIn(name, `exec /usr/bin/${name} "$@"`);
    root.standIn('age', 'cat');
    login();
    writeSnapshot('seen', MEMBER_STATE);
    writeKeys();
    expect(await upload()).toEqual({ exitCode: 0, said: '' });
    expect(left()).toEqual(['uploaded.json']);
  });
});

describe('a new access key', () => {
  /** Tries the key and then stores it, as a step of `apply` does. */
  function replace(secret: string): Promise<CompiledRun> {
    const content = [{ text: 'id' }, SECRET_ACCESS_KEY_SLOT, { text: 'end' }];
    const url = `${store.env['AWS_ENDPOINT_URL']}/backups/locked/key-test.txt`;
    const file = { path: root.at('upload-login'), mode: '600', owner: 'root:root', content };
    return root.runBeside(
      [
        means({ kind: 'upload-tried', url, region: 'us-east-1', login: content, environment: ['no_proxy=a,b'] }),
        goal({ kind: 'file', ...file, was: { hidden: true, isAsWanted: false } }),
      ],
      { id: 'WRITER\n', [SECRET_ACCESS_KEY_SLOT.slot]: secret, end: '\n' },
    );
  }

  it('that the store rejects does not replace the old one', async () => {
    const before = root.read('upload-login');
    expect(await replace('other-secret')).toMatchObject({
      exitCode: 1,
      output: ['the object store answered 403 SignatureDoesNotMatch'],
    });
    expect(root.read('upload-login')).toBe(before);
  });

  it('that may only write to a bucket with object lock does', async () => {
    expect(await replace(store.env['AWS_SECRET_ACCESS_KEY'] ?? '')).toMatchObject({ exitCode: 0, output: [] });
    expect(root.read('upload-login')).toMatch(/^WRITER\n/);
  });
});

it.each([1, 40, 63, 64, 65, 200])('the shell signs with a key of %d bytes like other software', (length) => {
  const key = Buffer.from(Array.from({ length }, (_, at) => (at * 37) % 256));
  const shell = `${S3_SHELL}\nprintf 'some %s' text | kw_hmac ${key.toString('hex')}`;
  expect(execFileSync('/bin/sh', ['-c', shell], { encoding: 'utf8' }).trim()).toBe(
    createHmac('sha256', key).update('some text').digest('hex'),
  );
});
