# `kw_s3_put FILE URL REGION LOGIN SCRATCH`: uploads a file to an object store, and prints why if that fails. The login
# file has the ID of an access key, then its secret part. The object appears only when it is complete, and the store
# compares its sha256. It repeats the upload after a lost connection or if the store asks for that, and follows the
# store to another region or address.
#
# The signature is made here ("Create a signed AWS API request" in the documentation of AWS). curl signs uploads
# correctly only since 7.88, which not all distributions have. openssl accepts keys only as arguments, which every user
# of the machine can see. Here, a key is only in variables and pipes.

# An upload may take hours, but not stand still.
LEAST_BYTES_A_SECOND=1000
SILENCE_SECONDS=120
# Object stores reject requests whose time is 15 minutes wrong.
CLOCK_SECONDS=300
CONNECT_SECONDS=20
ATTEMPTS=4

kw_hex() { od -An -v -tx1 | tr -d ' \n'; }
kw_digest() { sha256sum | cut -c 1-64; }
# kw_bytes HEX NUMBER: the bytes of a hexadecimal text, each xor this number.
kw_bytes() {
  hex=$1 escapes=
  while [ -n "$hex" ]; do
    rest=${hex#??}; byte=$((0x${hex%"$rest"} ^ $2)); hex=$rest
    escapes=$escapes\\$((byte / 64))$((byte / 8 % 8))$((byte % 8))
  done
  printf "$escapes"
}
# kw_hmac HEX: the HMAC-SHA256 of standard input with this key (RFC 2104).
kw_hmac() {
  key=$1
  [ "${#key}" -le 128 ] || key=$(kw_bytes "$key" 0 | kw_digest)
  while [ "${#key}" -lt 128 ]; do key=${key}00; done
  inner=$({ kw_bytes "$key" 54; cat; } | kw_digest)
  { kw_bytes "$key" 92; kw_bytes "$inner" 0; } | kw_digest
}
kw_s3_headers() {
  { read -r id && read -r secret; } < "$3" || return 1
  now=$(date -u +%Y%m%dT%H%M%SZ); digest=$(kw_digest < "$1")
  host=${2#*://}; path=/${host#*/}; host=${host%%/*}
  # Buckets with object lock accept only uploads with an MD5, and AWS accepts it only if it is signed.
  md5=$(kw_bytes "$(md5sum < "$1" | cut -c 1-32)" 0 | base64)
  names='content-md5;host;x-amz-content-sha256;x-amz-date' scope=${now%T*}/$region/s3/aws4_request
  request=$(printf 'PUT\n%s\n\ncontent-md5:%s\nhost:%s\nx-amz-content-sha256:%s\nx-amz-date:%s\n\n%s\n%s' \
    "$path" "$md5" "$host" "$digest" "$now" "$names" "$digest" | kw_digest)
  signed=$(printf 'AWS4%s' "$secret" | kw_hex)
  for word in "${now%T*}" "$region" s3 aws4_request \
    "$(printf 'AWS4-HMAC-SHA256\n%s\n%s\n%s' "$now" "$scope" "$request")"; do
    signed=$(printf %s "$word" | kw_hmac "$signed")
  done
  printf '%s\n' "Content-MD5: $md5" "x-amz-date: $now" "x-amz-content-sha256: $digest" \
    "Authorization: AWS4-HMAC-SHA256 Credential=$id/$scope, SignedHeaders=$names, Signature=$signed"
}
kw_s3_header() { tr -d '\r' < "$scratch/headers" | sed -n "s/^$1: *//Ip" | tail -n 1; }
# Sets the region and the address that the store has named, and fails if there are none.
# It does not go from HTTPS to HTTP.
kw_s3_moved() {
  was="$region $target" named=$(kw_s3_header x-amz-bucket-region) location=$(kw_s3_header location)
  case $named in ''|*[!a-z0-9-]*) ;; *)
    case $target in "https://s3.$region.amazonaws.com/"*) \
      target=https://s3.$named.amazonaws.com/${target#https://*/} ;; esac
    region=$named ;;
  esac
  case "$status $location" in 30[1278]\ *[!A-Za-z0-9:/._%-]*) ;;
    30[1278]\ https://*/"${target##*/}"|30[1278]\ "${target%%:*}"://*/"${target##*/}") target=$location ;; esac
  [ "$was" != "$region $target" ]
}
kw_s3_why() {
  [ "$status" != lost ] || { tail -n 1 "$scratch/error"; return; }
  echo "the object store answered $status $(sed \
    -n 's/.*<Code>\([A-Za-z0-9]*\)<.*/\1/p' "$scratch/answer" | head -n 1)"
  theirs=$(kw_s3_header date)
  [ -n "$theirs" ] && theirs=$(date -d "$theirs" +%s 2> /dev/null) || return
  off=$(($(date +%s) - theirs))
  [ "${off#-}" -le "$CLOCK_SECONDS" ] \
    || echo "the clock of this node differs from that of the object store by ${off#-} seconds"
}
kw_s3_put() (
  target=$2 region=$3 scratch=$5 attempt=1
  while :; do
    headers=$(kw_s3_headers "$1" "$target" "$4") || { echo "$4 has no login"; exit 1; }
    : > "$scratch/answer"; : > "$scratch/headers"
    status=$(printf '%s\n' "$headers" | curl -q -sS -T "$1" -H @- -o "$scratch/answer" -D "$scratch/headers" \
      -w '%{http_code}' --connect-timeout "$CONNECT_SECONDS" --speed-limit "$LEAST_BYTES_A_SECOND" \
      --speed-time "$SILENCE_SECONDS" "$target" 2> "$scratch/error") || status=lost
    [ "$status" != 200 ] || exit 0
    [ "$attempt" -lt "$ATTEMPTS" ] || break
    kw_s3_moved || case $status in lost|408|429|5??) sleep "$attempt" ;; *) break ;; esac
    attempt=$((attempt + 1))
  done
  kw_s3_why; exit 1
)
