import { stringify } from 'yaml';

/** The one link of a machine, in a /24. */
export interface MachineLink {
  readonly device: string;
  readonly address: string;
  /**
   * Also the name server. None runs there, and the host rejects the request at once.
   * So names outside the cluster fail immediately.
   */
  readonly gateway: string;
  /**
   * In a /64. The host has no IPv6 on the bridge, so this gateway never answers.
   * Its route lets a machine reach services over IPv6.
   */
  readonly ipv6?: { readonly address: string; readonly gateway: string };
}

/** The files that configure the names and the network of a machine, by path. */
export type NetworkFiles = (name: string, link: MachineLink) => Readonly<Record<string, string>>;

export const networkdFiles: NetworkFiles = (name, { device, address, gateway, ipv6 }) => ({
  'etc/hosts': debianHosts(name),
  'etc/resolv.conf': `nameserver ${gateway}\n`,
  [`etc/systemd/network/10-${device}.network`]:
    `[Match]\nName=${device}\n\n[Network]\nAddress=${address}/24\n` +
    `Gateway=${gateway}\n${networkdIPv6(ipv6)}\nIPv6AcceptRA=no\n`,
});

/** Without a link-local address, a machine cannot find the neighbors to which it forwards packets. */
function networkdIPv6(ipv6: MachineLink['ipv6']): string {
  return ipv6 === undefined
    ? 'LinkLocalAddressing=no'
    : `Address=${ipv6.address}/64\nGateway=${ipv6.gateway}\nLinkLocalAddressing=ipv6`;
}

export const netplanFiles: NetworkFiles = (name, { device, address, gateway, ipv6 }) => {
  const addresses = [`${address}/24`, ...(ipv6 === undefined ? [] : [`${ipv6.address}/64`])];
  const routes = [{ to: 'default', via: gateway }, ...(ipv6 === undefined ? [] : [{ to: '::/0', via: ipv6.gateway }])];
  const link = { addresses, routes, nameservers: { addresses: [gateway] }, 'accept-ra': false };
  return {
    'etc/hosts': debianHosts(name),
    'etc/netplan/50-cloud-init.yaml': stringify({ network: { version: 2, ethernets: { [device]: link } } }),
  };
};

/** On the RHEL family, /etc/hosts does not have the machine's own name. */
export const networkManagerFiles: NetworkFiles = (_name, { device, address, gateway, ipv6 }) => ({
  'etc/hosts':
    '127.0.0.1   localhost localhost.localdomain localhost4 localhost4.localdomain4\n' +
    '::1         localhost localhost.localdomain localhost6 localhost6.localdomain6\n',
  [`etc/NetworkManager/system-connections/${device}.nmconnection`]: [
    // 1 turns Multipath TCP off. With it, NetworkManager would loosen the strict rp_filter.
    `[connection]\nid=${device}\ntype=ethernet\ninterface-name=${device}\nmptcp-flags=1\n`,
    `[ipv4]\nmethod=manual\naddress1=${address}/24,${gateway}\ndns=${gateway};\n`,
    ipv6 === undefined
      ? '[ipv6]\nmethod=link-local\n'
      : `[ipv6]\nmethod=manual\naddress1=${ipv6.address}/64,${ipv6.gateway}\n`,
  ].join('\n'),
});

/** Whether only root may read such a file. NetworkManager ignores other files, and netplan warns about them. */
export function isPrivate(path: string): boolean {
  return path.startsWith('etc/netplan/') || path.endsWith('.nmconnection');
}

function debianHosts(name: string): string {
  return `127.0.0.1 localhost\n127.0.1.1 ${name}\n`;
}
