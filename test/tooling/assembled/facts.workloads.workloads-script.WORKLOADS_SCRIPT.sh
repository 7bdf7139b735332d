export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
umask 077; [ -d /run/kubewright ] || mkdir -p /run/kubewright; d=/run/kubewright/read.$$
for left in /run/kubewright/read.*; do
  case ${left##*.} in
    '*') ;;
    *[!0-9]*) find "$left" -maxdepth 0 -mmin +60 -exec rm -rf {} + ;;
    *) [ "$left" != "$d" ] && [ -d "/proc/${left##*.}/cwd" ] || rm -rf "$left" ;;
  esac
done
kw_forget() { rm -rf "$d" 2> /dev/null || { mv "$d" "$d.$$" && rm -rf "$d.$$"; }; }
trap 'trap "" HUP INT TERM PIPE; kw_forget' EXIT; trap 'trap "" HUP INT TERM PIPE; exit 1' HUP INT TERM PIPE; mkdir "$d" || exit 1
own=$(exec sed -n '/^ *server: *https:../ { s///p; q; }' /etc/kubernetes/controller-manager.conf /etc/kubernetes/admin.conf 2> /dev/null)
for part in certificate key; do sed -n "/^ *client-$part-data: */ { s///p; q; }" /etc/kubernetes/admin.conf 2> /dev/null | base64 -d; done > "$d/admin"
api() {
  [ -s "$d/admin" ] || { echo 'there is no /etc/kubernetes/admin.conf' >&2; return 1; }
  curl -sS -g -A kubewright --noproxy '*' --max-time $((8 * ${KW_FACTOR:-1})) --cacert /etc/kubernetes/pki/ca.crt --cert "$d/admin" --connect-to "kubernetes:443:$own" "$@"
}
pages() {
  next=
  while :; do
    api -f -G --data-urlencode "continue=$next" -o "$d/page" "https://kubernetes$2?limit=500" || return 1
    printf '%s ' "$1"; tr -d '\n' < "$d/page"; echo
    next=$(head -c 2000 "$d/page" | sed -n 's/"items":.*//; s/.*"continue":"\([^"]*\)".*/\1/p')
    [ -n "$next" ] || return 0
  done
}
{ pages nodes /api/v1/nodes && pages pods /api/v1/pods && pages budgets /apis/policy/v1/poddisruptionbudgets && pages volumes /api/v1/persistentvolumes && pages daemonSets /apis/apps/v1/daemonsets && pages namespaces /api/v1/namespaces && pages services /api/v1/services && pages validating /apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations && pages mutating /apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations && pages apis /apis/apiregistration.k8s.io/v1/apiservices && : > "$d/whole"; } | gzip -1 | base64 -w0
[ -e "$d/whole" ]
