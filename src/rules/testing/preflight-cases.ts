import type { PlatformFacts } from '../../facts/host-facts.ts';
import type { PreflightInput } from '../preflight/preflight-input.ts';
import { hostPackages } from '../../catalogue/host-packages.ts';
import { readyInput, withFact, withPreflight, withMachine } from './preflight-bare.ts';
import { betweenMachinesCases } from './preflight-peer-cases.ts';
import type { PreflightCase } from './preflight-case.ts';
import { rentedCases } from './rented-cases.ts';

const platform = (name: string, change: Partial<PlatformFacts>): PreflightInput =>
  withMachine(name, (host) => ({ platform: { ...host.platform, ...change } }));
const MEBIBYTE = 2 ** 20;

const ALL_PACKAGES: Readonly<Record<string, string>> = Object.fromEntries(hostPackages.map((name) => [name, '1.0']));

/** One machine lacks this package, and the others have all. */
function withoutPackage(name: string, lacking: string): PreflightInput {
  const hosts = Object.entries(readyInput.snapshot.hosts).map(([hostId, fact]) => {
    const packages = hostId === name ? { ...ALL_PACKAGES, [lacking]: undefined } : ALL_PACKAGES;
    return [hostId, fact.state === 'known' ? { ...fact, value: { ...fact.value, packages } } : fact] as const;
  });
  return { ...readyInput, snapshot: { ...readyInput.snapshot, hosts: Object.fromEntries(hosts) } };
}

const fromBundle = (from: PreflightInput['packages']['from']): PreflightInput['packages'] => ({ from });

/** Problems of one of four machines. */
export const preflightCases: readonly PreflightCase[] = [
  [
    "a set that crashes kube-proxy's nft",
    {
      ...withPreflight('w-1', ['', 'nft|1.1.3\nplainset|inet own banned']),
      wide: { ...readyInput.wide, kubeProxyMode: 'nftables' },
      hasFragileNft: true,
    },
    'proxy-nft-crashes',
    'warning',
    'w-1',
    'nft 1.1.3, and the set inet own banned',
  ],
  [
    'a machine that is down',
    withFact('w-1', {
      state: 'unreachable',
      why: 'w-1 (10.0.0.21) did not answer in time',
      advice: 'ssh: connect to host: timed out\nnext: check that the machine is on',
    }),
    'machine-not-reached',
    'error',
    'w-1',
    'timed out',
  ],
  [
    'a user whom sudo does not let in',
    withFact('w-1', {
      state: 'unreachable',
      code: 'sudo-refused',
      why: 'w-1 (10.0.0.21) does not let ops become root with sudo',
      advice: 'ops is not in the sudoers file.\nnext: let ops run every command as root there',
    }),
    'sudo-refused',
    'error',
    'w-1',
    'ops is not in the sudoers file.',
  ],
  [
    'a user that is not root',
    withPreflight('w-1', ['user|0', 'user|1000']),
    'root-rights-missing',
    'error',
    'w-1',
    'id -u says 1000',
  ],
  [
    'another first process',
    withPreflight('w-1', ['systemd|yes\n', '']),
    'systemd-missing',
    'error',
    'w-1',
    '/run/systemd/system',
  ],
  [
    'no package manager',
    withPreflight('w-1', ['manager|apt\n', '']),
    'os-unsupported',
    'error',
    'w-1',
    'it is Debian GNU/Linux 12 (bookworm) and has no apt-get',
  ],
  [
    'packages that nobody has',
    { ...withoutPackage('w-1', 'socat'), packages: fromBundle('nowhere') },
    'packages-out-of-reach',
    'error',
    'w-1',
    'it lacks socat, and',
  ],
  [
    'packages of another release',
    { ...withoutPackage('w-1', 'haproxy'), packages: fromBundle({ osId: 'debian', osVersion: '11' }) },
    'packages-out-of-reach',
    'error',
    'w-1',
    "it lacks haproxy; it is Debian GNU/Linux 12 (bookworm), and the bundle's packages are for debian 11",
  ],
  [
    'another processor',
    platform('w-1', { architecture: 'aarch64' }),
    'architecture-differs',
    'error',
    'w-1',
    'it is arm64, artifacts are for amd64',
  ],
  [
    'little memory of a control plane',
    platform('cp-1', { memoryBytes: 1600 * MEBIBYTE }),
    'memory-low',
    'error',
    'cp-1',
    'it has 1600 MiB, a control plane needs 1700 MiB',
  ],
  [
    'too little memory of a worker',
    platform('w-1', { memoryBytes: 899 * MEBIBYTE }),
    'memory-low',
    'error',
    'w-1',
    'it has 899 MiB, a worker needs 900 MiB',
  ],
  [
    'little memory of a worker',
    platform('w-1', { memoryBytes: 970 * MEBIBYTE }),
    'memory-low',
    'warning',
    'w-1',
    'it has 970 MiB',
  ],
  ['one processor', platform('cp-1', { cpus: 1 }), 'cpus-few', 'error', 'cp-1', 'it has 1'],
  ['cgroup v1', platform('w-1', { cgroup: 'v1' }), 'cgroup-unfit', 'notice', 'w-1', 'cgroup v1 is mounted'],
  ['no memory controller', withPreflight('w-1', ['io memory', 'io']), 'cgroup-unfit', 'error', 'w-1', 'lacks memory'],
  [
    'a kernel that nobody maintains',
    platform('w-1', { kernel: '5.14.0-4-amd64' }),
    'kernel-unsupported',
    'warning',
    'w-1',
    '5.14.0-4-amd64',
  ],
  [
    'a container whose host has not loaded br_netfilter',
    platform('w-1', { container: 'lxc' }),
    'kernel-feature-missing',
    'error',
    'w-1',
    'br_netfilter is not loaded',
  ],
  [
    'a kernel without vxlan',
    withPreflight('w-1', ['vxlan|yes', 'vxlan|no']),
    'kernel-feature-missing',
    'error',
    'w-1',
    'vxlan is neither built in',
  ],
  [
    'an address of somebody else',
    withMachine('w-1', () => ({ addresses: [{ interface: 'eth0', address: '10.0.0.99', prefixLength: 24 }] })),
    'address-elsewhere',
    'error',
    'w-1',
    '10.0.0.21 is not among 10.0.0.99',
  ],
  [
    'a host name with an underscore',
    withMachine('w-1', ({ identity }) => ({ identity: { ...identity, hostname: 'Worker_1' } })),
    'hostname-invalid',
    'error',
    'w-1',
    '"Worker_1"',
  ],
  [
    'no nameserver',
    withPreflight('w-1', ['nameserver|10.0.0.254\n', '']),
    'resolver-unfit',
    'error',
    'w-1',
    'names no nameserver',
  ],
  [
    'a nameserver on the machine',
    withPreflight('w-1', ['nameserver|10.0.0.254', 'nameserver|127.0.0.53']),
    'resolver-unfit',
    'error',
    'w-1',
    '127.0.0.53',
  ],
  [
    'a line for the endpoint',
    withMachine('w-1', ({ files }) => ({
      files: {
        ...files,
        '/etc/hosts': {
          type: 'file',
          sha256: '',
          sizeBytes: 1,
          mode: '644',
          owner: 'root:root',
          text: '10.0.0.11 api.demo.kubewright.internal\n',
        },
      },
    })),
    'endpoint-name-taken',
    'error',
    'w-1',
    '/etc/hosts: 10.0.0.11 api.demo',
  ],
  [
    'names from DNS first',
    withPreflight('w-1', ['sources|files dns', 'sources|dns files']),
    'endpoint-name-taken',
    'error',
    'w-1',
    'hosts: dns files',
  ],
  [
    'cloud-init and /etc/hosts',
    withPreflight('w-1', ['', 'cloudinit|/etc/cloud/cloud.cfg:manage_etc_hosts: true']),
    'hosts-file-rewritten',
    'warning',
    'w-1',
    '/etc/cloud/cloud.cfg',
  ],
  [
    'user data after a setting that keeps /etc/hosts',
    withPreflight('w-1', [
      '',
      'cloudinit|/etc/cloud/cloud.cfg:manage_etc_hosts: false\n' +
        'cloudinit|/var/lib/cloud/instance/cloud-config.txt:manage_etc_hosts: template # ours',
    ]),
    'hosts-file-rewritten',
    'warning',
    'w-1',
    'cloud-config.txt',
  ],
  ...betweenMachinesCases,
  ...rentedCases,
  [
    'a read-only /etc',
    withPreflight('w-1', ['place|/etc|55897112|yes', 'place|/etc|55897112|']),
    'not-writable',
    'error',
    'w-1',
    '/etc is read-only',
  ],
  [
    'a full disk',
    withPreflight('w-1', ['place|/var/lib|55897112|yes', 'place|/var/lib|4096|yes']),
    'disk-full',
    'error',
    'w-1',
    '/var/lib has 4 MiB free, and 4096 MiB are needed',
  ],
  [
    'a large disk with 12% free',
    withPreflight('w-1', ['place|/var/lib|55897112|yes', 'place|/var/lib|31457280|/|yes|262144000']),
    'disk-pressure',
    'warning',
    'w-1',
    '/var/lib has 30.0 GiB of 250.0 GiB free. The limit imagefs.available is 37.5 GiB',
  ],
  [
    'a disk that hangs',
    withPreflight('cp-1', ['synced|0.3412', 'synced|'], ['synced|0.2987', ''], ['synced|1.93', '']),
    'disk-slow',
    'warning',
    'cp-1',
    'takes over 50 ms on average',
  ],
  [
    'a slow disk',
    withPreflight(
      'cp-1',
      ['synced|0.3412', 'synced|31.2'],
      ['synced|0.2987', 'synced|28.04'],
      ['synced|1.93', 'synced|'],
    ),
    'disk-slow',
    'warning',
    'cp-1',
    'a small synced write takes 28.0 ms on average',
  ],
  [
    'a firewall service',
    withPreflight('w-1', ['', 'firewall|ufw.service']),
    'firewall-active',
    'warning',
    'w-1',
    'ufw.service is active',
  ],
  [
    'a chain that drops',
    withPreflight('w-1', ['', 'firewall|chain input of nftables table inet filter']),
    'firewall-active',
    'warning',
    'w-1',
    'chain input of nftables table inet filter drops by default',
  ],
  ['SELinux', withPreflight('w-1', ['selinux|', 'selinux|1']), 'selinux-enforcing', 'error', 'w-1', 'says 1'],
  ['fapolicyd', withPreflight('w-1', ['', 'fapolicyd|yes']), 'not-executable', 'warning', 'w-1', 'fapolicyd'],
  [
    'nm-cloud-setup',
    withPreflight('w-1', ['', 'cloudsetup|nm-cloud-setup.timer']),
    'cloud-setup-enabled',
    'warning',
    'w-1',
    'nm-cloud-setup.timer is enabled',
  ],
  [
    'a containerd from its archive',
    withPreflight('w-1', ['', 'runtime|/etc/containerd/config.toml']),
    'runtime-replaced',
    'warning',
    'w-1',
    'replaces /etc/containerd/config.toml',
  ],
  [
    'a kernel without ipsets',
    withPreflight('w-1', ['ip_set|yes', 'ip_set|no']),
    'kernel-feature-missing',
    'error',
    'w-1',
    'network policies',
  ],
  ['swap', platform('w-1', { isSwapOn: true }), 'swap-on', 'warning', 'w-1', '/proc/swaps'],
];
