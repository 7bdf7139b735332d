import type { ChildProcessByStdio } from 'node:child_process';
import { spawn } from 'node:child_process';
import type { Readable, Writable } from 'node:stream';
import { AppError } from '../errors/app-error.ts';
import { childEnvironment } from '../process/child-environment.ts';
import type { HostTarget } from './host.ts';
import { isAnswer } from './answer-parser.ts';
import { lastLines, loginAnswered, sshFailure } from './ssh-failure.ts';
import { SUDO_ASKS, SUDO_LETS_IN, endedAfterPassword, silentSudo, sudoFailure, withoutMarks, wrongPassword } from './sudo.ts';
import type { SudoVerdict } from './sudo.ts';
import type { SudoTrials } from './sudo-trials.ts';
import type { TrafficMeter } from './traffic-meter.ts';

export type SshProcess = ChildProcessByStdio<Writable, Readable, Readable>;

const STDERR_LIMIT = 64 * 1024;
/** Exit code of ssh's own failures, and of remote commands that a signal ended. kubewright's programs end with 0 or 1. */
const SSH_FAILED = 255;
/** How much of the first output to keep. It explains the failure if no program of kubewright answers. */
const HEARD_LIMIT = 4096;

/** Time for the machine to check a password, which may be stored elsewhere. */
const SUDO_DEADLINE_MS = 30_000;

/** Starts the system's ssh in a session of its own. So Ctrl-C reaches only kubewright, not its connections. */
export function spawnSsh(args: readonly string[]): SshProcess {
  return spawn('ssh', args, { stdio: ['pipe', 'pipe', 'pipe'], detached: true, env: childEnvironment() });
}

/** An ssh that ignores SIGTERM is killed after this time. */
const END_GRACE_MS = 500;

/**
 * Ends an ssh and everything that it started, because a `ProxyCommand` would keep its streams open. Works at once and in any state. Scripts on the host
 * continue.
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
export async function sshEnd(child: SshProcess): Promise<{ readonly exitCode: number; readonly stderr: string }> {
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

/** One remote command, with its input, its output, and the reason if it ended without an answer. Disposing ends the local ssh. */
export class SshSession implements AsyncDisposable {
  readonly #child: SshProcess;
  readonly #target: HostTarget;
  readonly #meter: TrafficMeter;
  readonly #end: ReturnType<typeof sshEnd>;
  readonly #release: () => void;
  #isEnded = false;
  #heard = '';

  constructor(child: SshProcess, target: HostTarget, meter: TrafficMeter, release: () => void) {
    this.#child = child;
    this.#target = target;
    this.#meter = meter;
    this.#release = release;
    this.#end = sshEnd(child);
    // Callers check the end only after the output. Until then, a failed start must not count as an unhandled rejection.
    const ended = (): boolean => (this.#isEnded = true);
    this.#end.then(ended, ended);
    // A remote command may end before it has read everything. Its answer shows the result, so the broken pipe does not matter.
    child.stdin.on('error', () => undefined);
  }

  /** Becomes root. Sends the password to sudo once, when sudo asks and it is this machine's turn. If the result is 'lost', `failure` has the reason. */
  async become(password: string, trials: SudoTrials): Promise<SudoVerdict> {
    const before = await this.#saidBySudo('', 1);
    if (before.includes(SUDO_LETS_IN)) return 'in';
    if (!before.includes(SUDO_ASKS)) return this.#unasked(before);
    let isTold = false;
    const told = trials.tell(this.#target, () => {
      isTold = true;
      return this.#tell(password, before);
    });
    // If the command ends before its turn, it leaves the queue. If the password was already sent, the verdict still counts.
    const ended = (): SudoVerdict | Promise<SudoVerdict> => (isTold ? told : 'lost');
    return await Promise.race([told, this.#end.then(ended, ended)]);
  }

  async #tell(password: string, before: string): Promise<SudoVerdict> {
    if (!this.isOpen) return 'lost';
    void this.write(Buffer.from(`${password}\n`));
    const said = await this.#saidBySudo(before, 2);
    if (said.includes(SUDO_LETS_IN)) return 'in';
    if (said.split(SUDO_ASKS).length > 2) return { error: wrongPassword(this.#target, said), isOfPassword: true };
    if (!this.#isEnded) return { error: silentSudo(this.#target, said), isOfPassword: false };
    const end = await this.#end;
    return end.exitCode === SSH_FAILED ? 'lost' : endedAfterPassword(this.#target, end);
  }

  /** sudo ended, or printed only unknown text, before it asked for a password. */
  async #unasked(said: string): Promise<SudoVerdict> {
    if (!this.#isEnded) return { error: silentSudo(this.#target, said), isOfPassword: false };
    const end = await this.#end;
    const error = end.exitCode === SSH_FAILED ? undefined : sudoFailure(this.#target, end);
    return error === undefined ? 'lost' : { error, isOfPassword: false };
  }

  /** The output of sudo until it gives access, has asked more than `asks` times, ends, or takes too long. */
  #saidBySudo(before: string, asks: number): Promise<string> {
    const { stderr } = this.#child;
    return new Promise((resolve) => {
      let said = before;
      const end = (): void => {
        stderr.off('data', hear);
        resolve(said);
      };
      const hear = (text: string): void => {
        said = (said + text).slice(-STDERR_LIMIT);
        if (said.includes(SUDO_LETS_IN) || said.split(SUDO_ASKS).length > asks) end();
      };
      stderr.on('data', hear);
      AbortSignal.timeout(SUDO_DEADLINE_MS).addEventListener('abort', end, { once: true });
      this.#end.then(end, end);
    });
  }

  /** Standard output as it arrives. It ends with the connection or the command. */
  async *output(): AsyncGenerator<Buffer> {
    for await (const chunk of this.#child.stdout as AsyncIterable<Buffer>) {
      this.#meter.received(chunk.length);
      if (this.#heard.length < HEARD_LIMIT) this.#heard += chunk.toString('utf8', 0, HEARD_LIMIT);
      yield chunk;
    }
  }

  /** Resolves when ssh has all the bytes, so that their memory can be used again, or when the command no longer reads. */
  async write(bytes: Uint8Array): Promise<void> {
    const { stdin } = this.#child;
    if (!stdin.writable) return;
    this.#meter.sent(bytes.length);
    await Promise.race([new Promise((written) => stdin.write(bytes, written)), this.#end.catch(() => undefined)]);
  }

  /** Whether the command still reads its input. */
  get isOpen(): boolean {
    return this.#child.stdin.writable;
  }

  endInput(): void {
    this.#child.stdin.end();
  }

  /** The reason why the output ended without a trailer. Call it only then. */
  async failure(): Promise<AppError> {
    const { exitCode, stderr } = await this.#end;
    if (exitCode === SSH_FAILED) return sshFailure(this.#target, stderr);
    const refusal = sudoFailure(this.#target, { exitCode, stderr });
    if (refusal) return refusal;
    const said = lastLines(this.#heard);
    if (said.length > 0 && !isAnswer(this.#heard)) return loginAnswered(this.#target, said);
    return new AppError('remote-failed', `${this.#target.name} could not run a request: its shell ended with exit code ${exitCode}`, {
      details: lastLines(withoutMarks(stderr)),
    });
  }

  /** The last lines of the remote command's standard error. */
  async remarks(): Promise<readonly string[]> {
    return lastLines(withoutMarks((await this.#end).stderr));
  }

  kill(): void {
    endSsh(this.#child);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.kill();
    await this.#end.catch(() => undefined);
    this.#release();
  }
}
