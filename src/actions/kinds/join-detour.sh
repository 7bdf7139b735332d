# An API server reaches webhooks through the network of pods, which a control plane gets only after its Node exists.
# Its kubelet talks only to that API server. If a webhook that fails closed sees Nodes or signing requests, the kubelet
# would never register. It then registers through another API server, and `end_detour` takes it back.
# An interrupted join is reset, so the other address cannot stay.

JOINING_NODE=
KUBELET_CONF=
BOOTSTRAP_KUBELET_CONF=
CONTROLLER_KUBECONFIG=
ETCD_MANIFEST=
API_SERVER_PORT=
DETOUR_AFTER_SECONDS=
WEBHOOK_SECONDS=

ask_api() { . "$KUBECTL" "$@"; }
own_server() { sed -n 's/^ *server: *//p' "$CONTROLLER_KUBECONFIG"; }
send_kubelet_to() {
  for file in "$BOOTSTRAP_KUBELET_CONF" "$KUBELET_CONF"; do
    [ ! -e "$file" ] || sed -i "s|^\( *server:\) .*|\1 $1|" "$file"
  done
  systemctl try-restart kubelet.service
}
admits_node() {
  printf '{"apiVersion":"v1","kind":"Node","metadata":{"name":"%s"}}' "$JOINING_NODE" |
    ask_api --server "$1" create --raw '/api/v1/nodes?dryRun=All' --filename -
}
detour() {
  until [ -e "$ETCD_MANIFEST" ] && ask_api get --raw /readyz; do sleep 2; done
  while sleep "$DETOUR_AFTER_SECONDS" && ! ask_api get node "$JOINING_NODE"; do
    for address in $(ask_api get endpointslice kubernetes -o 'jsonpath={.endpoints[*].addresses[0]}'); do
      other=https://$address:$API_SERVER_PORT
      if [ "$other" = "$(own_server)" ] || ! admits_node "$other"; then continue; fi
      trap '' TERM
      : > "$KW_IN/detour"; send_kubelet_to "$other"
      return
    done
  done
}
detour > /dev/null 2>&1 &
detourer=$!
end_detourer() { { kill "$detourer" && wait "$detourer"; } 2> /dev/null || :; }

reaches_webhooks() {
  answer=$(ask_api patch node "$JOINING_NODE" --dry-run=server --type=merge --patch={} 2>&1) && return
  case $answer in *'failed calling webhook'*) return 1 ;; esac
}
await_webhooks() { kw_pause=1 kw_until "$WEBHOOK_SECONDS" 'the new API server to reach the webhooks' reaches_webhooks; }

# The proxies of all nodes already send requests to this API server, so the next steps wait for it.
# A network plugin may come only later, and the join has succeeded anyway.
end_detour() {
  end_detourer
  await_webhooks || :
  [ -e "$KW_IN/detour" ] || return 0
  rm -f "$BOOTSTRAP_KUBELET_CONF"
  send_kubelet_to "$(own_server)"
}
