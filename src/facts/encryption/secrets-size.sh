# Prints `size BYTES`: how much the database of etcd grows if all Secrets are written again, except those whose value
# begins with DONE. Nothing of a Secret leaves the node. Keys and values are in base64.
# bbolt fills a page only with whole entries, which wastes up to half of a small entry and 1 KiB of a large one.

BEGIN=
END=
DONE=

from=$BEGIN; bytes=0; seen=
while :; do
  # Each page starts with the last key of the page before.
  page=$({ . "$GET_PAGE" "$from" "$END" && echo '{whole'; } | tr '{' '\n' | awk -F'"' -v done="$DONE" -v seen="$seen" '
    $0 == "whole" { printf "%.0f %s\n", sum, key }
    $2 != "key" || (key = $4) == seen { next }
    { value = ""; for (i = 6; i < NF; i += 2) if ($i == "value") value = $(i + 2) }
    substr(value, 1, length(done)) == done { next }
    { size = (length(key) + length(value)) * 3 / 4 + 100; sum += size + (size < 2048 ? size / 2 : 1024) }')
  [ -n "$page" ] || exit 1
  bytes=$((bytes + ${page% *}))
  [ "${page#* }" != "$seen" ] || break
  seen=${page#* }; from=$(printf %s "$seen" | base64 -d)
done
echo "size $bytes"
