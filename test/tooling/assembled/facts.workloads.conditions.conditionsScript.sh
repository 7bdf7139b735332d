# conditions of the rollout
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
kubectl() {
  own=$(sed -n 's/^ *server: *//p' /etc/kubernetes/controller-manager.conf 2>/dev/null | head -n 1)
  if [ -n "$own" ]; then command kubectl --server "$own" --tls-server-name kubernetes "$@"; else command kubectl "$@"; fi
}
if { why=$(kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache get pods --namespace=shop --selector=app=web --request-timeout=$((20 * ${KW_FACTOR:-1}))s -o 'jsonpath={range .items[*]}{"0"}{"\t"}{.metadata.namespace}/{.metadata.name}{"\t"}{.status.conditions[*].type}{"\t"}{.status.conditions[*].status}{"\n"}{end}' 2>&1 >&3); } 3>&1; then printf '0\tok\n'; else printf '\n0\terror\t%s\n' "$(printf %s "$why" | grep -i -m 1 '^error')"; fi
