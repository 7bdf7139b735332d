import { AppError } from '../errors/app-error.ts';
import { isAnswer } from './answer-parser.ts';
import type { HostTarget } from './host.ts';
import { isPasswordExpired, lastLines, loginAnswered, shellReplaced, sshFailure } from './ssh-failure.ts';
import { SSH_FAILED, type SshEnd } from './ssh-process.ts';
import type { SshSession } from './ssh-session.ts';
import { sudoFailure, withoutMarks } from './sudo.ts';
import { scaled } from './timeout-factor.ts';

/** How much of the first output to keep. It explains the failure if no program of kubewright answers. */
const HEARD_LIMIT = 4096;
/** Time between the trailer of a program and its end. A session that takes longer is closed. */
const DONE_WITHIN_MS = 500;

/** Gives a session back to its link. `isReady`: it can take another request. */
export type Release = (isReady: boolean) => Promise<void>;

/**
 * One request in a session, with its input, its output, and the reason if it ended without an answer.
 * Disposing gives the session back.
 */
export class SshCall implements AsyncDisposable {
  readonly #isInUsedSession: boolean;
  readonly #session: SshSession;
  readonly #target: HostTarget;
  readonly #end: Promise<SshEnd>;
  readonly #release: Release;
  #released: Promise<void> | undefined;
  #isAnswered = false;
  #heard = '';

  constructor(session: SshSession, target: HostTarget, frame: Uint8Array, release: Release) {
    this.#isInUsedSession = session.isUsed;
    this.#session = session;
    this.#target = target;
    this.#release = release;
    this.#end = session.send(frame);
    // Callers check the end only after the output.
    this.#end.catch(() => undefined);
  }

  /**
   * Standard output as it arrives. It ends with the session.
   * The caller must stop at the trailer, unless it has ended the input.
   */
  async *output(): AsyncGenerator<Buffer> {
    for (let chunk = await this.#session.read(); chunk !== undefined; chunk = await this.#session.read()) {
      if (this.#heard.length < HEARD_LIMIT) this.#heard += chunk.toString('utf8', 0, HEARD_LIMIT);
      yield chunk;
    }
  }

  /** Reports that the trailer has arrived. Otherwise, the session ends with this call. */
  answered(): void {
    this.#isAnswered = true;
  }

  write(bytes: Uint8Array): Promise<void> {
    return this.#session.write(bytes);
  }

  /** Whether the program may still read its input. */
  get isOpen(): boolean {
    return this.#session.isOpen;
  }

  /** The program sees the end of its input, and the session ends with it. */
  endInput(): void {
    this.#session.endInput();
  }

  /** The reason why the output ended without a trailer. Call it only then. */
  async failure(): Promise<AppError> {
    const { exitCode, stderr } = await this.#end;
    if (this.#session.isShellReplaced) return shellReplaced(this.#target);
    if (exitCode === SSH_FAILED || isPasswordExpired(stderr)) return sshFailure(this.#target, stderr);
    const refusal = sudoFailure(this.#target, { exitCode, stderr });
    if (refusal) return refusal;
    const said = lastLines(this.#heard);
    if (said.length > 0 && !isAnswer(this.#heard)) return loginAnswered(this.#target, said);
    return new AppError(
      'remote-failed',
      `${this.#target.name} could not run a request: its shell ended with exit code ${exitCode}`,
      {
        details: lastLines(withoutMarks(stderr)),
      },
    );
  }

  /** Whether the session may have been dead before this request. Call it only if the output ended without an answer. */
  async wasSessionStale(): Promise<boolean> {
    return this.#isInUsedSession && [0, SSH_FAILED].includes((await this.#end).exitCode);
  }

  /** The last lines of the program's standard error. Call it only after the output. */
  async remarks(): Promise<readonly string[]> {
    // A login that redirects standard error hides the end of a program. The end of the session shows it too.
    if ((await this.#endInTime()) === undefined) void this.#session.finish();
    return lastLines(withoutMarks((await this.#end).stderr));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return (this.#released ??= this.#isReady().then(this.#release));
  }

  async #isReady(): Promise<boolean> {
    if (!this.#isAnswered || !this.isOpen) return false;
    return (await this.#endInTime())?.exitCode === 0 && this.isOpen;
  }

  #endInTime(): Promise<SshEnd | undefined> {
    const late = new Promise<undefined>((resolve) =>
      AbortSignal.timeout(scaled(DONE_WITHIN_MS)).addEventListener('abort', () => resolve(undefined), { once: true }),
    );
    return Promise.race([this.#end.catch(() => undefined), late]);
  }
}
