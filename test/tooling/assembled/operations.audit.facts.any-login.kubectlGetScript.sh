k=/etc/kubernetes/file; own=10.0.0.11:6443
kc() { kubectl --kubeconfig "$k" --server https://10.0.0.11:6443 --tls-server-name kubernetes --request-timeout=$((8 * ${KW_FACTOR:-1}))s --cache-dir /run/kubewright/kubectl-cache "$@"; }
embedded() {
  set -- $(exec sed -n "s/^ *$1-data: *//p" "$k")
  [ "$#" = 1 ] && printf %s "$1" | base64 -d && echo
}
take_login() {
  embedded certificate-authority > "${d:?}/authority" &&
    { embedded client-certificate && embedded client-key; } > "$d/admin"
} 2> /dev/null
[ -f "$k" ] || { echo "#there is no kubeconfig $k"; exit 0; }
command -v kubectl > /dev/null || { echo '#there is no kubectl'; exit 0; }
get() { why=$(kc get --raw /api/v1/nodes 2>&1 >&3) || printf '%s\n' "${why:-kubectl failed}" >&4; }
{ said=$({ get 3>&1 | base64 >&5; } 4>&1); } 5>&1
printf '#%s\n' "$said"
