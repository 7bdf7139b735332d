/** A program that rejects its settings ends within this time. systemd reports its start as a success. */
const STAYS_UP_SECONDS = 3;

/** `stays_up UNIT...`: fails with the last lines of a unit that has just restarted, if it ends again. */
export const STAYS_UP_SHELL = `restarts_of() { for unit; do systemctl show -p NRestarts --value "$unit"; done; }
has_ended() {
  for ended; do
    case $(systemctl show -p SubState --value "$ended") in failed | auto-restart*) return 0 ;; esac
  done
  ended=$*; [ "$(restarts_of "$@")" != "$restarts" ]
}
stays_up() {
  restarts=$(restarts_of "$@")
  kw_until ${STAYS_UP_SECONDS} 'the end of a unit' has_ended "$@" > /dev/null || return 0
  for unit in $ended; do journalctl -u "$unit" --no-pager -o cat -n 6 | cut -c 1-500; done
  printf '%s has ended after its restart\\n' "$ended"; return 1
}`;
