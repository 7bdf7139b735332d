import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { fileListing } from './file-listing.ts';
import { start } from './kubewright.ts';
import { read, readLines } from './on-machine.ts';
import type { Machine } from './test-lab.ts';

/** Shell scripts that each cause one fault on a machine. */
export const FAULTS = {
  /** A service of other software. It contains no variable, because systemd-run would expand it. */
  portTaken: `systemd-run --quiet --unit=old-api --collect perl -MIO::Socket::INET \
-e 'sub { sleep 100000 }->(IO::Socket::INET->new(LocalPort => 6443, Listen => 1, ReuseAddr => 1))'
n=0; until ss -Hltn | grep -q :6443; do n=$((n + 1)); [ $n -lt 100 ] || exit 1; sleep 0.05; done`,
  /** The same for a port that every node needs. */
  kubeletPortTaken:
    'systemd-run --quiet --unit=old-agent --collect perl -MIO::Socket::INET ' +
    "-e 'sub { sleep 100000 }->(IO::Socket::INET->new(LocalPort => 10250, Listen => 1, ReuseAddr => 1))'",
  route: 'ip link add corp0 type bridge && ip link set corp0 up && ip route add 10.244.7.0/24 dev corp0',
  remains: 'mkdir -p /etc/kubernetes/pki /var/lib/etcd/member && echo old > /etc/kubernetes/pki/ca.crt',
  fullDisk: 'mount -t tmpfs -o size=8m tmpfs /var/lib',
  readOnlyEtc: 'mount --bind /etc /etc && mount -o remount,ro,bind /etc',
  smallMtu:
    "dev=$(ip -o -4 route show | awk '/scope link/ && " +
    `!/corp0/ { for (i = 1; i < NF; i++) if ($i == "dev") print $(i + 1); exit }'); ip link set "$dev" mtu 1200`,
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
  /** Smaller than the compressed images, so that their import fails. */
  smallImageDisk:
    'mkdir -p /var/lib/containerd && mount -t tmpfs -o size=50m tmpfs /var/lib/containerd && ' +
    'systemctl try-restart containerd',
  resolverOfIPv6: `sed -i '1i nameserver 2001:db8::53' /etc/resolv.conf`,
  noDefaultRoute: 'ip route save default > /root/default-route && ip route delete default',
  oldRunc: `printf '#!/bin/sh\\nexit 1\\n' > /usr/local/sbin/runc && chmod 755 /usr/local/sbin/runc`,
  lateSysctl: 'echo net.ipv4.ip_forward=0 > /etc/sysctl.d/99-hardening.conf',
  oldInterfaces: 'ip link add cni0 type bridge && ip address add 10.9.0.1/24 dev cni0 && ip link set cni0 up',
  hostsFromVendorData:
    'mkdir -p /var/lib/cloud/instance /etc/cloud/templates && ' +
    "echo 'manage_etc_hosts: true' > /var/lib/cloud/instance/vendor-cloud-config.txt && " +
    "printf '## template:jinja\\n127.0.0.1 localhost\\n' > /etc/cloud/templates/hosts.debian.tmpl",
} as const;

/** Shell scripts that do what the finding of a fault recommends. */
export const REMEDIES = {
  kubeletPortTaken: 'systemctl stop old-agent',
  oldKubeletFlags: 'rm /etc/default/kubelet',
  oldDropIn: 'rm /etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf && systemctl daemon-reload',
  oldNetworkPlugin: 'rm /etc/cni/net.d/10-calico.conflist',
  rejectedForwarding: 'iptables -D FORWARD -j REJECT --reject-with icmp-host-prohibited',
  // containerd may use it.
  smallImageDisk: 'mount -o remount,size=4g /var/lib/containerd',
  noDefaultRoute: 'ip route restore < /root/default-route',
  oldRunc: 'rm /usr/local/sbin/runc',
  lateSysctl: 'rm /etc/sysctl.d/99-hardening.conf',
} as const satisfies Partial<Record<keyof typeof FAULTS, string>>;

export async function inflict(machine: Machine, ...faults: readonly (keyof typeof FAULTS)[]): Promise<void> {
  for (const fault of faults) await read(machine, FAULTS[fault]);
}

/** Makes one machine a clone of the other. */
export async function cloneMachineId(from: Machine, to: Machine): Promise<void> {
  const id = (await read(from, 'cat /etc/machine-id')).trim();
  await read(to, `echo ${id} > /etc/machine-id`);
}

/** Makes a key that no machine knows. Returns the path of its private half. */
export async function makeKey(directory: string): Promise<string> {
  const path = join(directory, 'other-key');
  const { exitCode, stderr } = await start('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', 'other', '-f', path])
    .ended;
  if (exitCode !== 0) throw new Error(stderr);
  return path;
}

/** Logins with this key get an unprivileged user. */
export async function letInUnprivileged(machine: Machine, key: string): Promise<void> {
  const publicKey = (await readFile(`${key}.pub`, 'utf8')).trim();
  const line =
    'command="cd /; exec setpriv --reuid=nobody --regid=nogroup ' +
    `--clear-groups sh -c \\"$SSH_ORIGINAL_COMMAND\\"" ${publicKey}`;
  await read(machine, `cat >> /root/.ssh/authorized_keys <<'END'\n${line}\nEND`);
}

interface ClusterFile {
  readonly spec: {
    readonly ssh: { readonly knownHostsFile: string };
    readonly nodes: readonly Readonly<Record<string, unknown>>[];
  };
}

/** Writes a wrong host key for the machine into the cluster file. */
export async function forgetHostKey(
  clusterFile: string,
  machine: Machine,
  { key, directory }: { readonly key: string; readonly directory: string },
): Promise<void> {
  const file = parse(await readFile(clusterFile, 'utf8')) as ClusterFile;
  const publicKey = (await readFile(`${key}.pub`, 'utf8')).trim();
  const lines = (await readFile(file.spec.ssh.knownHostsFile, 'utf8')).split('\n');
  const changed = lines.map((line) =>
    line.startsWith(`${machine.address} `) ? `${machine.address} ${publicKey}` : line,
  );
  if (changed.join('\n') === lines.join('\n')) throw new Error(`no host key of ${machine.address} is known`);
  const knownHostsFile = join(directory, 'known-hosts');
  await writeFile(knownHostsFile, changed.join('\n'));
  await writeFile(
    clusterFile,
    stringify({ ...file, spec: { ...file.spec, ssh: { ...file.spec.ssh, knownHostsFile } } }),
  );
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
