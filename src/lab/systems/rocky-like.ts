import { command } from '../../shell/quote.ts';
import { addCloudUser, osRelease, REPOSITORY, type Traits } from './traits.ts';
import { shellFile } from '../../shell/shell-file.ts';

export const ROCKY_USER = 'rocky';

const VERSIONS = { '9': '9.6', '10': '10.0' } as const;

/** A minimal installation has neither Perl nor tar. */
const RPMS: readonly RpmPackage[] = [
  { name: 'ca-certificates', from: 'ca-certificates', isInstalled: true },
  { name: 'curl-minimal', from: 'curl', provides: 'curl', isInstalled: true },
  { name: 'ethtool', from: 'ethtool', isInstalled: true },
  { name: 'firewalld', from: 'firewalld', isInstalled: true },
  { name: 'iproute', from: 'iproute2', isInstalled: true },
  { name: 'iptables-nft', from: 'iptables', isInstalled: true },
  { name: 'kmod', from: 'kmod', isInstalled: true },
  { name: 'nftables', from: 'nftables', isInstalled: true },
  { name: 'openssl', from: 'openssl', isInstalled: true },
  { name: 'conntrack-tools', from: 'conntrack', isInstalled: false },
  { name: 'haproxy', from: 'haproxy', isInstalled: false },
  { name: 'perl-interpreter', from: 'perl-base', isInstalled: false },
  { name: 'socat', from: 'socat', isInstalled: false },
  { name: 'tar', from: 'tar', isInstalled: false },
];

const NO_LEGACY_IPTABLES = 'rm -f /usr/sbin/*tables-legacy*';

const SERVICES = `systemctl --quiet disable systemd-networkd.service
systemctl --quiet mask systemd-networkd.service systemd-networkd.socket
systemctl --quiet enable NetworkManager.service firewalld.service
systemctl --quiet disable dpkg-db-backup.timer`;

/** sudo does not search /usr/local/bin there. */
const SUDO_PATH =
  "sed -i -E 's,^(Defaults[[:space:]]+secure_path=).*," + `\\1"/sbin:/bin:/usr/sbin:/usr/bin",' /etc/sudoers`;

const NO_DEBIAN = `ln -sf bash /usr/bin/sh
rm -rf /usr/bin/dash /usr/bin/apt /usr/bin/apt-* /usr/bin/dpkg* /usr/bin/deb-systemd-* \
/usr/bin/zstd* /etc/apt /etc/debian_version /var/lib/apt /var/lib/dpkg`;

/**
 * Debian with the traits of a minimal installation of Rocky Linux that matter to a node. dnf and
 * rpm are the real programs.
 */
export function rockyLike(release: keyof typeof VERSIONS): Traits {
  const version = VERSIONS[release];
  return {
    packages: ['firewalld', 'network-manager', 'libnss-myhostname', 'gawk', 'dnf', 'rpm', 'createrepo-c'],
    without: ['ebtables'],
    files: [
      osRelease({
        PRETTY_NAME: `Rocky Linux ${version} (imitated)`,
        NAME: 'Rocky Linux',
        VERSION_ID: version,
        ID: 'rocky',
        ID_LIKE: 'rhel centos fedora',
        PLATFORM_ID: `platform:el${release}`,
      }),
      // Debian's rpm has its database in the home directory.
      { path: 'etc/rpm/macros', content: '%_dbpath /var/lib/rpm\n' },
      { path: 'etc/dnf/vars/releasever', content: `${release}\n` },
      { path: 'etc/yum.repos.d/lab.repo', content: `[lab]\nname=lab\nbaseurl=file://${REPOSITORY}\ngpgcheck=0\n` },
      {
        path: 'usr/lib/sysctl.d/50-redhat.conf',
        content: 'net.ipv4.conf.default.rp_filter = 1\nnet.ipv4.conf.*.rp_filter = 1\n-net.ipv4.conf.all.rp_filter\n',
      },
      // NetworkManager ignores veth devices, and the link of a container is one.
      {
        path: 'etc/NetworkManager/conf.d/lab.conf',
        content: '[device-lab]\nmatch-device=interface-name:host0\nmanaged=1\n',
      },
    ],
    script: [
      addCloudUser(ROCKY_USER),
      SUDO_PATH,
      SERVICES,
      NO_LEGACY_IPTABLES,
      rpmPackages(release, RPMS),
      NO_DEBIAN,
    ].join('\n'),
  };
}

/** An RPM with a name of the RHEL family and the files of an installed Debian package. */
export interface RpmPackage {
  readonly name: string;
  readonly from: string;
  readonly provides?: string;
  /** If false, the files leave the system, and only the repository has them. */
  readonly isInstalled: boolean;
}

const WORK = '/tmp/rpm';

/**
 * Shell that builds the RPMs and their repository.
 * It enters installed ones in rpm's database, and deletes the files of the others.
 */
function rpmPackages(release: string, packages: readonly RpmPackage[]): string {
  const names = (isInstalled: boolean): readonly string[] =>
    packages.filter((each) => each.isInstalled === isInstalled).map(({ name }) => name);
  return [
    `mkdir -p ${WORK} ${REPOSITORY}`,
    shellFile('lab/systems/make-rpm.sh', { values: { WORK, REPOSITORY, RELEASE: release } }),
    ...packages.map(({ name, from, provides = name }) => command('make_rpm', name, from, provides)),
    `createrepo_c --quiet ${REPOSITORY}`,
    command('rpm', '--install', '--justdb', '--nodeps', ...names(true).map((name) => `${REPOSITORY}/${name}.rpm`)),
    `${command('cat', ...names(false).map((name) => `${WORK}/${name}.files`))} | xargs -d '\\n' rm -f`,
    `rm -rf ${WORK}`,
  ].join('\n');
}
