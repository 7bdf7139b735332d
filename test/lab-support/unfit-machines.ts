import { fileListing } from './file-listing.ts';
import { read, readLines } from './on-machine.ts';
import type { Machine } from './test-lab.ts';

/** Shell scripts that each cause one fault on a machine. */
export const FAULTS = {
  /** A service of other software. It contains no variable, because systemd-run would expand it. */
  portTaken: `systemd-run --quiet --unit=old-api --collect perl -MIO::Socket::INET \
-e 'sub { sleep 100000 }->(IO::Socket::INET->new(LocalPort => 6443, Listen => 1, ReuseAddr => 1))'
n=0; until ss -Hltn | grep -q :6443; do n=$((n + 1)); [ $n -lt 100 ] || exit 1; sleep 0.05; done`,
  route: 'ip link add corp0 type bridge && ip link set corp0 up && ip route add 10.244.7.0/24 dev corp0',
  /** A separate file system for etcd, as mkfs creates it. */
  lostAndFound: 'mkdir -p /var/lib/etcd && mkdir -m 700 /var/lib/etcd/lost+found',
  maskedRuntime: 'systemctl mask -q containerd.service 2>/dev/null',
  oldKubeletFlags: `echo 'KUBELET_EXTRA_ARGS=--container-runtime=remote' > /etc/default/kubelet`,
  oldDropIn:
    "mkdir -p /etc/systemd/system/kubelet.service.d && printf '[Service]\\nExecStart=\\nExecStart=/usr/bin/kubelet " +
    "--address=127.0.0.1\\n' > /etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf",
  oldNetworkPlugin:
    'mkdir -p /etc/cni/net.d && ' +
    `echo '{"cniVersion":"0.3.1","name":"old","plugins":[{"type":"calico","ipam":{"type":"calico-ipam"}}]}' ` +
    '> /etc/cni/net.d/10-calico.conflist',
  rejectedForwarding: 'iptables -A FORWARD -j REJECT --reject-with icmp-host-prohibited',
  hostsFromVendorData:
    'mkdir -p /var/lib/cloud/instance /etc/cloud/templates && ' +
    "echo 'manage_etc_hosts: true' > /var/lib/cloud/instance/vendor-cloud-config.txt && " +
    "printf '## template:jinja\\n127.0.0.1 localhost\\n' > /etc/cloud/templates/hosts.debian.tmpl",
} as const;

export async function inflict(machine: Machine, ...faults: readonly (keyof typeof FAULTS)[]): Promise<void> {
  for (const fault of faults) await read(machine, FAULTS[fault]);
}

/**
 * Everything on a machine that must stay the same: files, units with their states, mounts,
 * network settings and listeners.
 */
export async function machineState(machine: Machine): Promise<ReadonlyMap<string, string>> {
  const of = async (what: string, script: string) => [what, (await readLines(machine, script)).join('\n')] as const;
  return new Map([
    ...(await fileListing(machine)),
    await of('unit files', 'systemctl list-unit-files --plain --no-legend'),
    await of(
      'services',
      'systemctl list-units --all --type=service --plain --no-legend | ' +
        "awk '$1 !~ /^(user@|user-runtime-dir@|ssh@)/ {print $1, $2, $3, $4}'",
    ),
    await of('mounts', `grep -v ' /run/user/' /proc/self/mounts`),
    // A new IPv6 address is tentative for a second.
    await of('network', `ip -o addr | sed 's/ tentative//'; ip -o link; ip -o route; ss -Hltnu | sort`),
  ]);
}
