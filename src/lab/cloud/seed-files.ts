import { stringify } from 'yaml';
import { macOf } from '../lab-addresses.ts';
import type { MachineLink } from '../systems/network-files.ts';

/** The identity that cloud-init gives a machine at its first boot. */
export interface Seed {
  readonly name: string;
  readonly user: string;
  readonly link: MachineLink;
  readonly authorizedKey: string;
  readonly privateHostKey: string;
  readonly publicHostKey: string;
}

/** The files of cloud-init's data source NoCloud, by name. */
export function seedFiles(seed: Seed): Readonly<Record<string, string>> {
  const { name, user, link, authorizedKey, privateHostKey, publicHostKey } = seed;
  const userData = {
    // The RHEL family takes this as its host name.
    fqdn: name,
    user: { name: user },
    // For `lab ssh`.
    disable_root: false,
    ssh_authorized_keys: [authorizedKey.trim()],
    ssh_keys: { ed25519_private: privateHostKey, ed25519_public: publicHostKey.trim() },
  };
  return {
    'meta-data': yamlOf({ 'instance-id': name, 'local-hostname': name }),
    'user-data': `#cloud-config\n${yamlOf(userData)}`,
    'network-config': yamlOf({ version: 2, ethernets: { [link.device]: ethernetOf(link) } }),
  };
}

function ethernetOf({ address, gateway, ipv6 }: MachineLink): object {
  return {
    // With `set-name`, Ubuntu 26.04 can fail to rename the interface, and then has no address (cloud-init 6887).
    match: { macaddress: macOf(address) },
    addresses: [`${address}/24`, ...(ipv6 === undefined ? [] : [`${ipv6.address}/64`])],
    // Older releases of cloud-init do not know netplan's `to: default`.
    routes: [{ to: '0.0.0.0/0', via: gateway }, ...(ipv6 === undefined ? [] : [{ to: '::/0', via: ipv6.gateway }])],
    nameservers: { addresses: [gateway] },
  };
}

/** cloud-init reads YAML 1.1, in which a MAC address without letters is a number. */
function yamlOf(value: object): string {
  return stringify(value, { compat: 'yaml-1.1', lineWidth: 0 });
}
