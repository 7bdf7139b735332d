import type { HostFacts } from '../../facts/host-facts.ts';
import { macsAt } from '../evidence/shared-identity.ts';
import { sameIdentity, sharedByHosts } from './evidence/shared-by-hosts.ts';
import type { PreflightView } from './preflight-input.ts';
import { definePreflightRule } from './preflight-rule.ts';

export const sameHostname = definePreflightRule({
  code: 'twin-hostname',
  severity: 'error',
  title: 'two machines have the same host name',
  why: 'some programs then treat both as one node. Clones usually share other IDs too',
  fix: 'run hostnamectl set-hostname NAME on one of them',
  judge: (view) => sameIdentity(view, 'host name'),
});

export const sameMachineId = definePreflightRule({
  code: 'twin-machine-id',
  severity: 'error',
  title: 'two machines have the same machine-id',
  why: 'DHCP servers and network plugins treat them as one machine',
  fix: 'on one of them, run rm /etc/machine-id /var/lib/dbus/machine-id && systemd-machine-id-setup, and restart it',
  judge: (view) => sameIdentity(view, 'machine-id'),
});

export const sameProductUuid = definePreflightRule({
  code: 'twin-product-uuid',
  severity: 'error',
  title: 'two machines have the same product_uuid',
  why:
    'they are copies of one virtual machine. ' +
    'Storage and cloud drivers identify machines by it, and kubeadm requires a unique one',
  fix: 'give one of them another UUID in its hypervisor',
  judge: (view) => [
    ...sameIdentity(view, 'product_uuid'),
    ...view.fresh.flatMap(({ node, host: { identity } }) => {
      const { productUuid } = identity;
      return productUuid.state === 'known' ? [] : [{ node: node.name, what: 'product_uuid', why: productUuid.why }];
    }),
  ],
});

export const sameMac = definePreflightRule({
  code: 'twin-mac',
  severity: 'error',
  title: 'two machines have the same MAC address',
  why: 'packets for one machine reach the other, so connections break at random',
  fix: 'give the interface of one of them another MAC address in its hypervisor or network configuration',
  judge: (view) => sharedByHosts(view, 'MAC', (host, { address }) => macsAt([address], host)),
});

export const sameAddress = definePreflightRule({
  code: 'twin-address',
  severity: 'error',
  title: 'two machines have the same address',
  why: 'packets for one machine may reach the other',
  fix: 'give one of them another address',
  judge: (view) => sharedByHosts(view, 'an address', addressesOfNodes(view)),
});

/** Addresses of nodes that a machine has. */
function addressesOfNodes({ nodes }: PreflightView): (host: HostFacts) => readonly string[] {
  const wanted = new Set(nodes.map(({ address }) => address));
  return ({ addresses }) => addresses.map(({ address }) => address).filter((address) => wanted.has(address));
}

export const sameSshHostKey = definePreflightRule({
  code: 'twin-ssh-host-key',
  severity: 'warning',
  title: 'two machines have the same SSH host key',
  why: 'anyone who has the key of one machine can pretend to be the other',
  fix:
    'on one of them, run rm /etc/ssh/ssh_host_* && ssh-keygen -A, and restart sshd. ' +
    'Then accept its new key on your workstation',
  judge: (view) => sameIdentity(view, 'SSH host key'),
});
