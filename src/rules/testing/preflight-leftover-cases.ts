import { plainLists } from '../../parts/testing/plain-parts.ts';
import type { PreflightCase } from './preflight-case.ts';
import { withMachine, withPreflight } from './preflight-bare.ts';

/** A machine that prints these lines in addition to its recording. */
const withLines = (...lines: readonly string[]): PreflightCase[1] => withPreflight('w-1', ['', lines.join('\n')]);

const KUBELET = '/etc/systemd/system/kubelet.service.d';
const REJECT = 'counter packets 0 bytes 0 reject with icmp type host-prohibited # handle 7';

/** Leftovers of earlier installations, and settings of the machine, that break a cluster. */
export const leftoverCases: readonly PreflightCase[] = [
  [
    "a drop-in with the kubelet's command",
    withLines(
      `unitfile|kubelet.service|${KUBELET}/20-etcd.conf|`,
      `unitset|${KUBELET}/20-etcd.conf|ExecStart=/usr/bin/kubelet ...`,
    ),
    'unit-overridden',
    'error',
    'w-1',
    `${KUBELET}/20-etcd.conf: ExecStart=/usr/bin/kubelet ...`,
  ],
  [
    'a drop-in below /run',
    withLines(
      'unitfile|containerd.service|/run/systemd/system/containerd.service.d/50.conf|',
      'unitset|/run/systemd/system/containerd.service.d/50.conf|User=nobody',
    ),
    'unit-overridden',
    'error',
    'w-1',
    'User=nobody',
  ],
  [
    'a drop-in that limits containerd',
    withLines(
      'unitfile|containerd.service|/usr/lib/systemd/system/containerd.service.d/a.conf|',
      'unitset|/usr/lib/systemd/system/containerd.service.d/a.conf|MemoryMax=200M',
    ),
    'unit-overridden',
    'warning',
    'w-1',
    'MemoryMax=200M',
  ],
  [
    'a unit in a directory before that of kubewright',
    withLines('unitfile|kubelet.service|/run/systemd/generator.early/kubelet.service|'),
    'unit-overridden',
    'error',
    'w-1',
    '/run/systemd/generator.early/kubelet.service takes precedence',
  ],
  [
    'a masked unit',
    withLines('unitfile|containerd.service|/etc/systemd/system/containerd.service|/dev/null'),
    'unit-masked',
    'notice',
    'w-1',
    'is a link to /dev/null',
  ],
  [
    'a flag that the kubelet no longer has',
    withLines('variable|/etc/default/kubelet|KUBELET_EXTRA_ARGS="--v=2 --container-runtime=remote"'),
    'kubelet-flags-left',
    'error',
    'w-1',
    'this kubelet has no flag --container-runtime',
  ],
  [
    'a flag that the kubelet has',
    withLines('variable|/etc/default/kubelet|KUBELET_EXTRA_ARGS=--max-pods=20'),
    'kubelet-flags-left',
    'warning',
    'w-1',
    '/etc/default/kubelet: KUBELET_EXTRA_ARGS=--max-pods=20',
  ],
  [
    "a variable that replaces kubeadm's flags",
    withLines('variable|/etc/default/kubelet|KUBELET_CONFIG_ARGS=--config=/etc/old.yaml'),
    'kubelet-flags-left',
    'error',
    'w-1',
    'it replaces the flags of kubeadm and kubewright',
  ],
  [
    "Calico's network",
    withLines('remain|/etc/cni/net.d/10-calico.conflist'),
    'cni-config-first',
    'error',
    'w-1',
    '10-calico.conflist comes before 10-flannel.conflist',
  ],
  [
    'a rule that rejects what is forwarded',
    withLines('chain|ip filter FORWARD|forward|accept', `packet|ip filter FORWARD|${REJECT}`),
    'packets-rejected',
    'error',
    'w-1',
    'from pod to pod: chain ip filter FORWARD has the rule "reject with icmp type host-prohibited"',
  ],
  [
    'the same with another network plugin',
    {
      ...withLines('chain|ip filter FORWARD|forward|accept', `packet|ip filter FORWARD|${REJECT}`),
      parts: plainLists({ plugin: 'none' }),
    },
    'packets-rejected',
    'warning',
    'w-1',
    'from pod to pod',
  ],
  [
    'no default route',
    withLines('outbound|no'),
    'default-route-missing',
    'error',
    'w-1',
    'no route leads to the services, 10.96.0.0/16',
  ],
  [
    'an old runc before the new one',
    withLines('shadow|/usr/local/sbin/runc'),
    'program-shadowed',
    'error',
    'w-1',
    '/usr/local/sbin/runc',
  ],
  [
    'k3s that starts at boot',
    withLines('boot|k3s-agent.service'),
    'services-left',
    'error',
    'w-1',
    'k3s-agent.service is enabled',
  ],
  [
    'a later file that turns forwarding off',
    withLines('sysctl|/etc/sysctl.d/99-hardening.conf:net.ipv4.ip_forward = 0'),
    'sysctl-overridden',
    'warning',
    'w-1',
    '/etc/sysctl.d/99-hardening.conf: net.ipv4.ip_forward = 0',
  ],
  [
    'a module that a hardening guide blocks',
    withLines('modprobe|/etc/modprobe.d/cis.conf:install overlay /bin/false'),
    'module-blocked',
    'error',
    'w-1',
    '/etc/modprobe.d/cis.conf: install overlay /bin/false',
  ],
  [
    'a proxy of all services',
    withLines('environment|HTTPS_PROXY'),
    'proxy-inherited',
    'warning',
    'w-1',
    'systemd gives HTTPS_PROXY to every service',
  ],
  [
    'a new file system for etcd',
    withLines('empty|/var/lib/etcd/lost+found'),
    'leftovers-cleared',
    'notice',
    'w-1',
    '/var/lib/etcd/lost+found',
  ],
  [
    "an earlier kubelet's state",
    withMachine('w-1', ({ files }) => ({
      files: {
        ...files,
        '/var/lib/kubelet/cpu_manager_state': {
          type: 'file',
          sha256: '',
          sizeBytes: 1,
          mode: '600',
          owner: 'root:root',
        },
      },
    })),
    'leftovers-cleared',
    'notice',
    'w-1',
    'cpu_manager_state',
  ],
  [
    'old interfaces',
    withLines('link|cni0|1450|52:54:00:00:00:99'),
    'leftovers-cleared',
    'notice',
    'w-1',
    'interface cni0',
  ],
  [
    'the interface of another plugin on the port of flannel',
    withLines('socket|udp UNCONN 0 0 0.0.0.0:8472 0.0.0.0:*', 'vxlan|cilium_vxlan|8472'),
    'port-taken',
    'error',
    'w-1',
    'interface cilium_vxlan uses 8472/udp, the port of vxlan of flannel (ip link delete cilium_vxlan)',
  ],
  [
    'a file that nobody may change',
    withLines('obstacle|/etc/hosts|immutable'),
    'path-blocked',
    'error',
    'w-1',
    '/etc/hosts is immutable',
  ],
  [
    'programs that do not start',
    withPreflight(
      'w-1',
      ['place|/opt|55897112|yes', 'place|/opt|55897112|/opt|yes'],
      ['', 'mount|/opt|ext4,rw,noexec'],
    ),
    'not-executable',
    'error',
    'w-1',
    '/opt is mounted with noexec',
  ],
  [
    'a small file system for images',
    withLines('place|/var/lib/containerd|307200|/var/lib/containerd|yes'),
    'disk-full',
    'error',
    'w-1',
    '/var/lib/containerd has 300 MiB free, and 3072 MiB are needed',
  ],
  [
    'an IPv6 nameserver alone',
    withPreflight('w-1', ['nameserver|10.0.0.254', 'nameserver|2001:db8::53']),
    'resolver-unfit',
    'error',
    'w-1',
    'nameserver 2001:db8::53 has an IPv6 address',
  ],
  [
    'an IPv6 nameserver first',
    withPreflight('w-1', ['nameserver|', 'nameserver|2001:db8::53\nnameserver|']),
    'resolver-unfit',
    'notice',
    'w-1',
    '2001:db8::53',
  ],
  [
    'a route that refuses the services',
    withLines('route|unreachable 10.0.0.0/8 metric 9'),
    'range-over-route',
    'error',
    'w-1',
    'serviceCIDR 10.96.0.0/16 overlaps 10.0.0.0/8, and a route rejects',
  ],
  [
    "cloud-init with a template for the node's names",
    withMachine('w-1', ({ preflight, files }) => ({
      files: {
        ...files,
        '/etc/cloud/templates/hosts.debian.tmpl': {
          type: 'file',
          sha256: '',
          sizeBytes: 1,
          mode: '644',
          owner: 'root:root',
        },
      },
      ...(preflight !== undefined && {
        preflight: {
          ...preflight,
          cloudInitHosts: ['/var/lib/cloud/instance/vendor-cloud-config.txt:manage_etc_hosts: true'],
        },
      }),
    })),
    'hosts-file-rewritten',
    'notice',
    'w-1',
    'vendor-cloud-config.txt',
  ],
];

const DOCKER = [
  'chain|ip filter FORWARD|forward|drop',
  'packet|ip filter FORWARD|counter packets 0 bytes 0 jump DOCKER-USER # handle 9',
  'packet|ip filter FORWARD|oifname "docker0" ct state related,established counter packets 0 bytes 0 accept # handle 5',
];

/** Lines of healthy machines that cause no finding. */
export const harmlessLeftovers: readonly (readonly [what: string, input: PreflightCase[1]])[] = [
  [
    "kubeadm's drop-in of a package, which kubewright's replaces",
    withLines(
      'unitfile|kubelet.service|/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf|',
      'unitset|/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf|ExecStart=',
    ),
  ],
  [
    'a command of the kubelet that kubewright has the last word on',
    withLines(
      `unitfile|kubelet.service|${KUBELET}/05-old.conf|`,
      `unitset|${KUBELET}/05-old.conf|ExecStart=/usr/bin/kubelet`,
    ),
  ],
  [
    'a drop-in that only waits longer',
    withLines(
      `unitfile|kubelet.service|${KUBELET}/20-slow.conf|`,
      `unitset|${KUBELET}/20-slow.conf|TimeoutStartSec=5min`,
    ),
  ],
  [
    'a drop-in that a link masks',
    withLines(
      `unitfile|kubelet.service|${KUBELET}/20-a.conf|/dev/null`,
      'unitfile|kubelet.service|/usr/lib/systemd/system/kubelet.service.d/20-a.conf|',
      'unitset|/usr/lib/systemd/system/kubelet.service.d/20-a.conf|ExecStart=/x',
    ),
  ],
  ['an empty variable, as packages write it', withLines('variable|/etc/default/kubelet|KUBELET_EXTRA_ARGS=')],
  ['the file of another distribution', withLines('variable|/etc/sysconfig/kubelet|KUBELET_EXTRA_ARGS=--old')],
  [
    "containerd's own proxy",
    withLines(
      'unitfile|containerd.service|/etc/systemd/system/containerd.service.d/http-proxy.conf|',
      'unitset|/etc/systemd/system/containerd.service.d/http-proxy.conf|Environment=HTTPS_PROXY',
    ),
  ],
  ['an earlier file that turns forwarding off', withLines('sysctl|/etc/sysctl.d/10-gce.conf:net.ipv4.ip_forward = 0')],
  [
    'a module that is loaded in another way',
    withLines('modprobe|/etc/modprobe.d/a.conf:install vxlan /sbin/modprobe --ignore-install vxlan'),
  ],
  [
    'what Docker leaves in the packet filter until the next restart',
    withLines(...DOCKER, 'firewall|chain FORWARD of nftables table ip filter'),
  ],
  [
    'a route that refuses all private networks but those of nodes and pods',
    { ...withLines('route|unreachable 10.244.0.0/16') },
  ],
];
