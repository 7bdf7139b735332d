import { spawn, type ChildProcessByStdio } from 'node:child_process';
import type { Readable, Writable } from 'node:stream';
import { AppError } from '../errors/app-error.ts';
import { childEnvironment } from '../process/child-environment.ts';

export type SshProcess = ChildProcessByStdio<Writable, Readable, Readable>;

export interface SshEnd {
  readonly exitCode: number;
  readonly stderr: string;
}

export const STDERR_LIMIT = 64 * 1024;
/**
 * Exit code of ssh's own failures, and of remote commands that a signal ended. kubewright's programs end with 0 or 1.
 */
export const SSH_FAILED = 255;

/** Starts the system's ssh in a session of its own. So Ctrl-C reaches only kubewright, not its connections. */
export function spawnSsh(args: readonly string[]): SshProcess {
  return spawn('ssh', args, { stdio: ['pipe', 'pipe', 'pipe'], detached: true, env: childEnvironment() });
}

/** An ssh that ignores SIGTERM is killed after this time. */
export const END_GRACE_MS = 500;

/**
 * Ends an ssh and everything that it started, because a `ProxyCommand` would keep its streams open.
 * Works at once and in any state. Scripts on the host continue.
 */
export function endSsh(child: SshProcess): void {
  signalGroup(child, 'SIGTERM');
  AbortSignal.timeout(END_GRACE_MS).addEventListener('abort', () => signalGroup(child, 'SIGKILL'), { once: true });
}

/** Each ssh leads its own process group (`detached`). The group exists as long as the streams of ssh are open. */
function signalGroup({ pid, stdout, stderr }: SshProcess, signal: 'SIGTERM' | 'SIGKILL'): void {
  if (pid === undefined || (stdout.closed && stderr.closed)) return;
  try {
    process.kill(-pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

/** Waits for the end of a process. Returns its exit code and its standard error. */
export async function sshEnd(child: SshProcess): Promise<SshEnd> {
  let stderr = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr = (stderr + text).slice(-STDERR_LIMIT);
  });
  const exitCode = await new Promise<number>((resolve, reject) => {
    child.once('error', (cause: NodeJS.ErrnoException) =>
      reject(
        cause.code === 'ENOENT'
          ? new AppError('program-missing', 'program ssh is not installed', {
              cause,
              hint: 'install the OpenSSH client (Debian: apt-get install openssh-client) and run the command again',
            })
          : new AppError('program-failed', `ssh could not be started: ${cause.message}`, { cause }),
      ),
    );
    child.once('close', (code) => resolve(code ?? SSH_FAILED));
  });
  return { exitCode, stderr };
}
