# Gives kube-proxy its earlier image on every node that is Ready. The DaemonSet has that image already.
# Its controller counts the pod of a node that is down as unavailable, and then replaces no pod that works.

PROXY_TAG=
PROXY_SECONDS=

list_nodes() { . "$LIST_NODES"; }
list_proxies() { . "$LIST_PROXIES" "$@"; }
# `proxies_with 0` prints `NODE|POD|READY` for the pods with another image, and `proxies_with 1` for the rest.
proxies_with() {
  printf '%s\n' "$proxies" | awk -F'|' -v tag=":$PROXY_TAG@" -v has="$1" \
    'NF == 4 && (index($4 "@", tag) > 0) == has { print $1 "|" $2 "|" $3 }'
}
is_replaced() {
  proxies=$(list_proxies --field-selector "spec.nodeName=$1") || return 1
  [ -z "$(proxies_with 0)" ] && proxies_with 1 | grep -q '|True$'
}

nodes=$(list_nodes)
if ! printf '%s\n' "$nodes" | grep -qv '|True$'; then
  . "$AWAIT_CONTROLLER"
  nodes=$(list_nodes)
fi
proxies=$(list_proxies)
for line in $(proxies_with 0); do
  node=${line%%|*} pod=${line#*|}
  printf '%s\n' "$nodes" | grep -qxF -e "$node|True" || continue
  . "$DELETE_POD" "${pod%|*}"
  kw_pause=1 kw_until "$PROXY_SECONDS" "kube-proxy $PROXY_TAG to be ready on $node" is_replaced "$node"
done
