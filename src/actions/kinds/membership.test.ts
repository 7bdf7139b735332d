import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { compileActions } from '../compile.ts';
import { DRIFTED_EXIT } from '../kind.ts';

const PEER = 'https://10.0.0.14:2380';
const OTHER = 'a1, started, cp-1, https://10.0.0.11:2380, https://10.0.0.11:2379, false\n';

/** Keeps the members in a file of the working directory. */
const ETCDCTL = `#!/bin/sh
for last; do :; done
if [ "$last" = list ]; then cat members; else sed -i "/^$last,/d" members; fi
`;

it.each([
  ['has not started', `b2, unstarted, , ${PEER}, , true\n`, 0],
  ['is still a learner', `b2, started, cp-4, ${PEER}, https://10.0.0.14:2379, true\n`, 0],
  ['has become a voter since the plan', `b2, started, cp-4, ${PEER}, https://10.0.0.14:2379, false\n`, DRIFTED_EXIT],
])('the removal of an unfinished join, if its member %s', (_what, member, exitCode) => {
  const directory = mkdtempSync(join(tmpdir(), 'kw-member-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'etcdctl'), ETCDCTL, { mode: 0o755 });
  writeFileSync(join(directory, 'members'), OTHER + member);
  const { script } = compileActions([
    { role: 'goal', action: { kind: 'member-absent', node: '10.0.0.14:2380', peerURL: PEER, isUnstarted: true } },
  ]);
  const shell = script.replace(/^export PATH=.*$/m, `export PATH=${directory}:/usr/bin:/bin`);
  expect(spawnSync('sh', ['-c', shell], { cwd: directory, env: { KW_IN: directory, KW_NONCE: 'n' } }).status).toBe(
    exitCode,
  );
  expect(readFileSync(join(directory, 'members'), 'utf8')).toBe(exitCode === 0 ? OTHER : OTHER + member);
});
