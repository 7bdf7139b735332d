import { addCloudUser, osRelease, REPOSITORY, type Traits } from './traits.ts';

export const UBUNTU_USER = 'ubuntu';

const CODE_NAMES = { '22.04': 'jammy', '24.04': 'noble', '26.04': 'resolute' } as const;

/** Nodes need these packages, and Ubuntu Server does not have them. */
const MISSING = ['conntrack', 'ebtables', 'haproxy', 'socat'] as const;

const INDEX_REPOSITORY = `cd ${REPOSITORY}
rm -rf partial lock
for f in *.deb; do
  dpkg-deb --field "$f"
  printf 'Filename: ./%s\\nSize: %s\\nSHA256: %s\\n\\n' "$f" "$(wc -c < "$f")" "$(sha256sum < "$f" | cut -d' ' -f1)"
done > Packages
chmod -R a+rX ${REPOSITORY}/..`;

/** ufw's unit runs, but the firewall is off until `ufw enable`. */
const SERVICES = `systemctl --quiet enable systemd-resolved.service ufw.service
ln -sf ../run/systemd/resolve/stub-resolv.conf /etc/resolv.conf`;

const SSH_BY_SOCKET = 'systemctl --quiet disable ssh.service\nsystemctl --quiet enable ssh.socket';

/**
 * Ubuntu 26.04 keeps GNU's cp, mv and rm. The other GNU programs have the prefix `gnu`,
 * and the original sudo is `sudo.ws`.
 */
const RUST_PROGRAMS = `for f in $(dpkg-query --listfiles coreutils | grep '^/usr/s\\?bin/.'); do
  name=\${f##*/}
  case $name in cp | mv | rm) continue ;; esac
  [ -e "/usr/lib/cargo/bin/coreutils/$name" ] || continue
  cp -a "$f" "\${f%/*}/gnu$name"
  cp -s --remove-destination "/usr/lib/cargo/bin/coreutils/$name" "$f"
done
mv /usr/bin/sudo /usr/bin/sudo.ws
ln -s /usr/lib/cargo/bin/sudo /usr/bin/sudo`;

/** Debian with the traits of Ubuntu Server that matter to a node. */
export function ubuntuLike(release: keyof typeof CODE_NAMES): Traits {
  const hasRust = release === '26.04';
  return {
    packages: [
      'systemd-resolved',
      'netplan.io',
      'ufw',
      'gawk',
      'zstd',
      ...(hasRust ? ['rust-coreutils', 'sudo-rs'] : []),
    ],
    without: MISSING,
    downloaded: MISSING,
    files: [
      osRelease({
        PRETTY_NAME: `Ubuntu ${release} LTS (imitated)`,
        NAME: 'Ubuntu',
        VERSION_ID: release,
        VERSION_CODENAME: CODE_NAMES[release],
        ID: 'ubuntu',
        ID_LIKE: 'debian',
        UBUNTU_CODENAME: CODE_NAMES[release],
      }),
      { path: 'etc/apt/sources.list.d/lab.list', content: `deb [trusted=yes] file:${REPOSITORY} ./\n` },
      {
        path: 'etc/sysctl.d/10-network-security.conf',
        content: 'net.ipv4.conf.default.rp_filter=2\nnet.ipv4.conf.all.rp_filter=2\n',
      },
    ],
    script: [
      INDEX_REPOSITORY,
      SERVICES,
      addCloudUser(UBUNTU_USER),
      ...(release === '22.04' ? [] : [SSH_BY_SOCKET]),
      ...(hasRust ? [RUST_PROGRAMS] : []),
    ].join('\n'),
  };
}
