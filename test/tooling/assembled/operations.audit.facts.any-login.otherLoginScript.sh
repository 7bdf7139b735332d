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
[ -f "$k" ] || { echo "there is no kubeconfig $k" >&2; exit 1; }
take_login || { echo "$k does not contain one CA, certificate and key" >&2; exit 1; }
authority=$d/authority
mkfifo "${d:?}/input" || exit 1
{ cat; kill "$$"; } <&3 > "$d/input" 2> /dev/null &
exec < "$d/input" 3< "$d/admin" 4< "${authority:?}"
rm -rf "$d"
exec openssl s_client -connect "${own:?}" -alpn h2,http/1.1 -quiet -no_ign_eof -nocommands -servername kubernetes \
  -verify_return_error -verify_quiet -verify_hostname kubernetes -partial_chain -CAfile /dev/fd/4 \
  -cert /dev/fd/3 -cert_chain /dev/fd/3 -key /dev/fd/3
