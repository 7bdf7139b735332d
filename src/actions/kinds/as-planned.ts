import { formOf, type LedgerItem } from '../../facts/ledger/ledger-facts.ts';
import { command } from '../../shell/quote.ts';
import { DRIFTED_EXIT } from '../kind.ts';

/**
 * `kw_look` reads many files and links with two processes.
 * `kw_same` reads a path itself unless that look shows it as planned.
 */
const FUNCTIONS = `
kw_drifted() { printf '%s has changed since kubewright made the plan\\n' "$1"; exit ${DRIFTED_EXIT}; }
kw_look() { kw_seen=$(echo
  find "$@" -maxdepth 0 -type l -printf 'link %l %p\\n' -o -type f -exec sha256sum {} + 2> /dev/null || :; echo .); }
kw_saw() { case \${kw_seen:-} in *"
$1
"*) return 0 ;; esac; return 1; }
kw_same() {
  if kw_saw "$3  $1" || kw_saw "$2 $1"; then return 0; fi
  case $2 in
    absent) [ ! -e "$1" ] && [ ! -L "$1" ] || kw_drifted "$1" ;;
    file*)
      if [ -n "$3" ] && [ "$4" != secret ]; then kw_expect "$1" "$3"; else
        [ -f "$1" ] && [ ! -L "$1" ] || kw_drifted "$1"
        [ -z "$3" ] || [ "$(kw_sealed "$1")" = "$3" ] || kw_drifted "$1"
      fi ;;
    *) [ "link $(readlink "$1")" = "$2" ] || kw_drifted "$1" ;;
  esac
}`.trim();

/**
 * Fails as drifted if a file, link or program differs from what the plan saw.
 * Scripts run it before any change, and it or `isSame` again right before they change a file.
 */
export function asPlanned(items: readonly LedgerItem[]): string {
  const files = items.filter((item) => formOf(item) === 'file');
  const readable = files.filter(({ what, now }) => what !== 'secret' && now !== 'absent').map(({ path }) => path);
  return [
    FUNCTIONS,
    ...(readable.length === 0 ? [] : [command('kw_look', ...readable)]),
    ...files.map(isSame),
    'kw_seen=',
  ].join('\n');
}

export function isSame({ path, now, digest, what }: LedgerItem): string {
  return command('kw_same', path, now, digest, what);
}
