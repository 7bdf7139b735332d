# The program of the unit that holds everything. `open RUN ADDRESS PORT` creates the folder and the server. `hold RUN`
# waits until the run no longer has the host's lock, which expires if the workstation does not renew it.
# `close` removes everything. systemd always runs it at the end of the unit.

SHARE=
SERVER=
SOCKET=
# Start of the path of the folder with the copies. They are too large for `/run`, which is in memory. systemd removes
# folders with this name when the machine starts (`R! /var/tmp/systemd-private-*` in its
# `tmpfiles.d/systemd-tmp.conf`), so they are gone after a power cut too.
FOLDER=/var/tmp/systemd-private-kubewright-
INSTANCES='kubewright-share@*.service'

. "$PRELUDE"
UNITS=${RUN%/*}/systemd/system
. "$UNIT_FILES"
kw_open() {
  umask 022
  mkdir "$SHARE" && cat "$RUN/share/allowed" > "$SHARE/allowed" \
    && printf '%s\n' "$SERVER" > "$SHARE/server" && echo "$1" > "$SHARE/run" || return
  folder=$FOLDER$(cat /proc/sys/kernel/random/uuid)
  ln -s "$folder" "$SHARE/files" && mkdir "$folder" && mkdir -p "$UNITS" && kw_units "$2" "$3" || return
  systemctl start "$SOCKET" || : > "$SHARE/mute"
}
kw_close() {
  systemctl stop "$SOCKET" "$INSTANCES"
  rm -f "$UNITS/$SOCKET" "$UNITS/kubewright-share@.service"
  folder=$(readlink "$SHARE/files")
  case $folder in "$FOLDER"*) rm -rf "$folder" ;; esac
  rm -rf "$SHARE" "$RUN/share"
}
kw_hold() {
  run=$1
  while set -- $(kw_lock_line) && [ "$#" -eq 3 ] && [ "$2" = "$run" ] && [ "$3" -gt "$(date +%s)" ]; do sleep 2; done
}
action=$1; shift
"kw_$action" "$@"
