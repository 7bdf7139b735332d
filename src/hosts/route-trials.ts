import pLimit from 'p-limit';
import type { Route } from './route.ts';
import type { RouteFailure } from './route-failure.ts';

/** With only one, a machine that is off would delay all others. fail2ban bans after five rejected logins. */
const FIRST_LOGINS = 2;
/**
 * sshd drops some logins if there are more than 10 at the same time (its default is `MaxStartups 10:30:100`).
 * Other users may also log in to the jump host.
 */
const JUMP_LOGINS = 8;

/** Lets only two logins try a route until one of them has ended. If the route rejects one, no further host tries. */
export class RouteTrials {
  readonly #logins = pLimit(FIRST_LOGINS);
  readonly #laterLogins: number;
  #refusal: { readonly failure: RouteFailure; readonly untilMs: number } | undefined;

  constructor({ hops }: Route) {
    this.#laterLogins = hops.length > 0 ? JUMP_LOGINS : Number.POSITIVE_INFINITY;
  }

  /** Returns the failure of this login, or of an earlier one that stands for it. */
  attempt(login: () => Promise<RouteFailure | undefined>): Promise<RouteFailure | undefined> {
    return this.#logins(async () => {
      if (this.#refusal !== undefined && performance.now() < this.#refusal.untilMs) return this.#refusal.failure;
      const failure = await login();
      if (failure?.sharedForMs === undefined) {
        this.#logins.concurrency = this.#laterLogins;
      } else {
        this.#logins.concurrency = FIRST_LOGINS;
        this.#refusal = { failure, untilMs: performance.now() + failure.sharedForMs };
      }
      return failure;
    });
  }
}
