import { LOAD_SHELL } from '../frame.ts';
import { SSH_FAILED } from '../ssh-process.ts';
import { timeoutFactor } from '../timeout-factor.ts';

export const KEY_LENGTH = 24;

/**
 * Ends the session of a workstation that is suspended or cut off.
 * Others end their sessions earlier (`Patience.idleMs`).
 */
const IDLE_SECONDS = 60;

/** Follows the standard error of a program that has ended with exit code 0. */
export const doneMark = (key: string): string => `##kw-done ${key}\n`;

/**
 * The first program of every session. It runs the frames that follow, one after another, and ends when one of them
 * fails. Header: `key`. The random key comes before each frame. A program may leave input unread, and that must never
 * run as the next program. Each program has its own process group if the host has `setsid`, because `kw_own_part` ends
 * that of a dead upload. If a signal ends it, the session ends like a lost connection.
 */
export const serveProgram = (): string => `{
read -r key || exit 1
own_group=; ! command -v setsid > /dev/null || own_group=setsid
while [ "$(exec timeout ${IDLE_SECONDS * timeoutFactor()} head -c ${KEY_LENGTH})" = "$key" ]; do
  $own_group ${LOAD_SHELL}
  status=$?
  [ "$status" -le 128 ] || exit ${SSH_FAILED}
  [ "$status" -eq 0 ] || exit "$status"
  printf %s "${doneMark('$key')}" >&2
done
}`;
