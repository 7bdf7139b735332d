import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { askReadiness } from './readiness-script.ts';

/** The answer about the server at 10.0.0.12. kubectl finds only that one ready, and curl ends with this code. */
function answerIf(curlExit: number): string {
  const bin = mkdtempSync(join(tmpdir(), 'kw-readiness-'));
  writeFileSync(
    join(bin, 'kubectl'),
    '#!/bin/sh\ncase "$*" in *" --server https://10.0.0.12:6443") printf "ok by kubectl" ;; *) exit 1 ;; esac',
    { mode: 0o755 },
  );
  const api = `api() { [ ${curlExit} = 0 ] || return ${curlExit}; printf 'ok at %s' "$own"; }`;
  try {
    return execFileSync('sh', {
      input: `PATH=${bin}:$PATH\n${api}\n${askReadiness('https://10.0.0.12:6443')}`,
      encoding: 'utf8',
    }).trim();
  } finally {
    rmSync(bin, { recursive: true });
  }
}

it.each([
  ['is ready', 0, 'ok at 10.0.0.12:6443'],
  ['refuses the connection', 7, 'no'],
  ['fails its checks', 22, 'no'],
  ['hangs', 28, 'no'],
  ['has an admin.conf that names files', 1, 'ok by kubectl'],
  ['has its CA in another place', 77, 'ok by kubectl'],
  ['has no curl', 127, 'ok by kubectl'],
])('a control plane that %s', (_, curlExit, answer) => expect(answerIf(curlExit)).toBe(answer));
