import type { RootfsFile } from '../rootfs-files.ts';

/** The differences between a root filesystem and the lab's plain Debian. */
export interface Traits {
  /** Debian packages to add. */
  readonly packages: readonly string[];
  /** Packages of the lab's plain Debian to leave out. */
  readonly without?: readonly string[];
  /** Debian packages that are only downloaded, with their missing dependencies, into `REPOSITORY`. */
  readonly downloaded?: readonly string[];
  readonly files: readonly RootfsFile[];
  /** Shell that runs in the root filesystem after the packages and files are there. */
  readonly script: string;
}

/** Lab machines reach no mirror. A system that lacks packages for nodes has them in a repository on its own disk. */
export const REPOSITORY = '/var/lib/kubewright-lab/packages';

/** The id of the login user of an imitated system. */
export const USER_ID = 1000;

/** Shell that adds the user of a cloud image, who may use sudo without a password. */
export function addCloudUser(user: string): string {
  return `useradd --create-home --uid ${USER_ID} --shell /bin/bash ${user}
echo '${user} ALL=(ALL) NOPASSWD:ALL' > /etc/sudoers.d/90-cloud-init-users
chmod 440 /etc/sudoers.d/90-cloud-init-users`;
}

/** The file os-release(5). `/etc/os-release` is a link to it. */
export function osRelease(fields: Readonly<Record<string, string>>): RootfsFile {
  const lines = Object.entries(fields).map(([name, value]) => `${name}="${value}"\n`);
  return { path: 'usr/lib/os-release', content: lines.join('') };
}
