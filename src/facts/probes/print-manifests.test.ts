import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PRINT_MANIFESTS, parseManifests } from './manifests.ts';

it('reads the names and the sizes of all manifests with one program each', () => {
  const dir = mkdtempSync(join(tmpdir(), 'kw-manifests-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  symlinkSync('nowhere', join(dir, 'a'));
  writeFileSync(join(dir, 'b'), 'x'.repeat(70_000));
  for (const name of ['b*', 'ü\\n=\n']) writeFileSync(join(dir, name), 'kind: Pod');
  const env = { PATH: process.env['PATH'], LC_ALL: 'C', dir };
  const { stdout, stderr } = spawnSync('sh', ['-xc', PRINT_MANIFESTS], { env, encoding: 'utf8' });
  expect(parseManifests(stdout)).toMatchObject([
    { path: join(dir, 'a'), why: 'it is not a link to a regular file' },
    { path: join(dir, 'b'), why: 'it has 70000 bytes, which is too large for a manifest' },
    { path: join(dir, 'b*'), type: 'pod' },
    { path: join(dir, 'ü\\n=\n'), type: 'pod' },
  ]);
  expect(stderr.match(/(?<=^\++ (exec )?)(awk|stat)/gm)).toEqual(['stat', 'awk']);
});
