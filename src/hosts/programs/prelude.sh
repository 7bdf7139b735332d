# Functions for all programs. `end` is the nonce of the request. The answer is between the `##kw-run` and `##kw-end`
# lines with this nonce. Everything else comes from a login shell or a script.

kw_begin() { printf '##kw-run %s %s\n' "$end" "$1"; }
kw_end() { printf '##kw-end %s %s\n' "$end" "$*"; exit 0; }
kw_text() { text=$(head -c "$1"); [ "${#text}" -eq "$1" ] || exit 1; }
kw_file() { head -c "$2" > "$1" || exit 1; [ "$(stat -c %s "$1")" -eq "$2" ] || exit 1; }
kw_inputs() {
  left=$2
  while [ "$left" -gt 0 ]; do
    read -r name length || exit 1
    kw_file "$1/$name" "$length"
    left=$((left - 1))
  done
}
kw_remove() { [ ! -e "$1" ] || rm -rf "$1"; }
kw_uptime() { read -r up idle < /proc/uptime; echo "${up%%.*}"; }
kw_outcome() {
  if { [ "$1" -eq 124 ] || [ "$1" -eq 137 ]; } && [ $(($(kw_uptime) - $2)) -ge "$3" ]; then
    echo deadline; else echo "exited $1"; fi
}
kw_sweep() {
  for left in "$1"/*; do
    if [ -d "$left" ] && ! kill -0 "${left##*/}" 2>/dev/null; then rm -rf "$left"; fi
  done
}
