import { asAppError } from '../../engine/run-step.ts';
import { AppError } from '../../errors/app-error.ts';
import type { Host, HostRunEvent, RunName } from '../../hosts/host.ts';
import { scaled } from '../../hosts/timeout-factor.ts';
import type { DeployStep } from '../../planners/board/step-types.ts';
import { LOGIN_SECONDS } from '../../shell/login-mark.ts';

const WAY_THROUGH =
  'correct os.files, os.sysctls, os.packages or the firewall in the cluster file. To close this login on purpose, first add the new one and set it in spec.ssh (user, port or identityFile), then close the old one';

/** The workstation's part of the action `login-checked`. It does nothing for a step without that action. */
export class LoginCheck implements AsyncDisposable {
  readonly #host: Host;
  readonly #step: DeployStep;
  readonly #run: RunName;
  readonly #index: number;
  readonly #signal: AbortSignal;
  readonly #ended = new AbortController();
  #state: 'before' | 'waiting' | 'passed' = 'before';
  /** Resolves with the error of the login, if it has one. */
  #login: Promise<AppError | undefined> | undefined;

  constructor(host: Host, step: DeployStep, run: { readonly fence: { readonly runId: string }; signal: AbortSignal }) {
    this.#host = host;
    this.#step = step;
    this.#run = { runId: run.fence.runId, stepId: step.id };
    this.#index = step.actions.findIndex(({ action }) => action.kind === 'login-checked');
    this.#signal = this.#index < 0 ? run.signal : AbortSignal.any([run.signal, this.#ended.signal]);
  }

  /** Passes on the events of the script, and logs in when the script waits for that. */
  watch(events: AsyncIterable<HostRunEvent>): AsyncIterable<HostRunEvent> {
    return this.#index < 0 ? events : this.#watch(events);
  }

  async *#watch(events: AsyncIterable<HostRunEvent>): AsyncGenerator<HostRunEvent> {
    try {
      for await (const event of events) {
        if (event.type === 'action.started' && event.index === this.#index) {
          this.#state = 'waiting';
          this.#login = this.#host.logInAgain(this.#run, this.#signal).then(() => undefined, asAppError);
        }
        if (event.type === 'action.finished' && event.index === this.#index) this.#state = 'passed';
        yield event;
      }
    } catch (error) {
      throw this.#state === 'passed' ? error : this.#lost(asAppError(error));
    }
  }

  /** The error of a script that has ended in its wait for the login. Undefined for other failures. */
  async failure(output: readonly string[]): Promise<AppError | undefined> {
    if (this.#state !== 'waiting') return undefined;
    this.#ended.abort();
    const error = await this.#login;
    const why = error === undefined || error.code === 'interrupted' ? [] : [error.message, ...error.details];
    const node = this.#host.target.name;
    return new AppError('step-failed', `a new SSH login to ${node} does not work after the change`, {
      retry: 'safe',
      details: [...why, ...output],
      hint: WAY_THROUGH,
      found: { code: 'change-stops-login', node },
    });
  }

  #lost(error: AppError): AppError {
    const { code, message, hint, retry, details } = error;
    const isArmed = this.#step.actions.some(({ action }) => action.kind === 'way-back-armed');
    if (!isArmed || (code !== 'host-unreachable' && code !== 'sudo-refused')) return error;
    const fate = `without a new login within ${scaled(LOGIN_SECONDS)} s, ${this.#host.target.name} undoes its changes of files, sysctls and the firewall by itself`;
    return new AppError(code, message, { hint, retry, details: [...details, fate], cause: error });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#ended.abort();
    await this.#login;
  }
}
