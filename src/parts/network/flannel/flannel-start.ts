import { constant, text, type ClusterScoped } from '../../../model/scope.ts';
import { API_ACCESS, HELD_CHAIN } from './held-pods.ts';

/** The port of VXLAN on Linux. */
export const OVERLAY_PORT = constant(8472);

/**
 * The kernel's VXLAN socket listens on all addresses, and authenticates no packet.
 * The rules are in the table mangle, where no rule of a firewall or of kube-proxy accepts a packet first.
 */
const OVERLAY_SHELL = text`overlay="INPUT -p udp --dport ${OVERLAY_PORT} -j FLANNEL-OVERLAY"
close_overlay() {
  $1 -w -t mangle -N FLANNEL-OVERLAY 2> /dev/null || :
  printf '%s\\n' '*mangle' ':FLANNEL-OVERLAY - [0:0]' "-A FLANNEL-OVERLAY ! -d $2 -j DROP" COMMIT | "$1-restore" -w --noflush
  $1 -w -t mangle -C $overlay 2> /dev/null || $1 -w -t mangle -I $overlay
}`;

/** A held pod still answers the kubelet's probes, and connections that its policies allow. */
const HOLDS = text`holding="-m conntrack ! --ctstate ESTABLISHED,RELATED -m addrtype ! --src-type LOCAL -j ${HELD_CHAIN}"
mangle() { tool=$1; shift; xtables-nft-multi "$tool" -t mangle "$@"; }`;

/** Neighbor discovery passes, like ARP. Without it, a connection would fail after three seconds instead of waiting. */
const WITH_POLICIES = text`set_up_holds() {
  mangle "$1" -N ${HELD_CHAIN} 2> /dev/null || :
  [ "$1" = iptables ] || for kind in 135 136; do
    neighbors="${HELD_CHAIN} -p ipv6-icmp -m icmp6 --icmpv6-type $kind -j RETURN"
    mangle "$1" -C $neighbors 2> /dev/null || mangle "$1" -I $neighbors
  done
  for hook in PREROUTING POSTROUTING; do mangle "$1" -C $hook $holding 2> /dev/null || mangle "$1" -I $hook $holding; done
}
share_access() (
  umask 077
  account=/var/run/secrets/kubernetes.io/serviceaccount
  cp $account/ca.crt ${API_ACCESS}.new && mv ${API_ACCESS}.new ${API_ACCESS}.crt && token=$(cat $account/token) &&
    printf 'cacert = %s\\nheader = "Authorization: Bearer %s"\\n' ${API_ACCESS}.crt "$token" > ${API_ACCESS}.new &&
    mv ${API_ACCESS}.new ${API_ACCESS}
)`;

/** Without a controller, nothing would release a held pod. */
const WITHOUT_POLICIES = text`set_up_holds() {
  rm -f ${API_ACCESS} ${API_ACCESS}.crt
  for hook in PREROUTING POSTROUTING; do mangle "$1" -D $hook $holding 2> /dev/null || :; done
  { mangle "$1" -F ${HELD_CHAIN} && mangle "$1" -X ${HELD_CHAIN}; } 2> /dev/null || :
}
share_access() { :; }`;

/**
 * Runs before flanneld, whose command it gets as arguments. So after a boot, the rules exist before the overlay and
 * before any pod has a network. Its loop renews the token, and writes the rules again after a reload of a firewall.
 */
export const flannelStart = (hasPolicies: boolean): ClusterScoped<string> => text`set -e
${OVERLAY_SHELL}
${HOLDS}
${hasPolicies ? WITH_POLICIES : WITHOUT_POLICIES}
set_up() {
  close_overlay iptables "$HOST_IP"; set_up_holds iptables
  if [ -n "\${HOST_IPS:-}" ]; then close_overlay ip6tables "\${HOST_IPS#*,}"; set_up_holds ip6tables; fi
}
set_up
share_access
while sleep 30; do iptables -w -t mangle -C $overlay 2> /dev/null || set_up || :; share_access || :; done &
exec "$@"
`;
