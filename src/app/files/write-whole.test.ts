import { execFileSync } from 'node:child_process';
import { chmod, chown, lstat, mkdir, mkdtemp, readFile, readdir, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { writeWhole } from './write-whole.ts';

let directory = '';
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'write-whole-'));
});
afterEach(() => rm(directory, { recursive: true }));

const at = (name: string): string => join(directory, name);
const modeOf = async (path: string): Promise<number> => (await stat(path)).mode & 0o777;

describe('writeWhole', () => {
  it.each([
    ['owner and mode', 0o664],
    ['owner', 0o600],
    [undefined, 0o600],
  ] as const)('of a file whose %s stays, the mode is %o', async (keeps, mode) => {
    await writeFile(at('file'), 'old');
    // A usual umask would take the right to write from the group.
    await chmod(at('file'), 0o664);
    await writeWhole(at('file'), 'new', { mode: 0o600, replace: true, ...(keeps && { keeps }) });
    expect([await readFile(at('file'), 'utf8'), await modeOf(at('file'))]).toEqual(['new', mode]);
    expect(await readdir(directory)).toEqual(['file']);
  });

  it.skipIf(process.getuid?.() !== 0)('leaves a file to its owner if root writes it', async () => {
    await writeFile(at('file'), 'old');
    await chown(at('file'), 1234, 1235);
    await writeWhole(at('file'), 'new', { mode: 0o600, replace: true, keeps: 'owner' });
    expect(await stat(at('file'))).toMatchObject({ uid: 1234, gid: 1235 });
    await writeWhole(at('file'), 'secret', { mode: 0o600, replace: true });
    expect(await stat(at('file'))).toMatchObject({ uid: 0 });
  });

  it.each(['there', 'missing'])('follows links to a file that is %s', async (kind) => {
    await mkdir(at('deep'));
    await symlink('deep/second', at('first'));
    await symlink('../file', at('deep/second'));
    if (kind === 'there') await writeFile(at('file'), 'old');
    await writeWhole(at('first'), 'new', { mode: 0o600, replace: true });
    expect(await readFile(at('file'), 'utf8')).toBe('new');
    for (const link of ['first', 'deep/second']) expect((await lstat(at(link))).isSymbolicLink()).toBe(true);
  });

  it('replaces no pipe and no device', async () => {
    execFileSync('mkfifo', [at('pipe')]);
    await expect(writeWhole(at('pipe'), 'new', { mode: 0o600, replace: true })).rejects.toThrow(
      'it is no regular file',
    );
    expect((await stat(at('pipe'))).isFIFO()).toBe(true);
  });
});
