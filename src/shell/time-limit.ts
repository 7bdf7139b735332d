import type { Expansion } from './quote.ts';

/** The variable in which every script of a look or a step gets the user's factor for time limits. */
export const FACTOR_VARIABLE = 'KW_FACTOR';

/**
 * Shell for a time limit in seconds, multiplied by the user's factor. The node calculates it, so a plan is the same
 * with any factor. `seconds` is a number or a shell variable.
 * Files that stay on a node never get a factor, and use plain numbers.
 */
export function limit(seconds: number | `$${string}`): string {
  return `$((${seconds} * \${${FACTOR_VARIABLE}:-1}))`;
}

/** The same limit as a word of `command`. */
export function limitWord(seconds: number): Expansion {
  return { shell: limit(seconds) };
}

/** A flag of kubectl or etcdctl with such a limit: `--request-timeout=5s`. */
export function timeFlag(flag: `--${string}`, seconds: number): Expansion {
  return { shell: `${flag}=${limit(seconds)}s` };
}

/** `kw_until SECONDS WHAT COMMAND...` for scripts that stay on a node. Steps have their own, which reports progress. */
export const UNTIL_SHELL = `kw_until() {
  end=$(($(date +%s) + ${limit('$1')})); awaited=$2; shift 2
  until "$@"; do [ "$(date +%s)" -lt "$end" ] \
|| { printf 'timed out waiting for: %s\\n' "$awaited"; return 1; }; sleep "\${kw_pause:-0.5}"; done
}`;
