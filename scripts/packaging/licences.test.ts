import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { componentAt, licencesText, packageFolders } from './licences.ts';

function packageWith(license: string | undefined, files: Readonly<Record<string, string>> = {}): string {
  const folder = mkdtempSync(join(tmpdir(), 'licences-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ name: 'a', version: '1.0.0', license }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

it('finds scoped and nested packages, each once', () => {
  const files = ['src/a.ts', 'node_modules/a/x.js', 'node_modules/a/y.js', 'node_modules/a/node_modules/@b/c/d/z.js'];
  expect(packageFolders(files)).toEqual(['node_modules/a', 'node_modules/a/node_modules/@b/c']);
});

it('lists two copies of a package once, with its licence and its notice', () => {
  const component = componentAt(packageWith('MIT', { 'LICENSE.md': 'terms', NOTICE: 'credit', 'README.md': 'other' }));
  expect(licencesText([component, component]).split('\n\n').slice(1)).toEqual([
    'a 1.0.0 (MIT)',
    '===== a 1.0.0 (MIT) =====',
    'terms\ncredit\n',
  ]);
});

it.each(['GPL-3.0-only', undefined])('rejects a package with the licence %s', (licence) => {
  expect(() => componentAt(packageWith(licence))).toThrow('a has an unexpected licence');
});
