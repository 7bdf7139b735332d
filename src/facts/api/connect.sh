# Connects descriptor 3 and standard output to the API server at `$own`. Needs `$d`, the login in `$d/admin`, and the
# path of the CA in `$authority`. The key stays on the node, in a file without a name.

mkfifo "${d:?}/input" || exit 1
# openssl reads no input while it waits for a handshake. It would outlive the session if the server hangs.
{ cat; kill "$$"; } <&3 > "$d/input" 2> /dev/null &
exec < "$d/input" 3< "$d/admin" 4< "${authority:?}"
rm -rf "$d"
# `-quiet` alone would ignore the end of the input. Without `-nocommands`, a Q at the start of a read would quit.
# `kubernetes` is a name in every API server's certificate (kubeadm, phases/certs). The CA may be an intermediate one.
exec openssl s_client -connect "${own:?}" -alpn h2,http/1.1 -quiet -no_ign_eof -nocommands -servername kubernetes \
  -verify_return_error -verify_quiet -verify_hostname kubernetes -partial_chain -CAfile /dev/fd/4 \
  -cert /dev/fd/3 -cert_chain /dev/fd/3 -key /dev/fd/3
