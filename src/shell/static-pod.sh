# Restarts a component of the control plane, and waits for it. NAME is its program, such as `kube-apiserver`.
# - `kw_stop_pod NAME`: ends its containers, if it can. The kubelet starts them again.
# - `kw_note_pod NAME`: its present processes no longer count. Call it before anything else ends them.
# - `kw_count_ends NAME`: the next wait fails as soon as new containers keep ending. Only for a component that has no
#   other reason to end meanwhile.
# - `kw_await_pod SECONDS NAME WHAT CHECK...`: waits until a process that counts passes the check, which finds it in
#   `$kw_pid`. Otherwise it prints the component's last error, and fails. It calls `kw_meanwhile` after each try.

# The grace period that the kubelet gives static pods.
GRACE_SECONDS=30
# The first container may end because the old one still holds the port, or because it needs one that is not up yet.
MOST_ENDS=2

. "$LAST_ERROR_SHELL"
kw_note_pod() { kw_old_pids="${kw_old_pids:-} $(kw_pids "$1")"; }
kw_stop_pod() {
  kw_note_pod "$1"
  containers=$(crictl ps -q --name "^$1$") || containers=
  [ -z "$containers" ] || crictl stop --timeout "$GRACE_SECONDS" $containers > /dev/null || :
}
kw_count_ends() { kw_seen=$(crictl ps -a -q --name "^$1$") || :; kw_ends=0 kw_last_end=; }
kw_keeps_ending() {
  [ -n "${kw_ends:-}" ] || return 1
  for container in $(crictl ps -a -q --name "^$1$" --state Exited); do
    case $kw_seen in *"$container"*) continue ;; esac
    kw_seen="$kw_seen $container" kw_ends=$((kw_ends + 1)) kw_last_end=$container
  done
  [ "$kw_ends" -ge "$MOST_ENDS" ]
}
kw_tell_pod() {
  if [ -n "${kw_last_end:-}" ]; then said=$(crictl logs --tail 200 "$kw_last_end" 2>&1 | kw_last_error)
  else said=$(kw_pod_error "$(ls -t /var/log/pods/kube-system_"$1"-*/"$1"/*.log 2> /dev/null | head -n 1)"); fi
  [ -z "$said" ] || printf '%s does not work. It says: %s\n' "$1" "$said"
}
kw_meanwhile() { :; }
kw_is_decided() {
  for kw_pid in $(kw_pids "$kw_pod"); do
    case " ${kw_old_pids:-} " in *" $kw_pid "*) continue ;; esac
    if "$@"; then kw_is_up=yes; return 0; fi
  done
  kw_meanwhile
  kw_keeps_ending "$kw_pod"
}
kw_await_pod() {
  kw_seconds=$1 kw_pod=$2 kw_what=$3 kw_is_up=; shift 3
  kw_until "$kw_seconds" "$kw_pod $kw_what" kw_is_decided "$@" || :
  [ -n "$kw_is_up" ] || kw_tell_pod "$kw_pod"
  kw_ends= kw_last_end=
  [ -n "$kw_is_up" ]
}
