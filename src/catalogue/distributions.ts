export type PackageManager = 'apt' | 'dnf';

/** ID, ID_LIKE and VERSION_ID in a machine's os-release(5). */
export interface OsRelease {
  readonly osId: string;
  readonly osLike: readonly string[];
  readonly osVersion: string;
}

/** Distributions that use the same names for everything that nodes need. */
export interface DistributionFamily {
  /** ID of each distribution whose releases are listed below. */
  readonly ids: readonly string[];
  readonly packageManager: PackageManager;
  /**
   * Packages that nodes need from their distribution. haproxy's own unit stays off, because kubewright's unit runs it.
   */
  readonly hostPackages: readonly string[];
  /** Releases on which kubewright has made clusters. */
  readonly tried: readonly string[];
  /**
   * Releases whose traits lab machines imitate with Debian's packages.
   * Clusters were made on the imitation, not on the release itself.
   */
  readonly imitated: readonly string[];
  /** Like `imitated`, but the imitation lacks traits that can stop a deployment, such as SELinux. */
  readonly partlyImitated: readonly string[];
  /** Returns the part of VERSION_ID that names a release. */
  readonly releaseOf: (osVersion: string) => string;
  /** The same releases, for messages. */
  readonly words: { readonly tried?: string; readonly imitated?: string; readonly partlyImitated?: string };
  /** The file that sets KUBELET_EXTRA_ARGS in the packages of the Kubernetes project. */
  readonly kubeletEnvironment: string;
  /** Matches kernels that the distribution maintains longer than kernel.org does. */
  readonly ownKernel?: RegExp;
  /**
   * The package with the modules that small installations of this kernel lack.
   * It needs no reboot, and updates of the kernel bring it along.
   */
  readonly extraModules?: (kernel: string) => string | undefined;
  readonly remedies: {
    /** For a kernel that lacks modules. */
    readonly fullKernel: string;
    /** For container runtimes and kubelets that kubewright did not install. */
    readonly removeOthers: string;
  };
}

const debian: DistributionFamily = {
  ids: ['debian'],
  packageManager: 'apt',
  hostPackages: [
    'ca-certificates',
    'conntrack',
    'curl',
    'ebtables',
    'ethtool',
    'haproxy',
    'iproute2',
    'iptables',
    'kmod',
    'openssl',
    'socat',
  ],
  tried: ['12', '13'],
  imitated: [],
  partlyImitated: [],
  releaseOf: (osVersion) => osVersion,
  words: { tried: 'Debian 12 and 13' },
  kubeletEnvironment: '/etc/default/kubelet',
  remedies: {
    fullKernel:
      "install the distribution's full kernel (linux-image-amd64 instead of a cloud or minimal flavour) and restart",
    removeOthers: 'apt-get purge containerd containerd.io docker.io docker-ce cri-o kubelet kubeadm',
  },
};

const ubuntu: DistributionFamily = {
  ...debian,
  ids: ['ubuntu'],
  tried: [],
  imitated: ['22.04', '24.04', '26.04'],
  words: { imitated: 'Ubuntu 22.04, 24.04 and 26.04' },
  remedies: {
    ...debian.remedies,
    fullKernel:
      'apt-get install linux-image-generic linux-modules-extra-$(uname -r), and restart if the kernel is another then',
  },
};

const rhel: DistributionFamily = {
  ids: ['rhel', 'rocky', 'almalinux', 'centos'],
  packageManager: 'dnf',
  // curl by its path: minimal systems have curl-minimal, which conflicts with the package curl. iptables-nft includes
  // ebtables, and there is no legacy iptables. Minimal systems lack tar, which nodes need to unpack downloads, and
  // Perl, with which `recover` reads the log of etcd.
  hostPackages: [
    '/usr/bin/curl',
    'ca-certificates',
    'conntrack-tools',
    'ethtool',
    'haproxy',
    'iproute',
    'iptables-nft',
    'kmod',
    'openssl',
    'perl-interpreter',
    'socat',
    'tar',
  ],
  tried: [],
  imitated: [],
  partlyImitated: ['9', '10'],
  releaseOf: (osVersion) => osVersion.split('.')[0] ?? '',
  words: { partlyImitated: 'RHEL, Rocky Linux, AlmaLinux and CentOS Stream 9 and 10' },
  kubeletEnvironment: '/etc/sysconfig/kubelet',
  ownKernel: /^5\.14\.0-\d.*\.el9/,
  extraModules: (kernel) => (/^\d[\w.-]*\.el10[\w.]*$/.test(kernel) ? `kernel-modules-extra-${kernel}` : undefined),
  remedies: {
    fullKernel: 'dnf install kernel kernel-modules, and restart',
    removeOthers: 'dnf remove containerd.io docker-ce cri-o kubelet kubeadm',
  },
};

const families: readonly DistributionFamily[] = [debian, ubuntu, rhel];

/** Families by the names that distributions give in ID_LIKE. */
const relatives: ReadonlyMap<string, DistributionFamily> = new Map([
  ['debian', debian],
  ['ubuntu', ubuntu],
  ['rhel', rhel],
  ['centos', rhel],
  ['fedora', rhel],
]);

/** The family of Debian itself, for which archives of packages are made. */
export const debianFamily = debian;

/**
 * Every package that any family needs. A look asks for all of them,
 * because it does not know the machine's distribution yet.
 */
export const everyHostPackage: readonly string[] = [
  ...new Set(families.flatMap(({ hostPackages }) => hostPackages)),
].sort();

const ownFamily = ({ osId }: Pick<OsRelease, 'osId'>): DistributionFamily | undefined =>
  families.find(({ ids }) => ids.includes(osId));

/** The family of a distribution. If it has none, the first known family in its ID_LIKE, or undefined. */
export function familyOf(os: OsRelease): DistributionFamily | undefined {
  return ownFamily(os) ?? [os.osId, ...os.osLike].map((id) => relatives.get(id)).find((family) => family !== undefined);
}

/**
 * `untried`: newer than the known releases, or only related to a known distribution. `unsupported`: older, or unknown.
 */
export type Support = 'tried' | 'imitated' | 'partlyImitated' | 'untried' | 'unsupported';

export function supportOf(os: OsRelease): Support {
  const family = ownFamily(os);
  if (family === undefined) return familyOf(os) === undefined ? 'unsupported' : 'untried';
  const release = family.releaseOf(os.osVersion);
  if (family.tried.includes(release)) return 'tried';
  if (family.imitated.includes(release)) return 'imitated';
  if (family.partlyImitated.includes(release)) return 'partlyImitated';
  const known = [...family.tried, ...family.imitated, ...family.partlyImitated].map(Number);
  return Number(release) < Math.min(...known) && release !== '' ? 'unsupported' : 'untried';
}

const wordsOf = (of: keyof DistributionFamily['words']): string =>
  families.flatMap(({ words }) => words[of] ?? []).join(', ');

/** The supported distributions, for messages. */
export const supportedWords = `${wordsOf('tried')}, ${wordsOf('imitated')}. Untested: ${wordsOf('partlyImitated')}`;
