import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { runProgram } from '../process/run-program.ts';

/** Identifies one process permanently. A pid alone may be used again after the process has ended or after a reboot. */
export interface ProcessIdentity {
  readonly host: string;
  readonly boot: string;
  readonly pid: number;
  readonly started: string;
}

const STATE_FIELD = 0;
const START_TICKS_FIELD = 19;

/** The identity of the current process. */
export async function ownIdentity(): Promise<ProcessIdentity> {
  return {
    host: hostname(),
    boot: await bootId(),
    pid: process.pid,
    started: (await startOf(process.pid)) ?? 'unknown',
  };
}

/** Whether the process still runs. A process on another machine cannot be checked and counts as alive. */
export async function isAlive(identity: ProcessIdentity): Promise<boolean> {
  if (identity.host !== hostname()) return true;
  if (identity.boot !== (await bootId())) return false;
  return (await startOf(identity.pid)) === identity.started;
}

async function bootId(): Promise<string> {
  return (await readIfThere('/proc/sys/kernel/random/boot_id'))?.trim() ?? 'unknown';
}

/** The start of a process, only useful for comparing. `undefined` if the process does not exist or is a zombie. */
async function startOf(pid: number): Promise<string | undefined> {
  if (process.platform !== 'linux') return startByPs(pid);
  const stat = await readIfThere(`/proc/${pid}/stat`);
  // The second field is the program's name in parentheses. The name itself may contain blanks and parentheses.
  const fields = stat?.slice(stat.lastIndexOf(')') + 2).split(' ');
  if (fields?.[STATE_FIELD] === undefined || ['Z', 'X'].includes(fields[STATE_FIELD])) return undefined;
  return fields[START_TICKS_FIELD];
}

async function startByPs(pid: number): Promise<string | undefined> {
  // Processes with other languages or time zones must get the same text.
  const { stdout } = await runProgram('ps', ['-o', 'lstart=', '-p', String(pid)], {
    expect: 'any',
    env: { LC_ALL: 'C', TZ: 'UTC0' },
  });
  return stdout.trim() === '' ? undefined : stdout.trim();
}

async function readIfThere(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, 'utf8');
  } catch (cause) {
    // ESRCH: the process ended between open and read.
    if (['ENOENT', 'ESRCH'].includes((cause as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw cause;
  }
}
