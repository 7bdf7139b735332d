# one object of each namespace
kubectl() {
  own=$(sed -n 's/^ *server: *//p' /etc/kubernetes/controller-manager.conf 2>/dev/null | head -n 1)
  if [ -n "$own" ]; then command kubectl --server "$own" --tls-server-name kubernetes "$@"; else command kubectl "$@"; fi
}
{ kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((20 * ${KW_FACTOR:-1}))s get pods -A -o 'go-template={{range .items}}{{$pod := .metadata}}{{if eq (or .status.phase "") "Running"}}{{range .metadata.ownerReferences}}{{if and .controller (eq .apiVersion "apps/v1") (ne .kind "DaemonSet")}}{{$pod.namespace}} {{$pod.name}} {{.kind}} {{.name}}{{"\n"}}{{end}}{{end}}{{end}}{{end}}' 2> /dev/null || echo '- failed'; } | awk '!seen[$1]++ { print 0, $1, $2, $3, $4 }'
{ kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache --request-timeout=$((20 * ${KW_FACTOR:-1}))s get pods -A --no-headers 2> /dev/null || echo '- failed'; } | awk '!seen[$1]++ { print 1, $1, $2 }'
