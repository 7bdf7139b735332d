import { mkdir, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runProgram } from '../process/run-program.ts';
import { launcherScript } from './launcher-script.ts';

/**
 * Launches a machine whose boots end with these codes. Directories stand for its cgroups.
 * Each boot prints whether a pod's cgroup exists, and leaves one.
 */
async function boots(
  ...codes: readonly number[]
): Promise<{ readonly lines: readonly string[]; readonly left: readonly string[] }> {
  const top = await mkdtemp(join(tmpdir(), 'kw-launcher-'));
  onTestFinished(() => rm(top, { recursive: true }));
  const launcher = join(top, 'launcher');
  await mkdir(launcher);
  const machine =
    'cd "$0"; echo >> boots; [ -d pods ] && echo used || echo clean; mkdir -p pods/one; ' +
    `exit $(echo ${codes.join(' ')} | cut -d' ' -f$(($(wc -l < boots))))`;
  const { stdout } = await runProgram('/bin/sh', [
    '-c',
    launcherScript({ directories: [top], launcher }, 'vb-kwt-none'),
    'sh',
    'sh',
    '-c',
    machine,
    top,
  ]);
  return { lines: stdout.trim().split('\n'), left: await readdir(top) };
}

it.runIf(process.platform === 'linux')(
  'starts a machine again after each reboot, without the cgroups of the last boot',
  async () => {
    const { lines, left } = await boots(133, 133, 0);
    expect(lines).toEqual(['clean', 'clean', 'clean']);
    expect(left).toContain('launcher');
  },
);

it.each([0, 1, 137])('leaves a machine off that ended with %i', async (code) => {
  expect((await boots(code, 0)).lines).toEqual(['clean']);
});
