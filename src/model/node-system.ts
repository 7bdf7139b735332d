/**
 * What the cluster file asks of one node's operating system, container runtime and disks.
 * It is merged from the cluster, the pool and the node.
 */
export interface NodeSystem {
  /** Packages of the distribution, sorted. */
  readonly packages: readonly string[];
  /** Kernel modules, sorted, with `_` in place of `-`. */
  readonly modules: readonly string[];
  /** Words of a value are separated by one blank. */
  readonly sysctls: Readonly<Record<string, string>>;
  /** Sorted by path. Absent if there are none. */
  readonly files?: readonly UserFile[];
  /** Sorted by id. Absent if there are none. `unread`: a file is missing, and the command works without it. */
  readonly trustedCAs?: readonly TrustedCa[] | 'unread';
  /** Absent if there are none. */
  readonly hosts?: HostNames;
  /** The text of kubewright's drop-in for containerd. Absent if the node needs none. */
  readonly containerdConfig?: string;
  /** Absent for `DATA_DIRS.containerd`. */
  readonly containerdDataDir?: string;
  /** Absent for `DATA_DIRS.kubelet`. */
  readonly kubeletDataDir?: string;
}

/** A certificate of `os.trustedCAs`. */
export interface TrustedCa {
  /** The start of its SHA-256 fingerprint. */
  readonly id: string;
  /** Its common name, in plain characters. */
  readonly name: string;
  readonly pem: string;
}

/** `os.hosts`: addresses by name. */
export type HostNames = Readonly<Record<string, readonly string[]>>;

/** An entry of `os.files`. */
export interface UserFile {
  readonly path: string;
  /** Without these, a file that exists keeps its own. */
  readonly mode?: string;
  readonly owner?: string;
  /** Planners never see the text of a secret, only its key in `Cluster.userFiles`. */
  readonly content: { readonly text: string } | { readonly secret: string };
  /** The unit that restarts after a change. */
  readonly restart?: string;
}

/** The ledger and the list on the node take such a path without escapes. */
export const USER_FILE_PATH = /^(\/(?!\.\.?(\/|$))[\w.@+:-]{1,200})+$/;
export const UNIT_NAME = /^\w[\w.@:-]*$/;

export const PLAIN_SYSTEM: NodeSystem = { packages: [], modules: [], sysctls: {} };

/** Where the two programs keep their data by default. */
export const DATA_DIRS = { containerd: '/var/lib/containerd', kubelet: '/var/lib/kubelet' } as const;

/**
 * The file of a kernel setting. In a name, `/` stands for a dot within one part, as in
 * `net.ipv4.conf.eth0/100.rp_filter` (sysctl.d(5)).
 */
export function sysctlPath(name: string): string {
  return `/proc/sys/${name.replaceAll(/[./]/g, (mark) => (mark === '.' ? '/' : '.'))}`;
}

/** The kernel separates the words of a value with tabs. */
export function sysctlValue(value: string): string {
  return value.trim().replaceAll(/\s+/g, ' ');
}

/**
 * The part that applies to a machine. A container has the kernel of its host,
 * and only its network settings are its own.
 */
export function systemOn(system: NodeSystem, { container }: { readonly container: string }): NodeSystem {
  if (container === 'none') return system;
  return {
    ...system,
    modules: [],
    sysctls: Object.fromEntries(Object.entries(system.sysctls).filter(([name]) => name.startsWith('net.'))),
  };
}
