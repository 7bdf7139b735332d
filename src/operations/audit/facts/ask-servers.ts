import { limit } from '../../../shell/time-limit.ts';

export const MOST_SERVERS = 16;
const ANSWER_SECONDS = 2;

/**
 * Shell that reads one server a line. For each, it prints the addresses of its name on this machine, and whether
 * anything answers there.
 */
export const ASK_SERVERS = `grep -aE '^https?://[^ ]+$' | sort -u | head -n ${MOST_SERVERS} | {
  while IFS= read -r s; do (
    h=\${s#*://}; h=\${h%%/*}
    case "$h" in '['*) h=;; *) h=\${h%:*};; esac
    case "$h" in *[!0-9.]*)
      found=$(exec timeout ${limit(3)} getent ahosts "$h" 2>/dev/null); addresses=; set -f; IFS='\n'
      for line in $found; do addresses="$addresses \${line%% *}"; done
      printf 'name|%s|%s\\n' "$h" "$addresses" ;;
    esac
    command -v curl >/dev/null 2>&1 && printf 'answer|%s|%s\\n' "$s" \
"$(exec curl -sk --noproxy '*' -m ${limit(ANSWER_SECONDS)} -o /dev/null -w '%{http_code}' "$s/readyz" 2>/dev/null)"
  ) & done; wait; }`;

/** Whether each server answered the machine that tried it. `lines` are the fields that `ASK_SERVERS` printed. */
export function answersOf(lines: readonly (readonly string[])[]): Readonly<Record<string, boolean>> {
  return Object.fromEntries(
    lines.flatMap(([kind, server = '', code = '']) =>
      kind === 'answer' ? [[server, code !== '000' && code !== '']] : [],
    ),
  );
}

/** The addresses of each name on the machine, sorted. getent repeats them for each type of socket. */
export function namesOf(lines: readonly (readonly string[])[]): Readonly<Record<string, readonly string[]>> {
  return Object.fromEntries(
    lines.flatMap(([kind, name = '', found = '']) =>
      kind === 'name' ? [[name, [...new Set(found.split(' '))].filter((word) => word !== '').sort()]] : [],
    ),
  );
}
