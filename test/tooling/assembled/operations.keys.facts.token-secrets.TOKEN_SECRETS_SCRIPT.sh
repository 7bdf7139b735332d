set -eu
kubectl() {
  own=$(sed -n 's/^ *server: *//p' /etc/kubernetes/controller-manager.conf 2>/dev/null | head -n 1)
  if [ -n "$own" ]; then command kubectl --server "$own" --tls-server-name kubernetes "$@"; else command kubectl "$@"; fi
}
kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((60 * ${KW_FACTOR:-1}))s get secrets -A --field-selector=type=kubernetes.io/service-account-token -o 'go-template={{range .items}}secret|{{.metadata.namespace}}/{{.metadata.name}}|{{with .metadata.labels}}{{index . "kubernetes.io/legacy-token-last-used"}}{{end}}{{"\n"}}{{end}}'
