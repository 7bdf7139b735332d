import { AppError } from '../errors/app-error.ts';
import type { HostTarget } from './host.ts';
import { jumpHostKey } from './host-keys.ts';
import type { Hop, Route } from './route.ts';
import { manualCommand } from './ssh-arguments.ts';
import { causeOf, detailsOf, dialled, isDropped } from './ssh-failure.ts';

/** Commands such as `ui` try again for hours. fail2ban counts the rejected logins of ten minutes. */
const [REJECTION_MS, OTHER_REFUSAL_MS] = [600_000, 60_000];

const REJECTED = /Permission denied \(|Too many authentication failures/;
const HOST_KEY = /Host key verification failed/;
const EXPIRED = /ExpiredToken|(token|session|credential|cert).*expired|expired.*(token|credential)|reauthenticat/i;
const NOT_FORWARDED = /open failed: (.*)/;
const NOISE = /^(no such identity|Warning: Permanently added|Killed by signal|\*\* ).*$/gm;

/** Why a login through a route failed. */
export interface RouteFailure {
  readonly errorFor: (target: HostTarget) => AppError;
  /** How long other hosts need not try. Absent if the failure may be that of one host, or may pass by itself. */
  readonly sharedForMs?: number;
}

interface Explanation {
  readonly words: string;
  readonly hint?: string;
  readonly said: string;
  readonly scope: 'passing' | 'host' | 'route';
}

/**
 * Reads the messages of a route, in the order of `logsOf`. `stderr` is that of the host's own ssh.
 * Undefined if they show no more than a dropped connection, or if the host itself has answered.
 */
export function routeFailure(
  route: Route,
  tried: HostTarget,
  logs: readonly string[],
  stderr: string,
): RouteFailure | undefined {
  if (causeOf(stderr)?.passing === false) return undefined;
  const [ofProgram = '', ...ofHops] = logs.map((log) => log.replaceAll(NOISE, ''));
  const explained =
    route.hops.flatMap((hop, index) => explainHop(hop, ofHops[index] ?? '', tried) ?? [])[0] ??
    explainProgram(route, ofProgram);
  if (explained === undefined) return undefined;
  const { words, hint, said, scope } = explained;
  return {
    ...(scope === 'route' && { sharedForMs: REJECTED.test(said) ? REJECTION_MS : OTHER_REFUSAL_MS }),
    errorFor: (target) =>
      new AppError('host-unreachable', `${target.name} (${dialled(target)}) was not reached: ${words}`, {
        hint: hint ?? `to test the login: ${manualCommand(target)}`,
        retry: scope === 'passing' ? 'safe' : 'never',
        details: detailsOf(said),
      }),
  };
}

function explainHop({ written, login }: Hop, said: string, tried: HostTarget): Explanation | undefined {
  const subject = `the jump host ${written}`;
  const reason = NOT_FORWARDED.exec(said)?.[1];
  if (reason?.startsWith('administratively prohibited') === true) {
    const hint = 'check AllowTcpForwarding and PermitOpen of its sshd, and the options of your key in authorized_keys';
    return { words: `${subject} does not forward this connection`, hint, said, scope: 'host' };
  }
  if (reason !== undefined) return { words: `${subject} works, but cannot connect further`, said, scope: 'passing' };
  const cause = causeOf(said, jumpHostKey(tried, login.name));
  if (cause === undefined) return undefined;
  const hint = (cause.jumpHint ?? cause.hint)(login);
  return { words: `${subject} ${cause.words}`, hint, said, scope: cause.passing ? 'passing' : 'route' };
}

function explainProgram({ hasProgram }: Route, said: string): Explanation | undefined {
  const subject = 'the proxy of your ssh configuration';
  // The program may be another ssh, or the jump host may have a jump host of its own.
  const cause = REJECTED.test(said) || HOST_KEY.test(said) ? causeOf(said) : undefined;
  if (cause !== undefined) return { words: `${subject} ${cause.words}`, said, scope: 'route' };
  // Without a program, the text is the banner of a jump host.
  if (!hasProgram || said.trim() === '' || isDropped(said)) return undefined;
  if (!EXPIRED.test(said)) return { words: `${subject} gave no connection`, said, scope: 'passing' };
  const hint = 'log in again with the program of your ProxyCommand, then run the command again';
  return { words: `${subject} reports an expired login`, hint, said, scope: 'route' };
}
