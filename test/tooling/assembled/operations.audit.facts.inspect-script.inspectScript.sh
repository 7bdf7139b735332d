export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
printf '{'
printf '"packed":"'
{
read -r kw_mark < /proc/sys/kernel/random/uuid || exit 1
echo "$kw_mark"
# certificates
seen=' '; set --; for f in /etc/kubernetes/file /etc/kubernetes/file/*.crt /etc/kubernetes/file/*.pem /etc/kubernetes/file/*.cert; do
[ -f "$f" ] || continue
case "$seen" in *" $f "*) continue;; esac
seen="$seen$f "; set -- "$@" "$f"; [ "$#" -lt 200 ] || break
done
{ [ "$#" = 0 ] || awk '
function certificates(path,   line, size, isInside, out) {
  while ((getline line < path) > 0 && (size += length(line) + 1) <= 65536) {
    if (line ~ /-BEGIN /) isInside = line ~ /-BEGIN CERTIFICATE-/
    if (isInside && line !~ /#/) out = out line "\n"
    if (line ~ /-END CERTIFICATE-+[^-]*$/) isInside = 0
  }
  close(path)
  return out
}
BEGIN { for (arg = 1; arg < ARGC; arg++) { file = ARGV[arg]
print "#" file; print certificates(file)
} }' "$@"; }
printf '\n%s %s\n' "$kw_mark" certificates
# directories
for f in /etc/kubernetes/file; do
n=0; for g in "$f"/*; do
  [ -e "$g" ] || continue
  printf '%s|%s\n' "$f" "${g##*/}"; n=$((n + 1)); [ "$n" -lt 200 ] || break
done
done
printf '\n%s %s\n' "$kw_mark" directories
# keys
public_half() { openssl pkey "$@" -in "$f" -pubout -passin pass:; }
for f in /etc/kubernetes/file; do
printf '#%s\n' "$f"
if ! command -v openssl > /dev/null; then echo no-openssl
elif [ ! -f "$f" ]; then echo absent
else public_half || public_half -pubin || echo unreadable; fi
done
printf '\n%s %s\n' "$kw_mark" keys
# kubeconfigs
seen=' '; set --; for f in /etc/kubernetes/file /etc/kubernetes/file/*.conf; do
[ -f "$f" ] || continue
case "$seen" in *" $f "*) continue;; esac
seen="$seen$f "; set -- "$@" "$f"; [ "$#" -lt 200 ] || break
done
{ [ "$#" = 0 ] || awk '
function base64(text,   out, size, at, bits) {
  if (!(0 in digit)) {
    for (at = 1; at < 256; at++) byte[sprintf("%c", at)] = at
    for (at = 0; at < 64; at++)
      digit[at] = substr("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/", at + 1, 1)
  }
  size = length(text)
  for (at = 1; at <= size; at += 3) {
    bits = byte[substr(text, at, 1)] * 65536 + byte[substr(text, at + 1, 1)] * 256 + byte[substr(text, at + 2, 1)]
    out = out (digit[int(bits / 262144)] digit[int(bits / 4096) % 64])
    out = out ((at < size ? digit[int(bits / 64) % 64] : "=") (at + 1 < size ? digit[bits % 64] : "="))
  }
  return out
}
function certificates(path,   line, size, isInside, out) {
  while ((getline line < path) > 0 && (size += length(line) + 1) <= 65536) {
    if (line ~ /-BEGIN /) isInside = line ~ /-BEGIN CERTIFICATE-/
    if (isInside && line !~ /#/) out = out line "\n"
    if (line ~ /-END CERTIFICATE-+[^-]*$/) isInside = 0
  }
  close(path)
  return out
}
function quoted(word) { gsub(/'\''/, "'\''\"'\''\"'\''", word); return "'\''" word "'\''" }
function printBlocks(   n, tests) {
  for (n = 1; n <= names; n++) tests = tests "[ ! -f " quoted(namedPath[n]) " ] || echo " n "\n"
  while (names > 0 && (tests | getline n) > 0)
    block[namedIn[n]] = block[namedIn[n]] "\n0:" namedKey[n] "-data: " base64(certificates(namedPath[n]))
  for (n = 1; n < ARGC; n++) print block[n]
}
BEGIN { for (arg = 1; arg < ARGC; arg++) { file = ARGV[arg]
block[arg] = "#" file; number = size = 0; split("", seen)
while ((getline line < file) > 0 && (size += length(line) + 1) <= 65536) {
  number++
  if (line !~ /^[- ]*(server|client-certificate-data|client-certificate|certificate-authority-data|certificate-authority|insecure-skip-tls-verify|tls-server-name):[^{]*$/) continue
  block[arg] = block[arg] "\n" number ":" line
  key = line; sub(/^[- ]*/, "", key); sub(/:.*/, "", key); sub(/^[^:]*: */, "", line); gsub(/"/, "", line)
  if (key !~ /^(client-certificate|certificate-authority)$/ || seen[key]++) continue
  if (length(line) > 4096 || line ~ /[^\001-\377]/) continue
  namedIn[++names] = arg; namedKey[names] = key; namedPath[names] = line
}
close(file)
if (arg == ARGC - 1) printBlocks()
} }' "$@"; }
printf '\n%s %s\n' "$kw_mark" kubeconfigs
# servers
{ seen=' '; set --; for f in /etc/kubernetes/file /etc/kubernetes/file/*.conf; do
[ -f "$f" ] || continue
case "$seen" in *" $f "*) continue;; esac
seen="$seen$f "; set -- "$@" "$f"; [ "$#" -lt 200 ] || break
done
{ [ "$#" = 0 ] || awk '
BEGIN { for (arg = 1; arg < ARGC; arg++) { file = ARGV[arg]
number = 0; left = 65536
while (left > 0 && (getline line < file) > 0) {
  number++; line = substr(line, 1, left); left -= length(line) + 1
  if (sub(/^[- ]*server:/, "", line)) { gsub(/["'\'' ]/, "", line); print line }
}
close(file)
} }' "$@"; }
} | grep -aE '^https?://[^ ]+$' | sort -u | head -n 16 | {
  while IFS= read -r s; do (
    h=${s#*://}; h=${h%%/*}
    case "$h" in '['*) h=;; *) h=${h%:*};; esac
    case "$h" in *[!0-9.]*)
      found=$(exec timeout $((3 * ${KW_FACTOR:-1})) getent ahosts "$h" 2>/dev/null); addresses=; set -f; IFS='
'
      for line in $found; do addresses="$addresses ${line%% *}"; done
      printf 'name|%s|%s\n' "$h" "$addresses" ;;
    esac
    command -v curl >/dev/null 2>&1 && printf 'answer|%s|%s\n' "$s" "$(exec curl -sk --noproxy '*' -m $((2 * ${KW_FACTOR:-1})) -o /dev/null -w '%{http_code}' "$s/readyz" 2>/dev/null)"
  ) & done; wait; }
printf '\n%s %s\n' "$kw_mark" servers
# files
for f in /etc/kubernetes/file; do
if [ -f "$f" ]; then echo "file|$f"; elif [ -d "$f" ]; then echo "directory|$f"; elif [ -e "$f" ]; then echo "other|$f"; fi
done
find -L /etc/kubernetes/file -maxdepth 0 -type f ! -size +1048576c -exec sha256sum {} + 2>/dev/null | sed -E '/^\\/ { s/^.//; s/\\\\/\\/g; }; s/^(.{64})  (.*)/digest|\2|\1/'
printf '\n%s %s\n' "$kw_mark" files
# environment
set --; for f in /etc/kubernetes/file; do [ ! -f "$f" ] || set -- "$@" "$f"; done; { [ "$#" = 0 ] || awk '
BEGIN { for (arg = 1; arg < ARGC; arg++) { file = ARGV[arg]
print "#" file
number = 0; left = 65536
while (left > 0 && (getline line < file) > 0) {
  number++; line = substr(line, 1, left); left -= length(line) + 1
  line = number ":" line
  if (line ~ /^[0-9]+:(export )?ETCD_[A-Z0-9_]+=/ && line !~ /:(export )?ETCD_[A-Z_]*(PASSWORD|USER)/) print line
}
close(file)
} }' "$@"; }
printf '\n%s %s\n' "$kw_mark" environment
# balancers
set --
f=/proc/7/root/etc/kubernetes/file; [ ! -f "$f" ] || set -- "$@" 'nginx|/etc/kubernetes/file' "$f"
{ [ "$#" = 0 ] || awk '
BEGIN { for (arg = 1; arg < ARGC; arg++) { file = ARGV[arg]
print "#" file; file = ARGV[++arg]
number = 0; left = 65536
while (left > 0 && (getline line < file) > 0) {
  number++; line = substr(line, 1, left); left -= length(line) + 1
  if (line ~ /^[ \t]*server[ \t]+[^ ]/) { gsub(/[ \t\r]+/, " ", line); print number ":" line }
}
close(file)
} }' "$@"; }
printf '\n%s %s\n' "$kw_mark" balancers
# joins
seen=' '; set --; for f in /etc/kubernetes/file/*.conf /etc/kubernetes/file/*.yaml /etc/kubernetes/file/*.yml; do
[ -f "$f" ] || continue
case "$seen" in *" $f "*) continue;; esac
seen="$seen$f "; set -- "$@" "$f"; [ "$#" -lt 200 ] || break
done
{ [ "$#" = 0 ] || awk '
BEGIN { for (arg = 1; arg < ARGC; arg++) { file = ARGV[arg]
number = size = isJoin = 0; found = ""
while ((getline line < file) > 0 && (size += length(line) + 1) <= 65536) {
  number++
  if (line ~ /^kind: *JoinConfiguration/) isJoin = 1
  if (line ~ /^ *(apiServerEndpoint|unsafeSkipCAVerification):/) found = found "\n" number ":" line
}
close(file)
if (isJoin) print "#" file found
} }' "$@"; }
printf '\n%s %s\n' "$kw_mark" joins
} 2>/dev/null </dev/null | base64 -w0
printf '"'
printf '}\n'
