# Shell functions for all scripts:
# - `kw_sha FILE`: prints the sha256. `kw_hash FILE` sets `$kw_hashed` to it, which needs no subshell.
# - `kw_expect PATH SHA256|absent|'link TARGET'`: fails as drifted if the file differs.
# - `kw_ledger`, `kw_mkdir`: see `shell/ledger.sh`.
# - `kw_put PATH MODE OWNER`: moves `$KW_IN/new` to the path by rename, synced, so that a power cut cannot empty it.
#   Until then, its name begins with a dot, so that the kubelet does not take it for a static pod.
# - `kw_put_secret`: like `kw_put`, but records a secret in the ledger. `kw_replace` records nothing.
# - `kw_rewrite PATH`: like `kw_replace`, and keeps the mode and the owner. For files of kubeadm.
# - `kw_program BLOB SHA256 STORED LINK`: moves a blob into the store and points the link to it.
# - `kw_until SECONDS WHAT COMMAND...`: waits until the command succeeds. The user's factor applies.
#   `$kw_pause` sets the seconds between tries. A longer wait says WHAT it waits for.
# - `kw_progress NUMBER WORDS`: lets that command say how far it is. The limit starts again with each higher number.
# - `kw_deleting kubectl ... delete ...`: runs the command, and names the finalizers that keep its objects.
# - `kw_fetch URL ARCHIVE_SHA256 [MEMBER SHA256]...`: makes blobs of a published file (`fetch-published.sh`).
# - `kw_unmount DIRECTORY`: unmounts everything below the directory.
# - `kw_pids NAME`: see `shell/pod-processes.ts`.

DRIFTED_EXIT=
OWN_WORDS=
SILENT_SECONDS=
FINALIZER_SECONDS=

kw_hash() { kw_hashed=$(exec sha256sum < "$1") || :; kw_hashed=${kw_hashed%% *}; }
kw_sha() { kw_hash "$1"; printf '%s\n' "$kw_hashed"; }
kw_expect() {
  if [ "${2#link }" != "$2" ] && [ "link $(readlink "$1")" = "$2" ]; then return 0; fi
  if [ -L "$1" ] || { [ -e "$1" ] && [ ! -f "$1" ]; }; then
    printf '%s is not a regular file\n' "$1"; exit "$DRIFTED_EXIT"; fi
  if [ -f "$1" ]; then kw_hash "$1"; now=$kw_hashed; else now=absent; fi
  [ "$now" = "$2" ] || { printf '%s: expected %s, found %s\n' "$1" "$2" "$now"; exit "$DRIFTED_EXIT"; }
}
. "$LEDGER_SHELL"
. "$FETCH_SHELL"
. "$LABEL_SHELL"
kw_put() {
  kw_hash "$KW_IN/new"; kw_ledger "$1" file "$kw_hashed"
  kw_mkdir "${1%/*}"
  kw_replace "$1" "$2" "$3"
}
kw_put_secret() {
  if [ -L "$1" ] || { [ -e "$1" ] && [ ! -f "$1" ]; }; then
    printf '%s is not a regular file\n' "$1"; exit "$DRIFTED_EXIT"; fi
  kw_ledger "$1" secret "$(kw_seal "$KW_IN/new")"
  kw_mkdir "${1%/*}"
  kw_replace "$1" "$2" "$3"
}
kw_replace() {
  beside=${1%/*}/.${1##*/}.kubewright-new
  if [ -e "$beside" ] || [ -L "$beside" ]; then rm -f "$beside"; fi
  (umask 077; exec cp "$KW_IN/new" "$beside") && chown "${3:-root:root}" "$beside" && chmod "$2" "$beside" &&
    sync -d "$beside" && mv -fT "$beside" "$1" || { set -- $?; rm -f "$beside"; return "$1"; }
  kw_label "$1"; rm -f "$KW_IN/new"
}
kw_rewrite() { kw_replace "$1" "$(stat -c %a "$1")" "$(stat -c %U:%G "$1")"; }
kw_program() {
  kw_ledger "$4" program "$2"
  kw_mkdir "${3%/*}"; kw_mkdir "${4%/*}"
  if [ -f "$1" ]; then chmod 0755 "$1"; chown root:root "$1"; mv -f "$1" "$3"; fi
  [ -f "$3" ] || { printf '%s is neither uploaded nor in the store\n' "$4"; exit 1; }
  kw_label "$3"
  if [ ! -e "$4" ] && [ ! -L "$4" ]; then ln -s "$3" "$4"; return; fi
  ln -sfn "$3" "$4.kubewright-new"; mv -fT "$4.kubewright-new" "$4"
}
. "$PIDS_SHELL"
kw_unmount() {
  grep -aF " $1/" /proc/self/mounts | while read -r _ mount _; do
    case $mount in "$1"/*) printf '%b\n' "$mount";; esac; done | sort -r | while IFS= read -r mount; do
    umount "$mount" 2>/dev/null || umount -l "$mount"
  done
}
kw_until() {
  kw_limit=$(($1 * ${KW_FACTOR:-1})) kw_most= kw_far= kw_said=
  kw_began=$(date +%s); end=$((kw_began + kw_limit)); awaited=$2; shift 2
  until "$@"; do
    kw_now=$(date +%s)
    [ "$kw_now" -lt "$end" ] || { printf 'timed out waiting for: %s\n' "$awaited$kw_far"; return 1; }
    # A command that has used `tell` knows better.
    if [ -z "${told:-}" ] && [ "$kw_now" -ge $((kw_began + SILENT_SECONDS)) ] && [ "$kw_said" != "$awaited$kw_far" ]
    then kw_said=$awaited$kw_far kw_began=$kw_now; printf '%swaiting for %s\n' "$OWN_WORDS" "$kw_said"
    fi
    sleep "${kw_pause:-0.5}"
  done
}
kw_progress() {
  kw_far=${2:+: $2}
  if [ -z "$kw_most" ] || [ "$1" -gt "$kw_most" ]; then kw_most=$1 end=$(($(date +%s) + kw_limit)); fi
}
kw_finalizers() {
  kw_verb=delete
  for kw_word; do
    shift
    if [ "$kw_word" = "$kw_verb" ]; then kw_word=get kw_verb=; fi
    set -- "$@" "$kw_word"
  done
  "$@" --no-headers -o 'custom-columns=:.metadata.deletionTimestamp,:.kind,:.metadata.name,:.metadata.finalizers[*]' |
    awk '$1 != "<none>" && $4 != "<none>" { printf "%sthe finalizer %s of %s %s", n++ ? ", " : "", $4, $2, $3 }'
}
kw_deleting() {
  kw_last=$(($(date +%s) + FINALIZER_SECONDS * ${KW_FACTOR:-1})) kw_told=
  until "$@" "--timeout=${SILENT_SECONDS}s" 2> "$KW_IN/deleting"; do
    kw_held=$(kw_finalizers "$@")
    # The objects may have gone a moment ago. Otherwise the error has another cause.
    [ -n "$kw_held" ] || { "$@" "--timeout=$((SILENT_SECONDS * ${KW_FACTOR:-1}))s"; return; }
    [ "$(date +%s)" -lt "$kw_last" ] || { printf 'timed out waiting for: %s\n' "$kw_held"; return 1; }
    [ "$kw_held" = "$kw_told" ] || printf '%swaiting for %s\n' "$OWN_WORDS" "$kw_held"
    kw_told=$kw_held; sleep 1
  done
}
