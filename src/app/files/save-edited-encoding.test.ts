import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { clusterText } from '../../spec/testing/cluster-texts.ts';
import { readClusterFile } from './cluster-file.ts';
import { saveEditedFile } from './save-edited-file.ts';

const directory = mkdtempSync(join(tmpdir(), 'kw-encoding-'));
afterAll(() => rmSync(directory, { recursive: true }));

it.each<readonly [string, (text: string) => Buffer]>([
  ['UTF-8 with a mark', (text) => Buffer.from(`\uFEFF${text}`)],
  ['UTF-16 of PowerShell', (text) => Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ['UTF-16, big-endian, without a mark', (text) => Buffer.from(text, 'utf16le').swap16()],
  ['CR as line end', (text) => Buffer.from(text.replaceAll('\n', '\r'))],
])('an edited file keeps its form: %s', async (_form, encode) => {
  const path = join(directory, 'cluster.yaml');
  writeFileSync(path, encode(clusterText()));
  await saveEditedFile(await readClusterFile(path, undefined, { edits: [{ edit: 'remove', name: 'w-1' }] }));
  expect(readFileSync(path)).toEqual(encode(clusterText().replace(/.*w-1.*\n/, '')));
});
