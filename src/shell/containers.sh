# - `kw_shims [NAMESPACES]`: shims of containerd that watch containers of Kubernetes, and of the namespaces in this
#   pattern. It leaves out other pid namespaces: those belong to clusters in a container or a lab on this machine.
# - `kw_contained`: processes of pods. The kubelet has its pods at the root of the control groups, or with v1 of each
#   hierarchy. A kubelet in a container has them below that container's group.
# - `kw_others`: containers in other namespaces of this containerd, as `NAMESPACE/ID`.
#   Directories show the running ones. containerd lists the others, if it answers.
# - `kw_inits NAMESPACE/ID...`: the first process of each.
#   The control group shows whether the process number was reused.

TASKS_DIR=
RUNTIME_SOCKET=

kw_shims() {
  own=$(readlink /proc/self/ns/pid)
  for p in $(grep -laE "containerd-shim-[a-z0-9-]+[[:cntrl:]]-namespace[[:cntrl:]](k8s\.io${1:+|$1})[[:cntrl:]]" \
    /proc/[0-9]*/cmdline 2>/dev/null); do
    p=${p%/cmdline}
    [ "$(readlink "$p/ns/pid")" != "$own" ] || printf '%s ' "${p##*/}"
  done
  :
}
kw_contained() { find /sys/fs/cgroup/kubepods* /sys/fs/cgroup/systemd/kubepods* \
  -name cgroup.procs -exec cat {} + 2>/dev/null || :; }
kw_others() {
  {
    for task in "$TASKS_DIR/"*/*; do [ ! -d "$task" ] || printf '%s\n' "${task#"$TASKS_DIR"/}"; done
    if [ -S "$RUNTIME_SOCKET" ] && command -v ctr > /dev/null; then
      for space in $(timeout $((10 * ${KW_FACTOR:-1})) ctr namespaces ls -q 2>/dev/null); do
        [ "$space" = k8s.io ] ||
          timeout $((10 * ${KW_FACTOR:-1})) ctr -n "$space" containers ls -q 2>/dev/null | sed "s|^|$space/|"
      done
    fi
  } | sed '/^k8s\.io\//d' | sort -u | tr '\n' ' '
}
kw_inits() {
  for one; do
    pid=$(cat "$TASKS_DIR/$one/init.pid" 2>/dev/null) || continue
    ! grep -qF "${one#*/}" "/proc/$pid/cgroup" 2>/dev/null || printf '%s ' "$pid"
  done
}
