#!/bin/sh
# Behaves like the wrapper in upstream's images (kubernetes-sigs/iptables-wrappers). The first call finds out whether the node's kubelet uses the nft or the
# legacy backend, and points all links at that one. Like upstream's, it fails on a read-only root: xtables does not know a full path as a command.
has_kubelet_chains() { "$@" 2>/dev/null | grep -qE '^:KUBE-(IPTABLES-HINT|KUBELET-CANARY)'; }

backend=/usr/sbin/xtables-nft-multi
if ! has_kubelet_chains $backend iptables-save -t mangle && has_kubelet_chains /usr/sbin/xtables-legacy-multi iptables-save; then
  backend=/usr/sbin/xtables-legacy-multi
fi
for link in /usr/sbin/iptables /usr/sbin/ip6tables; do
  for name in $link $link-save $link-restore; do
    # Other calls may run at the same time, so each link changes in one step.
    ln -s $backend "$name.$$" && mv -f "$name.$$" "$name" || exec $backend "$0" "$@"
  done
done
exec "$0" "$@"
