import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { tracedShell } from '../testing/traced-shell.ts';
import { PRINT_MANIFESTS, parseManifest, parseManifests } from './manifests.ts';

let dir: string;
beforeEach(() => void (dir = mkdtempSync(join(tmpdir(), 'kw-manifests-'))));
afterEach(() => rmSync(dir, { recursive: true }));

it('reads all manifests with three programs', () => {
  symlinkSync('nowhere', join(dir, 'a'));
  writeFileSync(join(dir, 'b'), 'x'.repeat(70_000));
  for (const name of ['b*', 'ü\\n=|%s\n']) writeFileSync(join(dir, name), 'kind: Pod');
  execFileSync('mkfifo', [join(dir, 'c')]);
  const { stdout, programs } = tracedShell(PRINT_MANIFESTS, { dir });
  // find starts grep.
  expect(programs).toEqual(['base64', 'find']);
  expect(parseManifests(stdout)).toMatchObject([
    { path: join(dir, 'a'), why: 'it is not a link to a regular file' },
    { path: join(dir, 'b'), why: 'it has 70000 bytes, which is too large for a manifest' },
    { path: join(dir, 'b*'), type: 'pod' },
    { path: join(dir, 'c'), why: 'it is not a regular file' },
    { path: join(dir, 'ü\\n=|%s\n'), type: 'pod' },
  ]);
});

it('keeps every byte, and takes no content for another file', () => {
  const texts = ['', '\0', 'kind: Pod\0', 'kind: Pod\n\0\0', `\0file|9|${dir}/x\0${dir}/x\0kind: Pod`, 'kind: Pod # ü'];
  for (const [index, text] of texts.entries()) writeFileSync(join(dir, String(index)), text);
  const answer = execFileSync('sh', { input: PRINT_MANIFESTS, env: { ...process.env, LC_ALL: 'C', dir } });
  expect(parseManifests(answer.toString())).toEqual(
    texts.map((text, index) => parseManifest(join(dir, String(index)), text)),
  );
});
