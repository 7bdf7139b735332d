import type { Fact } from '../../plan/fact.ts';
import type { LeftoverFacts } from './leftover-facts.ts';
import type { PacketChain } from './packet-filter.ts';
import type { IPv6Route } from './ipv6-routes.ts';
import type { FirstBoot } from './first-boot.ts';

/** A socket on which a program listens. */
export interface ListenerFact {
  readonly protocol: 'tcp' | 'udp';
  /** As `ss` prints it: `0.0.0.0`, `*`, `[::]`, `127.0.0.1`, ... */
  readonly address: string;
  readonly port: number;
  /** Empty if the kernel itself listens, or if `ss` did not show the process. */
  readonly process: string;
  /** systemd unit of the process. Empty if there is none. */
  readonly unit: string;
}

/** A directory in which kubewright writes. */
export interface PlaceFact {
  readonly path: string;
  readonly availableBytes: number;
  /** Of its file system. */
  readonly sizeBytes?: number | undefined;
  readonly isWritable: boolean;
  /** Mount point of its file system. Empty if the node did not report it. */
  readonly mountPoint: string;
  /** The file system's type and its mount options: `ext4,rw,noexec`. */
  readonly mountOptions: readonly string[];
}

export interface LinkFact {
  readonly name: string;
  readonly mtu: number;
}

/** The state of a machine before kubewright changes it. Preflight uses it, and no planner needs it. */
export interface PreflightFacts extends FirstBoot {
  readonly userId: number;
  readonly hasSystemd: boolean;
  /** Programs that install packages: `apt`, `dnf`. */
  readonly packageManagers: readonly string[];
  /** Time on the machine's own clock. */
  readonly clockMs: number;
  readonly listeners: Fact<readonly ListenerFact[]>;
  /** Networks with a route in the main routing table, without the default route. */
  readonly routes: readonly { readonly range: string; readonly interface: string }[];
  /** Networks that the routing tables reject: `blackhole`, `unreachable`, `prohibit`. */
  readonly refusedRoutes: readonly string[];
  /** Policy routing rules, except the defaults of Linux. */
  readonly routingRules: readonly string[];
  /** Whether the kernel has a route to addresses outside its own networks. */
  readonly hasDefaultRoute: boolean;
  /** Absent if there are none. */
  readonly ipv6Routes?: readonly IPv6Route[];
  readonly links: readonly LinkFact[];
  readonly places: readonly PlaceFact[];
  /**
   * Mean time of a small synced write on the disk for etcd's data, from the best of a few series.
   * Infinite if no series finished.
   */
  readonly syncedWriteMs: Fact<number>;
  /** Controllers of cgroup v2. */
  readonly cgroupControllers: readonly string[];
  /**
   * Kernel features by module name, and whether each is loaded, built in or loadable.
   * Features with an unknown state are missing.
   */
  readonly kernelFeatures: Readonly<Record<string, boolean>>;
  /** Files in the directories of kubeadm, etcd and CNI. */
  readonly remains: readonly string[];
  /** Paths of runtimes and kubelets that kubewright did not install. */
  readonly programs: readonly string[];
  /** Firewall services, and kernel chains that drop packets by default. */
  readonly firewalls: readonly string[];
  /** Chains that decide about incoming and forwarded packets. */
  readonly packetChains: readonly PacketChain[];
  /** Why `packetChains` may lack some. Absent if nft has listed all. */
  readonly whyChainsUnread?: string;
  /** Some named sets that are declared with `type` and one plain type, if there are any, and the machine's own nft. */
  readonly nft?: { readonly version: string; readonly plainSets: readonly string[] };
  readonly isSelinuxEnforcing: boolean;
  /** fapolicyd runs. Its default rules let only programs from RPM packages start. */
  readonly hasFapolicyd?: true;
  /** Enabled units of NetworkManager's nm-cloud-setup. */
  readonly cloudSetupUnits: readonly string[];
  /** Program and configuration of a containerd that was installed by hand. */
  readonly runtimeFiles: readonly string[];
  /** Name servers in the file that pods get. */
  readonly nameservers: readonly string[];
  /** Search domains that answer every name. Absent if there are none. */
  readonly wildcardDomains?: readonly string[];
  /** The maker in the machine's firmware. */
  readonly vendor?: string;
  /** `hosts` of `/etc/nsswitch.conf`, in order. */
  readonly hostsSources: readonly string[];
  /** Lines with which cloud-init rewrites `/etc/hosts`, with their files. */
  readonly cloudInitHosts: readonly string[];
  readonly leftovers: LeftoverFacts;
  /** Whether kubewright has already run on the machine. */
  readonly isPrepared: boolean;
  /** Only for a machine that has joined. */
  readonly member?: MemberFacts;
}

export interface MemberFacts {
  /** Of kube-proxy's process. 0 without one. */
  readonly proxyAgeSeconds: number;
  /** Folders in which the components write all the time. */
  readonly readOnly: readonly string[];
  readonly full: readonly { readonly path: string; readonly lacks: 'space' | 'inodes' }[];
  /** Kernel settings for forwarding that are 0 now. */
  readonly settingsOff: readonly string[];
  readonly lacksServiceRules: boolean;
  readonly flannel: {
    /** Of its process. 0 without one. */
    readonly ageSeconds: number;
    readonly hasRoutes: boolean;
    readonly hasPlugin: boolean;
    readonly hasConfig: boolean;
    readonly hasSubnet: boolean;
    readonly mac?: string | undefined;
  };
  /** The node's own CoreDNS pods. One without a process has no nameservers. */
  readonly dnsPods: readonly { readonly address: string; readonly nameservers: readonly string[] }[];
}

/** When a machine was asked and when its answer had arrived, by the clock of the workstation. */
export interface LookedAt {
  readonly fromMs: number;
  readonly untilMs: number;
}
