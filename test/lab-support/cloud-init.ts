import { join } from 'node:path';
import { stringify } from 'yaml';
import { quote } from '../../src/shell/quote.ts';
import { installPackage } from './debian-packages.ts';
import { read } from './on-machine.ts';
import type { Machine } from './test-lab.ts';

/** The slow package writes this file at its end. */
export const PACKAGE_DONE = '/var/lib/slow-package-done';

/** Only the local seed, so that no metadata address is asked. No module touches disks, which are the host's. */
const SETTINGS = {
  datasource_list: ['NoCloud'],
  network: { config: 'disabled' },
  disable_root: false,
  ssh_genkeytypes: ['ed25519'],
  users: [],
  cloud_init_modules: ['write_files', 'update_etc_hosts', 'ssh'],
  cloud_config_modules: ['runcmd'],
  cloud_final_modules: ['package-update-upgrade-install', 'scripts-user', 'power-state-change'],
};

/** Like an upgrade of OpenSSH, it holds dpkg's lock and restarts sshd. It is the machine's only source of packages. */
const SLOW_PACKAGE = `mkdir -p /srv/slow/package/DEBIAN; cd /srv/slow
printf '%s\\n' 'Package: slow' 'Version: 1' 'Architecture: all' 'Maintainer: tests' 'Description: slow' \\
  > package/DEBIAN/control
printf '%s\\n' '#!/bin/sh' 'sleep 25' 'systemctl restart ssh' 'touch ${PACKAGE_DONE}' > package/DEBIAN/postinst
chmod 755 package/DEBIAN/postinst
dpkg-deb --build --root-owner-group package slow.deb
{ dpkg-deb -f slow.deb; echo 'Filename: ./slow.deb'; echo "Size: $(stat -c %s slow.deb)"
  echo "SHA256: $(sha256sum < slow.deb | cut -d' ' -f1)"; } > Packages
rm -f /etc/apt/sources.list.d/*
echo 'deb [trusted=yes] file:/srv/slow ./' > /etc/apt/sources.list`;

/**
 * Makes the next boot a first one, with Debian's cloud-init. The machine gets a host key that not even the lab knows.
 */
export async function seedCloudInit(machine: Machine, directory: string, userData: object = {}): Promise<void> {
  const seed = '/var/lib/cloud/seed/nocloud';
  const files = {
    '/etc/cloud/cloud.cfg.d/99-lab.cfg': stringify(SETTINGS),
    [`${seed}/meta-data`]: stringify({ 'instance-id': machine.name, 'local-hostname': machine.name }),
    [`${seed}/user-data`]: `#cloud-config\n${stringify({ packages: ['slow'], manage_etc_hosts: true, ...userData })}`,
    '/etc/dpkg/dpkg.cfg.d/quick': 'force-unsafe-io\n',
  };
  const writes = Object.entries(files).map(([path, text]) => `printf %s ${quote(text)} > ${path}`);
  await read(machine, ['set -e', `mkdir -p ${seed} /etc/cloud/cloud.cfg.d`, ...writes, SLOW_PACKAGE].join('\n'));
  await installPackage(machine, 'cloud-init', join(directory, machine.name), { deadlineMs: 600_000 });
}
