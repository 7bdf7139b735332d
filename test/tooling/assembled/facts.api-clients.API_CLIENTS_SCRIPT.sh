set -eu
kubectl() {
  own=$(sed -n 's/^ *server: *//p' /etc/kubernetes/controller-manager.conf 2>/dev/null | head -n 1)
  if [ -n "$own" ]; then command kubectl --server "$own" --tls-server-name kubernetes "$@"; else command kubectl "$@"; fi
}
kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((60 * ${KW_FACTOR:-1}))s get -A rolebindings,clusterrolebindings -o 'go-template={{range .items}}{{$own := and .metadata.labels (index .metadata.labels "kubernetes.io/bootstrapping")}}{{range .subjects}}subject|{{.kind}}|{{.namespace}}|{{.name}}|{{$own}}{{"\n"}}{{end}}{{end}}'
kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((60 * ${KW_FACTOR:-1}))s get -A deployments,daemonsets,statefulsets -o 'go-template={{range .items}}workload|{{.metadata.namespace}}/{{.kind}}/{{.metadata.name}}|{{.spec.template.spec.serviceAccountName}}|{{with .spec.updateStrategy}}{{.type}}{{end}}|{{.spec.template.spec.automountServiceAccountToken}}{{"\n"}}{{end}}'
kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((60 * ${KW_FACTOR:-1}))s get -A pods --field-selector=status.phase=Running -o 'go-template={{range .items}}pod|{{.metadata.namespace}}/Pod/{{.metadata.name}}|{{.spec.serviceAccountName}}|{{range .metadata.ownerReferences}}{{.kind}}{{end}}|{{.spec.automountServiceAccountToken}}{{"\n"}}{{end}}'
