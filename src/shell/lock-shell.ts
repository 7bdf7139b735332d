/** `kw_lock_line`: prints `TOKEN RUN UNTIL` of the lock in `$STATE`, or nothing. */
export const READ_LOCK = `kw_lock_line() { \
sed -n 's/^{"token":\\([0-9]*\\),"runId":"\\([^"]*\\)","until":\\([0-9]*\\),.*$/\\1 \\2 \\3/p' \
"$STATE/lock.json" 2>/dev/null; }`;

/**
 * `kw_write_lock TOKEN RUN UNTIL HOLDER`. The caller holds `$STATE/lock.flock`.
 * Writes a new file, syncs it and renames it. Otherwise, a power cut could leave an empty file, and the number would be
 * lost. Without `-d`, the `sync` of uutils writes out every file system.
 */
export const WRITE_LOCK = `kw_write_lock() {
  printf '{"token":%s,"runId":"%s","until":%s,"holder":%s}\\n' "$1" "$2" "$3" "$4" > "$STATE/lock.json.new" || exit 1
  sync -d "$STATE/lock.json.new" && mv "$STATE/lock.json.new" "$STATE/lock.json" || exit 1
}`;
