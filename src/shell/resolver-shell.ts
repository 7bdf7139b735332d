import { command } from './quote.ts';

export const KUBESPRAYS_RESOLVED = '/etc/systemd/resolved.conf.d/kubespray.conf';

/** Also the start of the paths of its drop-ins. */
export const RESOLVED_CONFIG = '/etc/systemd/resolved.conf';
export const RESTART_RESOLVED =
  '! systemctl is-active -q systemd-resolved.service || systemctl restart systemd-resolved.service';

/** Kubespray writes the cluster's DNS into these files (its role `preinstall`). */
const RESOLVER_FILES = [
  '/etc/resolv.conf',
  '/etc/resolvconf/resolv.conf.d/head',
  '/etc/dhclient.conf',
  '/etc/dhcp/dhclient.conf',
  RESOLVED_CONFIG,
  KUBESPRAYS_RESOLVED,
  '/etc/NetworkManager/conf.d/dns.conf',
];

/** Shell that prints the cluster's domain and the DNS servers of its pods, except those in `others`. */
export const clusterDnsIn = (kubeletConfig: string, others: readonly string[]): string =>
  command(
    'awk',
    '-v',
    `others= ${others.join(' ')} `,
    `{ gsub(/"/, "") } /^[a-zA-Z]/ { key = $1 }
key == "clusterDomain:" && NF == 2 { domain = $2 }
key == "clusterDNS:" && $1 == "-" && !index(others, " " $2 " ") { servers = servers " " $2 }
END { if (domain != "") print domain servers }`,
    kubeletConfig,
  );

/**
 * Removes these servers and the domains of services from the lists in a file, and lines that are empty then.
 * The rest stays, because Kubespray has moved the machine's own servers into the same lines.
 * A file with only the cluster's domain stays, because that may be the site's domain too.
 * The stub of systemd-resolved leaves such a list too, because it would hide the servers from DHCP (kubespray#9948).
 */
const WITHOUT = String.raw`BEGIN {
  count = split(ENVIRON["KW_DNS"], words, " "); for (i = 1; i <= count; i++) ours[words[i]]
  ours["svc." words[1]]; ours["default.svc." words[1]]
}
match($0, /^((nameserver|search|domain|supersede domain-[a-z-]+) +|(DNS|Domains|servers|searches) *= *)/) {
  head = substr($0, 1, RLENGTH); list = substr($0, RLENGTH + 1); tail = sub(/;$/, "", list) ? ";" : ""
  between = list ~ /,/ ? "," : " "; count = split(list, items, /[ ,]+/); kept = ""; found = 0
  for (i = 1; i <= count; i++) {
    bare = items[i]; gsub(/"/, "", bare)
    if ((bare in ours) && bare != words[1]) changed = 1
    if (bare in ours) found = 1
    else if (bare != "" && bare != "127.0.0.53") kept = kept (kept == "" ? "" : between) items[i]
  }
  if (found) { if (kept != "") print head kept tail; next }
}
{ print }
END { exit !changed }`;

const eachFile = (shell: string): string => `for file in ${command(...RESOLVER_FILES)}; do
  [ -f "$file" ] && [ ! -L "$file" ] && text=$(${command('awk', WITHOUT)} "$file") || continue
  ${shell}
done`;

/** Shell that prints the files that name the DNS in `$KW_DNS`. */
export const FILES_WITH_CLUSTER_DNS = eachFile('echo "$file"');

/** `dns` is the output of `clusterDnsIn`. The files are written in place, because `resolv.conf` may be a mount. */
export const withoutClusterDns = (dns: string): string => `${command('export', `KW_DNS=${dns}`)}
${eachFile(String.raw`printf '%s\n' "$text" > "$file" || echo "$file still names the DNS of the cluster"`)}
rm -f /etc/NetworkManager/conf.d/calico.conf /etc/NetworkManager/conf.d/k8s.conf
${RESTART_RESOLVED}
! systemctl is-active -q NetworkManager.service || nmcli general reload conf
[ ! -f /etc/resolvconf/resolv.conf.d/head ] || resolvconf -u || :`;
