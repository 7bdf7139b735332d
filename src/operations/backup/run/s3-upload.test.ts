import { createHash, randomBytes } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { inspect } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readSource } from './backup-source.ts';
import { s3PlaceOf } from './s3-store.ts';
import { uploadToS3 } from './s3-upload.ts';
import { startS3Bench, type S3Bench, type S3Fault } from '../testing/s3-bench.ts';

const MIB = 1024 * 1024;
const { signal } = new AbortController();
let bench: S3Bench;

beforeAll(async () => {
  bench = await startS3Bench();
  Object.assign(process.env, bench.env);
});
afterAll(async () => {
  for (const name of Object.keys(bench.env)) delete process.env[name];
  await bench[Symbol.asyncDispose]();
});

async function* chunksOf(bytes: Uint8Array, end?: () => void): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += 65_521) {
    await Promise.resolve();
    yield bytes.subarray(at, at + 65_521);
  }
  end?.();
}

const upload = (address: string, name: string, content: AsyncIterable<Uint8Array>, stop = signal): Promise<number> =>
  uploadToS3(s3PlaceOf(address), name, content, stop);
const digestOf = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex');
const objectsOf = (start: string): readonly string[] =>
  readdirSync(bench.directory).filter((name) => name.startsWith(start));

async function download(address: string): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of readSource(address, signal)) chunks.push(chunk);
  return Buffer.concat(chunks);
}

describe('a backup in an object store', () => {
  it.each([0.001, 16])('%d MiB arrive whole, and come back', async (mebibytes) => {
    const bytes = randomBytes(Math.round(mebibytes * MIB));
    expect(await upload('s3://backups/prod/etcd/', `b-${mebibytes}`, chunksOf(bytes))).toBe(bytes.length);
    expect(digestOf(await download(`s3://backups/prod/etcd/b-${mebibytes}`))).toBe(digestOf(bytes));
  });

  it('lost connections repeat only one part', async () => {
    const bytes = randomBytes(17 * MIB);
    bench.breakNext(/^PUT .*partNumber=2/);
    await upload('s3://backups', 'again', chunksOf(bytes));
    bench.breakNext(/^GET/, 2);
    expect(digestOf(await download('s3://backups/again'))).toBe(digestOf(bytes));
    expect(bench.requests.filter((line) => line.startsWith('PUT /backups/again'))).toHaveLength(3);
  });

  const BUSY = { status: 503, code: 'SlowDown' };
  const [START, PART, END] = [/^POST .*uploads/, /^PUT/, /^POST .*uploadId/];

  it.each<readonly [what: string, key: string, request: RegExp, times: number, fault: S3Fault]>([
    ['a key that may only write', 'WRITER', /^$/, 0, 'reset'],
    ['a key that may delete, but not read', 'PRUNER', /^$/, 0, 'reset'],
    ['a size that cannot be read', 'S3RVER', /^HEAD/, 5, 'reset'],
    ['503 at its start', 'WRITER', START, 1, BUSY],
    ['503 for a part', 'WRITER', PART, 3, BUSY],
    ['a part that is damaged on its way', 'WRITER', PART, 1, 'damage'],
    ['a reset at its end', 'WRITER', END, 1, 'reset'],
    ['an error with the status 200 at its end', 'WRITER', END, 1, { status: 200, code: 'InternalError' }],
    ['a lost answer at its end', 'S3RVER', END, 1, 'lose-answer'],
  ])(
    'arrives in a bucket with object lock, and stays, despite %s',
    { timeout: 60_000 },
    async (what, key, ...trouble) => {
      const [bytes, name] = [randomBytes(999), what.replaceAll(/\W/g, '-')];
      bench.breakNext(...trouble);
      expect(
        await uploadToS3(
          s3PlaceOf('s3://backups/locked', { ...bench.env, AWS_ACCESS_KEY_ID: key }),
          name,
          chunksOf(bytes),
          signal,
        ),
      ).toBe(999);
      expect(digestOf(await download(`s3://backups/locked/${name}`))).toBe(digestOf(bytes));
    },
  );

  it('is deleted if the store reports another size', async () => {
    bench.breakNext(/^HEAD/, 1, { status: 200, code: '', headers: { 'content-length': '5' } });
    await expect(upload('s3://backups', 'short', chunksOf(randomBytes(9)))).rejects.toThrow(
      'the store has 5 of 9 bytes',
    );
    expect(objectsOf('short')).toEqual([]);
  });

  it('follows a redirect and the region of the bucket', async () => {
    await using far = await startS3Bench(undefined, 'eu-central-1');
    const place = s3PlaceOf('s3://backups', { ...far.env, AWS_ENDPOINT_URL: far.redirectingUrl });
    expect(await uploadToS3(place, 'far', chunksOf(randomBytes(9)), signal)).toBe(9);
    expect(await place.connect().request((store) => store.getContentLength('far'))).toBe(9);
  });

  it.each([
    [
      'the node is gone',
      (): void => {
        throw new Error('the node is gone');
      },
      { code: 'upload-failed', message: 'the backup could not be uploaded to s3://backups/broken-a: the node is gone' },
    ],
    ['the user interrupts it', undefined, { name: 'AbortError' }],
  ])('nothing remains if %s', async (_what, fail, error) => {
    const stop = new AbortController();
    const name = fail === undefined ? 'broken-b' : 'broken-a';
    await expect(
      upload('s3://backups', name, chunksOf(randomBytes(17 * MIB), fail ?? (() => stop.abort())), stop.signal),
    ).rejects.toMatchObject(error);
    expect(objectsOf(name)).toEqual([]);
    expect(bench.requests.filter((line) => line.startsWith(`DELETE /backups/${name}?uploadId=`))).toHaveLength(1);
  });

  it.each([
    [
      'an unknown login',
      's3://backups',
      { AWS_ACCESS_KEY_ID: 'nobody' },
      { why: 'InvalidAccessKeyId', hint: 'check AWS_ACCESS_KEY_ID' },
    ],
    [
      'a wrong secret key',
      's3://backups',
      { AWS_SECRET_ACCESS_KEY: 'wrong-secret' },
      { why: 'SignatureDoesNotMatch', hint: 'check AWS_ACCESS_KEY_ID' },
    ],
    ['a missing bucket', 's3://nothing', {}, { why: 'NoSuchBucket', hint: 'create the bucket' }],
  ])('%s is an error that names the address and no secret', async (_what, address, change, { why, hint }) => {
    const error: unknown = await uploadToS3(
      s3PlaceOf(address, { ...bench.env, ...change }),
      'x',
      chunksOf(randomBytes(9)),
      signal,
    ).catch((cause: unknown) => cause);
    expect(error).toMatchObject({
      code: 'upload-failed',
      message: expect.stringMatching(`${address}/x: .*${why}`) as string,
      hint: expect.stringContaining(hint) as string,
    });
    expect(inspect(error, { depth: 9 })).not.toMatch(/wrong-secret|Signature=|AWS4-HMAC/);
  });

  it.each([
    ['s3://backups/missing', 'download-failed', 'the store has no such bucket or object'],
    ['s3://backups', 'usage', 'FILE.tar.age'],
  ])('%s is no backup to read', async (address, code, hint) => {
    await expect(download(address)).rejects.toMatchObject({ code, hint: expect.stringContaining(hint) as string });
  });

  it('treats empty variables like missing ones', () => {
    expect(s3PlaceOf('s3://backups/x', { ...bench.env, AWS_SESSION_TOKEN: '', AWS_REGION: '' })).toMatchObject({
      bucket: 'backups',
      key: 'x',
    });
  });

  it.each([
    ['s3://', {}, 'no valid name of a bucket'],
    ['s3://key:p4ssword@backups', {}, 'no valid name of a bucket'],
    ['s3://backups', { AWS_ACCESS_KEY_ID: undefined }, 'the S3 credentials are missing'],
    ['s3://backups', { AWS_ENDPOINT_URL: '', AWS_REGION: 'cn-north-1' }, 'a region in China'],
    ['s3://backups', { AWS_SESSION_TOKEN: 'x' }, 'temporary S3 credentials'],
    [
      's3://backups',
      { AWS_ENDPOINT_URL: 'http://key:p4ssword@127.0.0.1' },
      'AWS_ENDPOINT_URL is no address of a server',
    ],
    ['s3://backups', { AWS_ENDPOINT_URL_S3: 'p4ssword' }, 'AWS_ENDPOINT_URL_S3 is no address of a server'],
  ])('%s with %o is a wrong command line', (address, change, why) => {
    expect(() => s3PlaceOf(address, { ...bench.env, ...change })).toThrow(why);
    expect(() => s3PlaceOf(address, { ...bench.env, ...change })).not.toThrow('p4ssword');
  });
});
