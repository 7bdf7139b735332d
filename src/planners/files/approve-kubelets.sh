#!/bin/sh
# Written by kubewright. Approves requests of kubelets for serving certificates:
# those with the node's own name and its addresses in the ConfigMap below, and nothing else.
# A declared worker without an entry gets its name and the address of its Node, unless another node has one of them.
# Others stay pending. "approve-kubelets once" looks once.
# It compares the bytes of a request with those of the correct one. Comparing openssl's output would not be safe:
# the signer uses another parser, and somebody could make a request that the two read differently.

NAMESPACE=
CONFIG_MAP=
ADMIN_CONF=
OWN_PREFIX=
DECLARED_ENTRY=
API_CERTIFICATE=
# kubeadm's address for them. If etcd does not answer there, the approver does not wait.
ETCD_METRICS=http://127.0.0.1:2381/metrics

set -u
umask 077
export LC_ALL=C
d=${RUNTIME_DIRECTORY:?}
. "$OWN_API_SERVER"

# Hexadecimal DER of a request, without the header that also counts the signature.
body() {
  hex=$(od -An -v -tx1 | tr -d ' \n')
  case $hex in 3081*) echo "${hex#??????}";; 3082*) echo "${hex#????????}";; esac
}

# Request of a kubelet with the key $d/key: NODE TYPE:NAME,...
own_request() {
  openssl req -new -config "$d/openssl.cnf" -key "$d/key" \
    -subj "/O=system:nodes/CN=system:node:$1" -addext "subjectAltName=$2" -outform DER
}

names_in() { openssl req -config "$d/openssl.cnf" -inform DER -noout -text 2>/dev/null \
  | sed -n '/Subject Alternative Name/{n;p;}' | tr -d ' '; }

# The names that $d/der must have, one a line: NODE ADDRESS,... TYPE:NAME,...
# A cloud controller adds further names later, and may replace the host name. The request only chooses among them.
due_names() {
  printf '%s\n' "$2" | tr , '\n' | sed 's/^/IP:/'
  [ -n "$3" ] || { echo "DNS:$1"; return; }
  chosen=$(names_in < "$d/der")
  for name in "DNS:$1" $(printf '%s' "$3" | tr , ' '); do
    case ,$chosen, in *",$(own_request "$1" "$name" | names_in),"*) echo "$name";; esac
  done
}

# Whether the request in $d/request is that of this kubelet, but for the key: NODE ADDRESS,... TYPE:NAME,...
is_right() {
  # One block in its only form: no two readers see different requests in it.
  sed '1d;$d' "$d/request" | base64 -d > "$d/der" 2>/dev/null || return 1
  { echo '-----BEGIN CERTIFICATE REQUEST-----'; base64 -w64 "$d/der";
    echo '-----END CERTIFICATE REQUEST-----'; } | cmp -s - "$d/request" || return 1
  own=$(own_request "$1" "$(due_names "$@" | sort -u | paste -sd, -)" | body)
  [ -n "$own" ] || return 1
  before=${own%%"$point"*}
  after=${own#*"$point"}
  after=${after%%"$ecdsa_with_sha256"*}$ecdsa_with_sha256
  asked=$(body < "$d/der")
  case $asked in "$before"*) ;; *) return 1;; esac
  asked=$(printf '%s' "${asked#"$before"}" | cut -c "$((${#point} + 1))-")
  case $asked in "$after"*) ;; *) return 1;; esac
}

# Says why a request may not be approved, and nothing of one that may:
# NODE ADDRESS,... REQUEST GROUP,... USAGE,... TYPE:NAME,...
objection() {
  [ -n "$2" ] || { echo "$1 is not in the ConfigMap $NAMESPACE/$CONFIG_MAP"; return; }
  case ,$4 in *,system%3Anodes,*) ;; *) echo 'it does not come from a node'; return;; esac
  [ "$5" = digital+signature,server+auth, ] || { echo "its usages are $5"; return; }
  case $3 in csr-*[!a-z0-9]*) echo 'kubelets do not name their requests so';
    return;; csr-*) ;; *) echo 'kubelets do not name their requests so'; return;; esac
  is_right "$1" "$2" "$6" || echo "it does not ask for exactly $1 and $2${6:+, and at most for $6}"
}

is_declared() {
  prefix=$(awk -v key="$DECLARED_ENTRY" '$1 == key { print $2 }' "$d/addresses")
  case $1 in *[!a-z0-9.-]*) return 1;; "$prefix"*) [ -n "$prefix" ];; *) return 1;; esac
}
# Only the usual spelling of an address counts, because addresses are compared as texts.
is_in_network() {
  awk -v key="$DECLARED_ENTRY" -v address="$1" '
    function number(text) { split(text, part, "[./]"); return ((part[1] * 256 + part[2]) * 256 + part[3]) * 256 + part[4] }
    $1 == key { first = number($3); size = 2 ^ (32 - part[5]); own = number(address)
      usual = sprintf("%d.%d.%d.%d", part[1] % 256, part[2] % 256, part[3] % 256, part[4] % 256)
      found = usual == address && own >= first && own < first + size }
    END { exit !found }' "$d/addresses"
}
# Whether neither the ConfigMap, nor another Node, nor the API server has it: NODE -checkhost|-checkip NAME
is_free() {
  { sed -E "s/^$OWN_PREFIX//; s/(DNS|IP)://g" "$d/addresses"; awk -v node="$1" '$1 != node' "$d/nodes"; } > "$d/taken" &&
    ! tr -s ' ,' '\n' < "$d/taken" | grep -qxF -e "$3" &&
    openssl x509 -in "$API_CERTIFICATE" -noout "$2" "$3" 2> /dev/null | grep -q 'does NOT match'
}
# Prints the address of a declared worker, or fails and prints why it gets none.
declared_address() {
  [ -s "$d/nodes" ] || . "$LIST_NODES" > "$d/nodes" < /dev/null || { : > "$d/nodes"; echo 'the Nodes are unknown'; return 1; }
  address=$(awk -v node="$1" '$1 == node && $6 ~ /^[0-9.]+$/ { print $6 }' "$d/nodes")
  is_in_network "$address" || { echo 'its Node has no address in the declared network'; return 1; }
  is_free "$1" -checkhost "$1" || { echo 'its name belongs to another node, or to the API'; return 1; }
  is_free "$1" -checkip "$address" || { echo "$address belongs to another node, or to the API"; return 1; }
  echo "$address"
}
# Succeeds if it approved something, or if the cluster does not answer yet.
look() {
  [ -e "$ADMIN_CONF" ] || return 0
  . "$LIST_REQUESTS" > "$d/requests" 2> "$d/error" || { tail -n 1 "$d/error"; return 0; }
  [ -s "$d/requests" ] || return 1
  . "$GET_ADDRESSES" > "$d/addresses" 2> "$d/error" || { tail -n 1 "$d/error"; return 0; }
  # The newest of each node: one that floods the cluster with requests costs no more than any other.
  sort "$d/requests" | awk '{ newest[$1] = $0 } END { for (user in newest) print newest[user] }' > "$d/newest"
  found=1
  : > "$d/nodes"
  while read -r user _time request groups usages text; do
    node=${user#system%3Anode%3A}
    addresses=$(awk -v user="$user" '"system%3Anode%3A" $1 == user { print $2 }' "$d/addresses")
    extra=$(awk -v user="$user" '"system%3Anode%3A" $1 == user { print $3 }' "$d/addresses")
    if [ -z "$addresses" ] && [ "$node" != "$user" ] && is_declared "$node"; then
      addresses=$(declared_address "$node") || { echo "$request of $node stays pending: $addresses"; continue; }
    fi
    printf '%s' "$text" | base64 -d > "$d/request"
    why=$(objection "$node" "$addresses" "$request" "$groups" "$usages" "$extra")
    if [ -n "$why" ]; then echo "$request of $node stays pending: $why"
    else . "$APPROVE" "$request" < /dev/null && found=0; fi
  done < "$d/newest"
  return "$found"
}

# Waits for a pending request, at most for a minute. A watch starts with the requests that exist.
await_request() {
  [ -e "$ADMIN_CONF" ] || return
  [ -p "$d/events" ] || mkfifo "$d/events" || return
  . "$OWN_URL"
  (. "$EXEC_WATCH" ${own:+--server "$own" --tls-server-name kubernetes}) > "$d/events" 2> /dev/null &
  read -r _event < "$d/events"
  { kill $!; wait $!; } 2> /dev/null
}

# Every approver sees the same request.
# The one next to the leader of etcd goes first, so that the others find it approved.
let_leader_go_first() {
  if curl -s --noproxy '*' --max-time 2 "$ETCD_METRICS" | grep -qx 'etcd_server_is_leader 0'; then sleep 5; fi
}

printf '[req]\ndistinguished_name=dn\nstring_mask=nombstr\n[dn]\n' > "$d/openssl.cnf"
openssl ecparam -name prime256v1 -genkey -noout -out "$d/key"
point=$(openssl pkey -in "$d/key" -pubout -outform DER | tail -c 64 | od -An -v -tx1 | tr -d ' \n')
ecdsa_with_sha256=300a06082a8648ce3d040302
[ "${1:-}" != once ] || { look; exit 0; }
# While requests stay pending, it looks often for a minute, because nodes may be joining, then more and more rarely.
idle=0
while :; do
  [ "$idle" -gt 0 ] || { await_request; let_leader_go_first; }
  if look || [ ! -s "$d/requests" ]; then idle=0; else idle=$((idle + 1)); fi
  if [ "$idle" -lt 16 ]; then pause=3; elif [ "$idle" -lt 72 ]; then pause=$((idle - 12)); else pause=60; fi
  sleep "$pause"
done
