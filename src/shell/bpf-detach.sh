# `kw_bpf_detach PATTERN`: removes the tc filters and XDP programs with such names from all interfaces.
# Succeeds only if it has seen that none is left. So it fails without `tc`, which Rocky Linux packages separately.
# It tries several times, because the kernel releases a link a moment after its pin is removed.

SELECT_FILTERS=
SELECT_XDP=

kw_bpf_filters() {
  qdiscs=$(tc qdisc show) || return 1
  printf '%s\n' "$qdiscs" | while read -r _ qdisc _ _ device _; do
    [ "$qdisc" = clsact ] || continue
    for hook in ingress egress; do
      shown=$(tc filter show dev "$device" "$hook") || exit 1
      printf '%s\n' "$shown" | awk -v names="$1" "$SELECT_FILTERS" | while read -r selector; do
        printf '%s\n' "$device $hook $selector"
      done
    done
  done
}
kw_bpf_detach() {
  for pause in 0 0 0.2 1; do
    sleep "$pause"
    devices=$(ip -details -oneline link show) || continue
    programs=$(printf '%s\n' "$devices" | awk -v names="$1" "$SELECT_XDP") || return 1
    printf '%s\n' "$programs" | while read -r device mode; do
      case $mode in xdp*) ip link set dev "$device" "$mode" off 2> /dev/null || : ;; esac
    done
    command -v tc > /dev/null || return 1
    filters=$(kw_bpf_filters "$1") || continue
    [ -n "$filters$programs" ] || return 0
    printf '%s\n' "$filters" | while read -r device selector; do
      [ -z "$device" ] || tc filter delete dev "$device" $selector || :
    done
  done
  return 1
}
