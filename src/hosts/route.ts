import { quote } from '../shell/quote.ts';
import type { HostTarget } from './host.ts';
import type { HostKeys } from './host-keys.ts';
import { connectWithin, options, sshPath } from './ssh-arguments.ts';

/** One jump host. */
export interface Hop {
  /** `[user@]host[:port]` */
  readonly written: string;
  /** Arguments of ssh that name it, with the host at the end. */
  readonly destination: readonly string[];
  /** Its login after the user's configuration, for messages. Its name is `host[:port]`. */
  readonly login: HostTarget;
  /** The keys that ssh offers by itself, with `~` and `%` not expanded. */
  readonly identityFiles: readonly string[];
  readonly knownFiles: readonly string[];
}

/** The way to a host to which ssh does not connect by itself. */
export interface Route {
  /** The value of `ProxyJump`, or without hops that of `ProxyCommand`. */
  readonly written: string;
  readonly hops: readonly Hop[];
  /** Whether it starts with a program of the user, such as `aws ssm`. Those need seconds to start. */
  readonly hasProgram: boolean;
}

export interface RouteUse {
  readonly target: HostTarget;
  readonly keys: HostKeys;
  readonly connectSeconds: number;
  /** Where the messages of the route go: see `logsOf`. */
  readonly logPrefix?: string;
}

/** The file for the standard error of the whole route, and then one for the messages of each hop's ssh. */
export function logsOf({ hops }: Route, prefix: string): readonly [string, ...string[]] {
  return [`${prefix}.log`, ...hops.map((_hop, index) => `${prefix}.${index}.log`)];
}

/**
 * The route as a `ProxyCommand`. ssh's own `ProxyJump` passes no option to the jump host.
 * And with `ControlPersist`, ssh sends the errors of every proxy to /dev/null (sshconnect.c).
 */
export function routeArguments(route: Route, use: RouteUse): readonly string[] {
  const [log, ...hopLogs] = use.logPrefix === undefined ? [] : logsOf(route, use.logPrefix);
  let proxy = route.written;
  for (const [index, hop] of route.hops.entries()) {
    // The first hop gives up before the outer ssh does, so that the error names it.
    const way = index === 0 ? connectWithin(Math.max(1, use.connectSeconds - 1)) : options({ ProxyCommand: proxy });
    const hopLog = hopLogs[index];
    const own = [
      ...way,
      ...(hopLog === undefined ? [] : ['-E', hopLog]),
      ...use.keys.ofJump(hop.login.name, hop.knownFiles),
      ...hopOptions(hop, use.target),
    ];
    proxy = ['ssh', ...own.map(withoutTokens), '-W', '[%h]:%p', ...hop.destination].map(quoted).join(' ');
  }
  // The user's login shell reads this line, and not every shell knows `2>>`.
  const logged = log === undefined ? [] : ['/bin/sh', '-c', 'exec "$@" 2>>"$0"', withoutTokens(log)];
  return options({ ProxyCommand: [...logged.map(quoted), proxy].join(' ') });
}

function hopOptions(hop: Hop, { identityFile, jumpIdentityFile }: HostTarget): readonly string[] {
  const named = [...new Set([jumpIdentityFile, identityFile])].filter((path) => path !== undefined);
  // One named key turns off ssh's default keys, so they are named too.
  const keys = named.length === 0 ? [] : [...hop.identityFiles.map((path) => `"${path}"`), ...named.map(sshPath)];
  return [
    // Only this level says why the jump host did not reach the next host.
    ...options({ LogLevel: 'INFO' }),
    // If ssh can ask nobody, it sends empty passwords, and each counts as a failed login.
    ...(process.env['SSH_ASKPASS'] === undefined ? options({ BatchMode: 'yes' }) : []),
    ...keys.flatMap((path) => options({ IdentityFile: path })),
  ];
}

/** The ssh that starts a `ProxyCommand` expands `%` in it. */
function withoutTokens(word: string): string {
  return word.replaceAll('%', '%%');
}

/** Quotes without backslashes. In nested quotes, ssh's own parser and fish would take them for escapes. */
function quoted(word: string): string {
  return quote(word).replaceAll(String.raw`'\''`, `'"'"'`);
}
