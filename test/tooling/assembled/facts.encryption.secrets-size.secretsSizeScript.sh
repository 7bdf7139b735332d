BEGIN=/registry/secrets/
END=/registry/secrets0
DONE=azhzOmVuYzpzZWNyZXRib3g6djE6a2V5Mj

from=$BEGIN; bytes=0; seen=
while :; do
  page=$({ etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt --key=/etc/kubernetes/pki/etcd/healthcheck-client.key --dial-timeout=$((2 * ${KW_FACTOR:-1}))s --command-timeout=$((4 * ${KW_FACTOR:-1}))s --command-timeout=$((30 * ${KW_FACTOR:-1}))s --write-out=json get --limit=100 "$from" "$END" && echo '{whole'; } | tr '{' '\n' | awk -F'"' -v done="$DONE" -v seen="$seen" '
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
