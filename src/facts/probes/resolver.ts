export const RESOLVED_RESOLVER = '/run/systemd/resolve/resolv.conf';
export const PLAIN_RESOLVER = '/etc/resolv.conf';

/** Whether a Corefile forwards queries to the nameservers of its node. */
export const forwardsToResolver = (corefile = ''): boolean =>
  /^[ \t]*forward[ \t]+\.[ \t][^\n#]*\/etc\/resolv\.conf/m.test(corefile);

export const nameserversIn = (resolvConf = ''): readonly string[] =>
  [...resolvConf.matchAll(/^[ \t]*nameserver[ \t]+(\S+)/gm)].map(([, server = '']) => server);

const NAMESERVER = '^[[:space:]]*nameserver[[:space:]]+';

/**
 * Sets `$resolved`. It is empty without systemd-resolved, and `bypassed` if the machine's own file names other servers,
 * all of which pods can reach. Otherwise it is `active`.
 */
export const RESOLVED_STATE = `resolved=
if [ -e ${RESOLVED_RESOLVER} ] && systemctl is-active -q systemd-resolved 2>/dev/null; then
  resolved=active
  if ! [ ${PLAIN_RESOLVER} -ef ${RESOLVED_RESOLVER} ] && grep -Eqs '${NAMESERVER}[0-9]+\\.' ${PLAIN_RESOLVER} &&
    ! grep -Eq '${NAMESERVER}(127\\.|::1)' ${PLAIN_RESOLVER}; then resolved=bypassed; fi
fi`;

/**
 * Prints the nameservers of the file for pods, and each search domain that answers a name which cannot exist.
 * The questions run at once, because a silent nameserver takes the whole time.
 */
export const POD_RESOLVER = `${RESOLVED_STATE}
r=${PLAIN_RESOLVER}; [ "$resolved" != active ] || r=${RESOLVED_RESOLVER}
sed -En 's/${NAMESERVER}/nameserver|/p' "$r"
( set -f; read -r name < /proc/sys/kernel/random/uuid
  for domain in $(sed -En 's/[#;].*//; s/^(search|domain)[[:space:]]//p' "$r" | tail -n 1); do
    [ "$domain" != . ] || continue
    { timeout 2 getent -s dns ahostsv4 "$name.\${domain%.}." > /dev/null && printf 'wildcard|%s\\n' "$domain"; } &
  done; wait )`;
