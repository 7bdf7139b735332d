import { AppError } from '../errors/app-error.ts';
import type { RunFact } from '../facts/host-facts.ts';
import type { HostRunEvent, RunRequest } from '../hosts/host.ts';
import { ChannelOf } from '../util/channel.ts';

/** Thrown in a script whose machine or connection is lost. The script ends at that point. */
export class JobDied extends Error {}

/** A running script of a step, and its followers. */
export class SimJob {
  readonly request: RunRequest;
  readonly #events: HostRunEvent[] = [];
  readonly #followers = new Set<ChannelOf<HostRunEvent>>();
  #exitCode: number | undefined;
  #isDead = false;

  constructor(request: RunRequest) {
    this.request = request;
  }

  get isRunning(): boolean {
    return this.#exitCode === undefined && !this.#isDead;
  }

  fact(): RunFact {
    const { fence, stepId } = this.request;
    const state = this.isRunning ? 'running' : this.#isDead ? 'lost' : 'ended';
    return {
      runId: fence.runId,
      stepId,
      token: fence.token,
      state,
      ...(this.#exitCode !== undefined && { exitCode: this.#exitCode }),
    };
  }

  emit(event: HostRunEvent): void {
    this.#events.push(event);
    for (const follower of this.#followers) follower.push(event);
  }

  end(exitCode: number): void {
    this.#exitCode = exitCode;
    this.emit({ type: 'exited', exitCode });
    for (const follower of this.#followers) follower.end();
  }

  /** Ends the script. The rest of it does not run. */
  die(): void {
    if (!this.isRunning) return;
    this.#isDead = true;
    for (const follower of this.#followers) follower.fail(this.#loss());
  }

  #loss(): AppError {
    return new AppError('host-unreachable', `the connection was lost during ${this.request.stepId}`);
  }

  /** All events of the script from the first one until its end. */
  follow(): ChannelOf<HostRunEvent> {
    const channel = new ChannelOf<HostRunEvent>();
    for (const event of this.#events) channel.push(event);
    if (this.isRunning) this.#followers.add(channel);
    else if (this.#isDead) channel.fail(this.#loss());
    else channel.end();
    return channel;
  }
}
