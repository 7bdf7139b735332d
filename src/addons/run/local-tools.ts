import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pLimit from 'p-limit';
import { runProgram, type ProgramResult } from '../../process/run-program.ts';

/** Finds a program for the workstation. It is called only if the program has to run. */
export type ProgramOf = (name: 'helm' | 'kubectl') => Promise<string>;

/** Nothing can listen on this port, so every request through it fails. */
const NO_NETWORK = {
  HTTP_PROXY: 'http://127.0.0.1:0',
  HTTPS_PROXY: 'http://127.0.0.1:0',
  NO_PROXY: undefined,
  no_proxy: undefined,
};

const AT_ONCE = 4;
const DEADLINE_MS = 10 * 60_000;

/** Runs Helm and kubectl on the workstation. They see neither the user's clusters nor the user's settings for Helm. */
export class LocalTools implements AsyncDisposable {
  readonly signal: AbortSignal;
  readonly #programOf: ProgramOf;
  readonly #isOffline: boolean;
  readonly #isSealed: boolean;
  readonly #programs = new Map<string, Promise<string>>();
  readonly #limit = pLimit(AT_ONCE);
  #folder: Promise<string> | undefined;

  /**
   * `isOffline`: the nodes have no network, so a chart whose schema refers to the internet must fail here already.
   * `isSealed`: no program may download anything.
   */
  constructor(programOf: ProgramOf, signal: AbortSignal, { isOffline = false, isSealed = false } = {}) {
    this.#isSealed = isSealed;
    this.#isOffline = isOffline;
    this.#programOf = programOf;
    this.signal = signal;
  }

  /** A new folder that only this user can read. */
  async folder(): Promise<string> {
    return mkdtemp(join(await this.#home(), 'work-'));
  }

  /** Does not throw if the program fails. */
  async run(name: 'helm' | 'kubectl', words: readonly string[], stdin?: string): Promise<ProgramResult> {
    const program = this.#programs.get(name) ?? this.#programOf(name);
    this.#programs.set(name, program);
    const [path, home] = await Promise.all([program, this.#home()]);
    const unset = Object.keys(process.env).filter((variable) => variable.startsWith('HELM_'));
    const own = {
      HELM_CACHE_HOME: home,
      HELM_CONFIG_HOME: home,
      HELM_DATA_HOME: home,
      KUBECACHEDIR: join(home, 'discovery'),
      DOCKER_CONFIG: home,
      KUBECONFIG: join(home, 'none'),
    };
    const env = {
      ...(this.#isSealed && NO_NETWORK),
      ...Object.fromEntries(unset.map((variable) => [variable, undefined])),
      ...own,
      ...(this.#isOffline && ['template', 'upgrade'].includes(words[0] ?? '') && NO_NETWORK),
    };
    return this.#limit(() =>
      runProgram(path, words, {
        env,
        cwd: home,
        signal: this.signal,
        deadlineMs: DEADLINE_MS,
        expect: 'any',
        ...(stdin !== undefined && { stdin }),
      }),
    );
  }

  #home(): Promise<string> {
    return (this.#folder ??= mkdtemp(join(tmpdir(), 'kubewright-addons-')));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#folder !== undefined) await rm(await this.#folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

/** The end of a program's error output. */
export const complaintOf = ({ stderr }: ProgramResult): readonly string[] =>
  stderr
    .split('\n')
    .filter((line) => line.trim() !== '' && !line.startsWith('Use --debug'))
    .slice(-10);
