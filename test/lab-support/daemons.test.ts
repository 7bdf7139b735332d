import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { Daemons } from './daemons.ts';
import { scratchDirectory } from './scratch-directory.ts';

const scratch = scratchDirectory();
const DIES = ['-c', 'echo address already in use >&2; exit 3'];
const DEATH = 'sh died with 3:\naddress already in use';
const LONG_WAIT = { what: 'the program', deadlineMs: 3_600_000, everyMs: 10 };

it('fails a wait as soon as a program dies, with its messages', async () => {
  const daemons = new Daemons();
  daemons.start('sh', DIES);
  await expect(daemons.pollUntil(async () => undefined, LONG_WAIT)).rejects.toThrow(DEATH);
  await expect(daemons.stopAll()).rejects.toThrow(DEATH);
});

it('reports a program that died while the test was busy', async () => {
  const daemons = new Daemons();
  const pid = join(scratch, 'busy');
  daemons.start('sh', ['-c', `echo $$ > "$0"; ${DIES[1]}`, pid]);
  spawnSync('sh', ['-c', 'until [ -s "$0" ] && grep -q ") Z " "/proc/$(cat "$0")/stat"; do :; done', pid]);
  await expect(daemons.stopAll()).rejects.toThrow(DEATH);
});

it('reports a program that cannot start', async () => {
  const daemons = new Daemons();
  daemons.start(join(scratch, 'missing'), []);
  await expect(daemons.stopAll()).rejects.toThrow('ENOENT');
});

it('returns from stop only when the program is gone, and takes no expected end for a death', async () => {
  const daemons = new Daemons();
  const file = join(scratch, 'stopped');
  const daemon = daemons.start('sh', ['-c', 'echo $$ > "$0.new"; mv "$0.new" "$0"; exec sleep 600', file]);
  const pid = await daemons.pollUntil(
    async () => (existsSync(file) ? readFileSync(file, 'utf8') : undefined),
    LONG_WAIT,
  );
  await daemon.stop();
  expect(existsSync(`/proc/${pid.trim()}`)).toBe(false);
  const { ended } = daemons.start('sh', DIES, { mayEnd: true });
  expect(await ended).toEqual({ exitCode: 3, messages: 'address already in use\n' });
  await daemons.stopAll();
});
