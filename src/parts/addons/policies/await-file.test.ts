import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { AWAIT_FILE } from './policy-programs.ts';

it.each([
  ['succeeds in the pause in which the file appears', 3, { status: 0, pauses: 3 }],
  ['fails after 40 pauses without the file', 41, { status: 1, pauses: 40 }],
])('the probe of the policy controller %s', (_, appearsIn, expected) => {
  const folder = mkdtempSync(join(tmpdir(), 'kw-probe-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const sleep = `n=0; sleep() { printf .; n=$((n + 1)); [ "$n" -ne ${appearsIn} ] || : > ${folder}/file; }`;
  const { status, stdout } = spawnSync('sh', ['-c', `${sleep}\n${AWAIT_FILE}`, 'probe', `${folder}/file`], {
    encoding: 'utf8',
  });
  expect({ status, pauses: stdout.length }).toEqual(expected);
});
