import { lstatSync, mkdtempSync, readdirSync, rmdirSync, unlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The path of a socket may have about 104 bytes. ssh appends about 20 while it creates the socket. */
const MAX_BASE_LENGTH = 50;
const NAME = /^kw-(\d+)-[A-Za-z0-9]{6}$/;
const OWN_FILE = /^\d+(\.\d+)?\.(log|keys)$/;

/**
 * A directory for the control sockets of this process. Its mode is 0700, because anybody who can open a socket is
 * logged in. Also removes unused directories of killed processes.
 */
export function makeSocketDirectory(): string {
  const base = socketBase();
  readdirSync(base)
    .filter(isLeftOver)
    .forEach((name) => removeIfUnused(join(base, name)));
  return mkdtempSync(join(base, `kw-${process.pid}-`));
}

function socketBase(): string {
  const runtime = process.env['XDG_RUNTIME_DIR'];
  const base = runtime === undefined || runtime === '' ? tmpdir() : runtime;
  return base.length > MAX_BASE_LENGTH ? '/tmp' : base;
}

function isLeftOver(name: string): boolean {
  const pid = NAME.exec(name)?.[1];
  return pid !== undefined && !isAlive(Number(pid));
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    // EPERM: the process runs, but belongs to another user.
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}

function removeIfUnused(path: string): void {
  try {
    const found = lstatSync(path);
    if (!found.isDirectory() || found.uid !== process.getuid?.()) return;
    for (const entry of readdirSync(path, { withFileTypes: true }))
      if (entry.isFile() && OWN_FILE.test(entry.name)) unlinkSync(join(path, entry.name));
    rmdirSync(path);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // The directory still has an open connection, belongs to another user, or another process has already removed it.
    if (code === undefined || !['ENOTEMPTY', 'EPERM', 'EACCES', 'ENOENT'].includes(code)) throw error;
  }
}
