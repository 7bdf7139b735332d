export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
umask 077; [ -d /run/kubewright ] || mkdir -p /run/kubewright; d=/run/kubewright/read.$$
for left in /run/kubewright/read.*; do
  case ${left##*.} in
    '*') ;;
    *) [ "$left" != "$d" ] && [ -d "/proc/${left##*.}/cwd" ] || rm -rf "$left" ;;
  esac
done
kw_forget() { rm -rf "$d" 2> /dev/null || { mv "$d" "$d.$$" && rm -rf "$d.$$"; }; }
trap 'trap "" HUP INT TERM PIPE; kw_forget' EXIT; trap 'trap "" HUP INT TERM PIPE; exit 1' HUP INT TERM PIPE; mkdir "$d" || exit 1
kw_started() { printf '##kw %s started %s\n' "$KW_NONCE" "$1"; }
kw_finished() { printf '##kw %s finished %s\n' "$KW_NONCE" "$1"; }
kw_slot() { printf '##kw %s slot %s ' "$KW_NONCE" "$1"; base64 -w0; printf '\n'; }
end=$(($(date +%s) + $((60 * ${KW_FACTOR:-1}))))
within() { until "$@"; do [ "$(date +%s)" -lt "$end" ] || return 1; sleep 1; done; }
fail() { printf '%s\n' "$1"; exit 1; }
create() { said=$(printf %s "$1" | kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache -n kubewright-proof-a1 create -f - 2>&1 > /dev/null) || fail "its test objects were not created: $(printf %s "$said" | sed '/^Warning: /d' | head -c 2000)"; }
warning() { kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache -n kubewright-proof-a1 get events --field-selector=type=Warning --sort-by=.lastTimestamp -o 'jsonpath={range .items[*]}: {.message}{"\n"}{end}' | tail -n 1; }
answers() { case $address in *:*) address="[$address]" ;; esac
  [ "$(curl -sg --noproxy '*' --max-time $((3 * ${KW_FACTOR:-1})) -H 'Host: proof.kubewright.invalid' "http://$address/")" = web ]; }
clean() { kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache delete namespaces --wait=false -l kubewright.dev/proof > /dev/null 2>&1; rm -rf "$d"; }
kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache delete namespaces --wait=false -l kubewright.dev/proof > /dev/null 2>&1; trap clean EXIT
no_namespace=$(create '{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"kubewright-proof-a1","labels":{"kubewright.dev/proof":"true"}}}') ||
  printf %s "$no_namespace" | grep -qE 'failed calling webhook|denied the request|denied request|violates PodSecurity|(exceeded|failed) quota|usage per (Container|Pod)|limit to request ratio' || exit 1
kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache -n kubewright-proof-a1 create serviceaccount default > /dev/null 2>&1
{ ( ( [ -z "$no_namespace" ] || fail "$no_namespace"
given() { address=$(kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache -n gateway get service traefik -o 'jsonpath={.status.loadBalancer.ingress[0].ip}') && [ -n "$address" ]; }
within given || fail 'the service of the Gateway has no address'
) > "$d/loadBalancer" 2> "$d/loadBalancer.error" </dev/null; echo $? > "$d/loadBalancer.exit" ) &
( ( [ -z "$no_namespace" ] || fail "$no_namespace"
create '{"apiVersion":"v1","kind":"List","items":[{"apiVersion":"v1","kind":"Pod","metadata":{"name":"web","labels":{"app":"web"}},"spec":{"automountServiceAccountToken":false,"enableServiceLinks":false,"securityContext":{"runAsNonRoot":true,"runAsUser":65534,"runAsGroup":65534,"seccompProfile":{"type":"RuntimeDefault"}},"restartPolicy":"Never","terminationGracePeriodSeconds":0,"containers":[{"imagePullPolicy":"IfNotPresent","resources":{"requests":{"cpu":"0","memory":"0"},"limits":{"cpu":"1","memory":"128Mi"}},"securityContext":{"allowPrivilegeEscalation":false,"readOnlyRootFilesystem":true,"capabilities":{"drop":["ALL"]}},"name":"web","image":"agnhost","args":["serve-hostname","--port=9376"]}]}},{"apiVersion":"v1","kind":"Service","metadata":{"name":"web"},"spec":{"type":"ClusterIP","selector":{"app":"web"},"ports":[{"port":80,"targetPort":9376}]}},{"apiVersion":"gateway.networking.k8s.io/v1","kind":"HTTPRoute","metadata":{"name":"web"},"spec":{"parentRefs":[{"name":"public","namespace":"gateway"}],"hostnames":["proof.kubewright.invalid"],"rules":[{"backendRefs":[{"name":"web","port":80}]}]}}]}'
routed() { address=$(kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache -n gateway get service traefik -o 'jsonpath={.status.loadBalancer.ingress[0].ip}') && [ -n "$address" ] && answers; }
within routed || fail "a new route of the Gateway did not answer at ${address:-any address}$(warning)"
) > "$d/gateway" 2> "$d/gateway.error" </dev/null; echo $? > "$d/gateway.exit" ) &
( ( [ -z "$no_namespace" ] || fail "$no_namespace"
create '{"apiVersion":"v1","kind":"List","items":[{"apiVersion":"v1","kind":"PersistentVolumeClaim","metadata":{"name":"data"},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Mi"}}}},{"apiVersion":"v1","kind":"Pod","metadata":{"name":"writer","labels":{"app":"writer"}},"spec":{"automountServiceAccountToken":false,"enableServiceLinks":false,"securityContext":{"runAsNonRoot":true,"runAsUser":65534,"runAsGroup":65534,"seccompProfile":{"type":"RuntimeDefault"}},"restartPolicy":"Never","terminationGracePeriodSeconds":0,"containers":[{"imagePullPolicy":"IfNotPresent","resources":{"requests":{"cpu":"0","memory":"0"},"limits":{"cpu":"1","memory":"128Mi"}},"securityContext":{"allowPrivilegeEscalation":false,"readOnlyRootFilesystem":true,"capabilities":{"drop":["ALL"]}},"name":"writer","image":"agnhost","args":["mounttest","--new_file_0644=/data/proof","--file_content=/data/proof"],"volumeMounts":[{"name":"data","mountPath":"/data"}]}],"volumes":[{"name":"data","persistentVolumeClaim":{"claimName":"data"}}]}}]}'
written() { [ "$(kubectl --kubeconfig /etc/kubernetes/admin.conf --cache-dir /run/kubewright/kubectl-cache -n kubewright-proof-a1 get pod writer -o 'jsonpath={.status.phase}')" = Succeeded ]; }
within written || fail "no pod could write to a new volume of the default storage class$(warning)"
) > "$d/storage" 2> "$d/storage.error" </dev/null; echo $? > "$d/storage.exit" ) &
wait

wait
printf '{'
for f in loadBalancer gateway storage; do
  { read -r x < "$d/$f.exit"; } 2>/dev/null && printf '"%s.exit":%s,' "$f" "$x"
  [ ! -s "$d/$f.error" ] || { printf '"%s.error":"' "$f"; tail -c 2000 "$d/$f.error" | base64 -w0; printf '",'; }
done
printf '"packed":"'
{
read -r kw_mark < /proc/sys/kernel/random/uuid || exit 1
echo "$kw_mark"
set --
for f in loadBalancer gateway storage; do printf '\n%s %s\n' "$kw_mark" "$f" > "$d/$f.end" && set -- "$@" "$d/$f" "$d/$f.end"; done
exec cat "$@"
} 2>/dev/null </dev/null | base64 -w0
printf '"'
printf '}\n'
} | kw_slot proofs
