# `kw_threshold SIGNAL SIZE`: prints the free KiB below which the kubelet evicts pods, for a disk with SIZE KiB.
# One hard threshold in its file removes the defaults of all others, unless the kubelet merges them. 100% is none.
# `kw_eviction_limit FOLDER`: the same for the disk of this folder. It is 0 if the kubelet does not watch that disk.

KUBELET_CONFIG=

kw_threshold() {
  [ -f "$KUBELET_CONFIG" ] || KUBELET_CONFIG=/dev/null
  awk -v signal="$1.available:" -v size="$2" '
  function kibibytes(text,   unit, power) {
    if (text ~ /%$/) return text == "100%" ? 0 : size * substr(text, 1, length(text) - 1) / 100
    unit = text; sub(/^[-+0-9.]*([eE][-+]?[0-9]+)?/, "", unit)
    power = unit == "" ? 0 : index("KMGTPE", toupper(substr(unit, 1, 1)))
    return substr(text, 1, length(text) - length(unit)) * (unit ~ /i$/ ? 1024 : 1000) ^ power / 1024
  }
  { gsub(/["\047]/, "") }
  /^[^ #]/ { key = $1 }
  key == "evictionHard:" && $2 != "null" { has_hard = 1 }
  key == "mergeDefaultEvictionSettings:" && $2 == "true" { merges = 1 }
  $1 == signal { given[key] = $2 }
  END {
    if (!("evictionHard:" in given) && (merges || !has_hard)) given["evictionHard:"] = signal ~ /^node/ ? "10%" : "15%"
    hard = kibibytes(given["evictionHard:"]); soft = kibibytes(given["evictionSoft:"])
    printf "%.0f\n", (hard > soft ? hard : soft)
  }' "$KUBELET_CONFIG"
}
kw_disk() { df -Pk "$1" 2> /dev/null | awk 'NR == 2 { print $1, $2 }'; }
kw_eviction_limit() (
  . "$KUBELET_DATA_SHELL"
  . "$RUNTIME_DATA_SHELL"
  disk=$(kw_disk "$1"); node=0; image=0
  [ "$(kw_disk "$kw_kubelet_data")" != "$disk" ] || node=$(kw_threshold nodefs "${disk##* }")
  [ "$(kw_disk "$kw_runtime_data")" != "$disk" ] || image=$(kw_threshold imagefs "${disk##* }")
  echo "$((node > image ? node : image))"
)
