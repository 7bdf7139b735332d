import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';

it('reports the differences, and the plans that it has not compared', () => {
  using scratch = mkdtempDisposableSync(join(tmpdir(), 'kubewright-plans-'));
  const folderOf = (name: string, records: readonly object[]): string => {
    const folder = join(scratch.path, name);
    mkdirSync(folder);
    writeFileSync(join(folder, '1.jsonl'), records.map((record) => `${JSON.stringify(record)}\n`).join(''));
    return folder;
  };
  const [same, large] = [{ test: 'same', lines: ['a'] }, { test: 'large' }];
  const before = folderOf('before', [same, same, large, { test: 'other', lines: ['b'] }]);
  const after = folderOf('after', [same, large, { test: 'other', lines: ['c'] }, { test: 'new', lines: ['d'] }]);
  const script = join(import.meta.dirname, 'compare-plans.ts');
  expect(execFileSync(process.execPath, [script, before, after], { encoding: 'utf8' }).split('\n')).toEqual([
    '- b\t1 tests, such as other',
    '+ c\t1 tests, such as other',
    '1 of 2 plans are the same',
    '3 plans were skipped: 2 in only one folder, 1 too large',
    '',
  ]);
});
