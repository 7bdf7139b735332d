import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ensureEntry } from '../../src/artifacts/cache.ts';
import { hostDebianSources } from '../../src/lab/debian-sources.ts';
import { runConfined } from '../../src/lab/rootfs.ts';
import { sha256 } from '../../src/util/sha256.ts';

/** It depends on Debian's newest kernel. */
export const KERNEL_PACKAGE = 'linux-image-cloud-amd64';

/** Includes the packages that nodes need, because an emulated machine would install them for minutes. */
const PACKAGES = [
  'systemd-sysv,systemd-resolved,udev,dbus,netplan.io,openssh-server,sudo,e2fsprogs,fdisk',
  'cloud-init,cloud-guest-utils,grub-pc-bin,grub2-common,initramfs-tools,zstd',
  'iproute2,iptables,nftables,conntrack,socat,ethtool,ebtables,kmod,procps,ca-certificates,curl,haproxy',
].join(',');
const KERNEL_OPTIONS = 'console=ttyS0 quiet mitigations=off systemd.default_timeout_start_sec=600';

const FILES = {
  'etc/fstab': '/dev/vda1 / ext4 defaults 0 0\n',
  'etc/machine-id': '',
  // Only the seed, so that no metadata address is asked.
  'etc/cloud/cloud.cfg.d/99-test.cfg':
    'datasource_list: [NoCloud]\nlocale: false\napt: {preserve_sources_list: true}\n',
  'etc/default/grub': `GRUB_TIMEOUT=0\nGRUB_TERMINAL=serial\nGRUB_CMDLINE_LINUX="${KERNEL_OPTIONS}"\n`,
  // The machine makes the initramfs of its next kernel under emulation.
  'etc/initramfs-tools/conf.d/small': 'MODULES=list\nCOMPRESS=zstd\nCOMPRESSLEVEL=1\nRESUME=none\n',
  'etc/initramfs-tools/modules': 'virtio_pci\nvirtio_blk\next4\n',
  'etc/systemd/system.conf.d/test.conf': '[Manager]\nDefaultTimeoutStopSec=15s\nDefaultDeviceTimeoutSec=600s\n',
  // Debian keeps older kernels, but not always an older version of the package that depends on them.
  'tmp/older/DEBIAN/control':
    `Package: ${KERNEL_PACKAGE}\nVersion: 0\nArchitecture: amd64\n` +
    'Maintainer: tests <tests@example.com>\nDescription: an older version\n',
};

/** A hook of mmdebstrap, which gets the root as $1. The first menu names its kernel, so only update-grub changes it. */
const CUSTOMIZE = String.raw`set -e
cp -r files/. "$1"
apt() { program=$1; shift; APT_CONFIG="$MMDEBSTRAP_APT_CONFIG" "apt-$program" -o APT::Sandbox::User=root "$@"; }
older=$(apt cache pkgnames linux-image-6.1.0- | sed -n 's/^linux-image-\(.*-cloud-amd64\)$/\1/p' | sort -V | head -n 1)
newer=$(apt cache depends ${KERNEL_PACKAGE} | sed -n 's/^ *Depends: //p')
(cd updates && apt get download ${KERNEL_PACKAGE} "$newer")
(cd "$1/tmp" && apt get download "linux-image-$older")
chroot "$1" sh -ec 'dpkg-deb --build /tmp/older; dpkg -i /tmp/*.deb; rm -r /tmp/older /tmp/*.deb
  systemctl enable systemd-networkd
  systemctl disable haproxy e2scrub_reap e2scrub_all.timer apt-daily.timer apt-daily-upgrade.timer
  mkdir -p /boot/grub; cp -r /usr/lib/grub/i386-pc /boot/grub
  grub-mkimage -O i386-pc -o /boot/grub/i386-pc/core.img -p "(hd0,msdos1)/boot/grub" biosdisk part_msdos ext2'
printf '%s\n' "linux /boot/vmlinuz-$older root=/dev/vda1 ${KERNEL_OPTIONS}" "initrd /boot/initrd.img-$older" boot \
  > "$1/boot/grub/grub.cfg"`;

/** Needs no loop device: GRUB's first stage loads the second one from the sectors before the partition. */
const BUILD = String.raw`cd "$1"; mkdir updates; chmod -R u=rwX,go=rX files
mmdebstrap --variant=minbase --quiet --include=${PACKAGES} --customize-hook="$2" bookworm root $3
rm -f root/etc/ssh/ssh_host_* root/etc/hostname root/etc/apt/sources.list
ln -sf ../run/systemd/resolve/stub-resolv.conf root/etc/resolv.conf
truncate --size 2049M disk
echo 'start=2048, type=83, bootable' | sfdisk --quiet disk
mke2fs -q -F -t ext4 -i 65536 -E offset=1048576,nodiscard -d root disk 2048M
dd if=root/boot/grub/i386-pc/boot.img of=disk bs=440 count=1 conv=notrunc
dd if=root/boot/grub/i386-pc/core.img of=disk bs=512 seek=1 conv=notrunc
qemu-img convert -f raw -O qcow2 disk image.qcow2
rm -r --one-file-system root files disk
cd updates
for deb in *.deb; do
  dpkg-deb --field "$deb"
  printf 'Filename: ./%s\nSize: %s\nSHA256: %.64s\n\n' "$deb" "$(stat -c %s "$deb")" "$(sha256sum "$deb")"
done > Packages`;

interface DebianCloudImage {
  /** A disk in the publishers' form: qcow2, with a partition table, GRUB, cloud-init and an older kernel. */
  readonly image: string;
  /** An apt repository with the newest kernel. */
  readonly updates: string;
}

/** Builds the image from Debian's packages, unless the cache has it. */
export async function ensureDebianCloudImage(): Promise<DebianCloudImage> {
  const id = `test-cloud-image-${sha256(JSON.stringify([FILES, CUSTOMIZE, BUILD])).slice(0, 12)}`;
  const entry = await ensureEntry({ id, make: build }, { signal: new AbortController().signal });
  return { image: join(entry, 'image.qcow2'), updates: join(entry, 'updates') };
}

async function build(directory: string, signal: AbortSignal): Promise<void> {
  for (const [path, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(directory, 'files', path)), { recursive: true });
    writeFileSync(join(directory, 'files', path), text);
  }
  const sources = await hostDebianSources('bookworm', signal);
  await runConfined(['sh', '-ec', BUILD, 'sh', directory, CUSTOMIZE, sources === '' ? '' : '-'], sources, signal);
}
