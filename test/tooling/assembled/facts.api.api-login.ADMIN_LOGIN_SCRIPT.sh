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
own=$(exec sed -n '/^ *server: *https:../ { s///p; q; }' /etc/kubernetes/controller-manager.conf /etc/kubernetes/admin.conf 2> /dev/null)
for part in certificate key; do sed -n "/^ *client-$part-data: */ { s///p; q; }" /etc/kubernetes/admin.conf 2> /dev/null | base64 -d; done > "$d/admin"
[ -s "$d/admin" ] || { echo 'there is no /etc/kubernetes/admin.conf' >&2; exit 1; }
authority=/etc/kubernetes/pki/ca.crt
mkfifo "${d:?}/input" || exit 1
{ cat; kill "$$"; } <&3 > "$d/input" 2> /dev/null &
exec < "$d/input" 3< "$d/admin" 4< "${authority:?}"
rm -rf "$d"
exec openssl s_client -connect "${own:?}" -alpn h2,http/1.1 -quiet -no_ign_eof -nocommands -servername kubernetes \
  -verify_return_error -verify_quiet -verify_hostname kubernetes -partial_chain -CAfile /dev/fd/4 \
  -cert /dev/fd/3 -cert_chain /dev/fd/3 -key /dev/fd/3
