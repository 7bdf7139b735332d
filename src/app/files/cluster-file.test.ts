import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest';
import { DEMO_FILE } from '../testing/demo-cluster.ts';
import { readClusterFile } from './cluster-file.ts';

const directory = mkdtempSync(join(tmpdir(), 'kubewright-file-'));
const path = join(directory, 'cluster.yaml');
const { signal } = new AbortController();
const edits = [{ edit: 'add', node: { name: 'w-2', address: '10.0.0.11', role: 'worker' } }] as const;

afterAll(() => rmSync(directory, { recursive: true }));

it('blames an edit, and not the file, for a problem that only the edit makes', async () => {
  writeFileSync(path, DEMO_FILE);
  const error: unknown = await readClusterFile(path, signal, { edits }).catch((cause: unknown) => cause);
  expect(error).toMatchObject({
    code: 'cluster-file-invalid',
    message: `with this change, ${path} would not be valid; it was not changed`,
    hint: 'correct the command',
  });
  expect(readFileSync(path, 'utf8')).toBe(DEMO_FILE);
  writeFileSync(path, DEMO_FILE.replace('1.36.3', 'new'));
  await expect(readClusterFile(path, signal, { edits })).rejects.toThrow('has 2 problems');
});

it('names the node that has the address of a machine to reset', async () => {
  writeFileSync(path, DEMO_FILE);
  await expect(readClusterFile(path, signal, { edits: [{ ...edits[0], mayReplace: true }] })).rejects.toThrow(
    '10.0.0.11 is the address of node cp-1, not of w-2',
  );
});

describe('the access key for uploads', () => {
  const RECIPIENT = 'age14up96v5x6a8u7yr8un4m54ycdzafveydj704x8j45nvc9qw4naes7e57du';
  const [TEMPORARY, PERMANENT] = ['ASIAIOSFODNN7EXAMPLE', 'AKIAIOSFODNN7EXAMPLE'];
  const OWN = 'accessKeyId: { fromEnv: UPLOAD_KEY_ID }';
  afterEach(() => void vi.unstubAllEnvs());

  function readWith(credentials: string, variables: Readonly<Record<string, string>>): Promise<unknown> {
    const all = { AWS_SECRET_ACCESS_KEY: 'secret', AWS_SESSION_TOKEN: '', ...variables };
    for (const [name, value] of Object.entries(all)) vi.stubEnv(name, value);
    const upload = `{ to: s3://backups, recipients: [${RECIPIENT}], credentials: { ${credentials} } }`;
    writeFileSync(path, DEMO_FILE.replace('spec:\n', `spec:\n  backup: { upload: ${upload} }\n`));
    return readClusterFile(path, signal, { secrets: true });
  }

  it.each([
    ['of an assumed role', '', { AWS_ACCESS_KEY_ID: TEMPORARY, AWS_SESSION_TOKEN: 'token' }],
    ['of a session in another store', '', { AWS_ACCESS_KEY_ID: 'Y4RJU1RNFGK48LGO9I2S', AWS_SESSION_TOKEN: 'token' }],
    ['that was copied without its token', OWN, { UPLOAD_KEY_ID: TEMPORARY }],
  ])('cannot be one %s', async (_what, credentials, variables) => {
    const error: unknown = await readWith(credentials, variables).catch((cause: unknown) => cause);
    expect(error).toMatchObject({
      details: expect.arrayContaining([expect.stringContaining('has a temporary one')]) as unknown,
    });
    expect(JSON.stringify(error)).not.toContain(TEMPORARY);
  });

  it.each([
    ['a permanent one', '', { AWS_ACCESS_KEY_ID: PERMANENT }],
    ['a user of another store', '', { AWS_ACCESS_KEY_ID: 'ASIA-backups' }],
    ['a permanent one next to a role', OWN, { UPLOAD_KEY_ID: PERMANENT, AWS_SESSION_TOKEN: 'token' }],
  ])('can be %s', async (_what, credentials, variables) => {
    await expect(readWith(credentials, variables)).resolves.toBeDefined();
  });
});
