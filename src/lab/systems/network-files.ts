import { stringify } from 'yaml';

/** The one link of a machine, in a /24. */
export interface MachineLink {
  readonly device: string;
  readonly address: string;
  /** Also the name server. None runs there, and the host rejects the request at once. So names outside the cluster fail immediately. */
  readonly gateway: string;
}

/** The files that configure the names and the network of a machine, by path. */
export type NetworkFiles = (name: string, link: MachineLink) => Readonly<Record<string, string>>;

export const networkdFiles: NetworkFiles = (name, { device, address, gateway }) => ({
  'etc/hosts': debianHosts(name),
  'etc/resolv.conf': `nameserver ${gateway}\n`,
  [`etc/systemd/network/10-${device}.network`]: `[Match]\nName=${device}\n\n[Network]\nAddress=${address}/24\nGateway=${gateway}\nLinkLocalAddressing=no\nIPv6AcceptRA=no\n`,
});

export const netplanFiles: NetworkFiles = (name, { device, address, gateway }) => {
  const link = { addresses: [`${address}/24`], routes: [{ to: 'default', via: gateway }], nameservers: { addresses: [gateway] }, 'accept-ra': false };
  return { 'etc/hosts': debianHosts(name), 'etc/netplan/50-cloud-init.yaml': stringify({ network: { version: 2, ethernets: { [device]: link } } }) };
};

/** On the RHEL family, /etc/hosts does not have the machine's own name. */
export const networkManagerFiles: NetworkFiles = (_name, { device, address, gateway }) => ({
  'etc/hosts': '127.0.0.1   localhost localhost.localdomain localhost4 localhost4.localdomain4\n::1         localhost localhost.localdomain localhost6 localhost6.localdomain6\n',
  [`etc/NetworkManager/system-connections/${device}.nmconnection`]: [
    // 1 turns Multipath TCP off. With it, NetworkManager would loosen the strict rp_filter.
    `[connection]\nid=${device}\ntype=ethernet\ninterface-name=${device}\nmptcp-flags=1\n`,
    `[ipv4]\nmethod=manual\naddress1=${address}/24,${gateway}\ndns=${gateway};\n`,
    '[ipv6]\nmethod=link-local\n',
  ].join('\n'),
});

/** Whether only root may read such a file. NetworkManager ignores other files, and netplan warns about them. */
export function isPrivate(path: string): boolean {
  return path.startsWith('etc/netplan/') || path.endsWith('.nmconnection');
}

function debianHosts(name: string): string {
  return `127.0.0.1 localhost\n127.0.1.1 ${name}\n`;
}
