import { quote } from './quote.ts';

/** Reads `tc filter show`. Prints the words that select each matching filter, because others may share its priority. */
const SELECT_FILTERS = `
$1 == "filter" && $6 == "bpf" && $9 == "handle" && $11 ~ names { print $2, $3, $4, $5, $7, $8, $9, $10, $6 }`;

/**
 * Reads `ip -details -oneline link show`. Prints the interface and the mode of each matching XDP program.
 * Old versions of ip show no names, and the mode is then `unknown`.
 */
const SELECT_XDP = `{
  device = $2; sub(/(@[^@]*)?:$/, "", device)
  for (i = 7; i < NF; i++) if ($i ~ "^prog/xdp" && $(i + 1) == "id") {
    mode = ($6 == "xdpmulti") ? substr($i, 6) : $6
    if ($(i + 3) != "name") print device, "unknown"
    else if ($(i + 4) ~ names) print device, (mode == "xdp" ? "xdpdrv" : mode)
  }
}`;

/**
 * `kw_bpf_detach PATTERN`: removes the tc filters and XDP programs with such names from all interfaces.
 * Succeeds only if it has seen that none is left. So it fails without `tc`, which Rocky Linux packages separately.
 * It tries several times, because the kernel releases a link a moment after its pin is removed.
 */
export const BPF_SHELL = `
kw_bpf_filters() {
  qdiscs=$(tc qdisc show) || return 1
  printf '%s\\n' "$qdiscs" | while read -r _ qdisc _ _ device _; do
    [ "$qdisc" = clsact ] || continue
    for hook in ingress egress; do
      shown=$(tc filter show dev "$device" "$hook") || exit 1
      printf '%s\\n' "$shown" | awk -v names="$1" ${quote(SELECT_FILTERS)} | while read -r selector; do
        printf '%s\\n' "$device $hook $selector"
      done
    done
  done
}
kw_bpf_detach() {
  for pause in 0 0 0.2 1; do
    sleep "$pause"
    devices=$(ip -details -oneline link show) || continue
    programs=$(printf '%s\\n' "$devices" | awk -v names="$1" ${quote(SELECT_XDP)}) || return 1
    printf '%s\\n' "$programs" | while read -r device mode; do
      case $mode in xdp*) ip link set dev "$device" "$mode" off 2> /dev/null || : ;; esac
    done
    command -v tc > /dev/null || return 1
    filters=$(kw_bpf_filters "$1") || continue
    [ -n "$filters$programs" ] || return 0
    printf '%s\\n' "$filters" | while read -r device selector; do
      [ -z "$device" ] || tc filter delete dev "$device" $selector || :
    done
  done
  return 1
}`.trim();
