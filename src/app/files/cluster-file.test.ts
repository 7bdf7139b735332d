import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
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
