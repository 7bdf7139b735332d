/** The newest cloud image of a release, in the format qcow2. */
export interface CloudImage {
  readonly host: string;
  readonly folder: string;
  readonly file: string;
  /** The list of digests in the same folder. */
  readonly sums: string;
  /** The user in the cluster file. */
  readonly user: string;
  /** It enforces SELinux, and has some kernel modules in a separate package. */
  readonly isRhelFamily: boolean;
  /** Whether its programs need a processor with x86-64-v3. */
  readonly needsAvx2: boolean;
}

function ubuntu(release: string): CloudImage {
  return {
    host: 'cloud-images.ubuntu.com',
    folder: `releases/${release}/release`,
    file: `ubuntu-${release}-server-cloudimg-amd64.img`,
    sums: 'SHA256SUMS',
    user: 'ubuntu',
    isRhelFamily: false,
    needsAvx2: false,
  };
}

function rocky(release: number): CloudImage {
  return {
    host: 'dl.rockylinux.org',
    folder: `pub/rocky/${release}/images/x86_64`,
    file: `Rocky-${release}-GenericCloud-Base.latest.x86_64.qcow2`,
    sums: 'CHECKSUM',
    user: 'rocky',
    isRhelFamily: true,
    needsAvx2: release >= 10,
  };
}

function almaLinux(release: number): CloudImage {
  return {
    host: 'repo.almalinux.org',
    folder: `almalinux/${release}/cloud/x86_64/images`,
    file: `AlmaLinux-${release}-GenericCloud-latest.x86_64.qcow2`,
    sums: 'CHECKSUM',
    user: 'almalinux',
    isRhelFamily: true,
    needsAvx2: release >= 10,
  };
}

export const cloudImages = {
  'ubuntu-22.04': ubuntu('22.04'),
  'ubuntu-24.04': ubuntu('24.04'),
  'ubuntu-26.04': ubuntu('26.04'),
  'rocky-9': rocky(9),
  'rocky-10': rocky(10),
  'almalinux-9': almaLinux(9),
  'almalinux-10': almaLinux(10),
} as const;

export type CloudSystem = keyof typeof cloudImages;

export function isCloudSystem(system: string): system is CloudSystem {
  return Object.hasOwn(cloudImages, system);
}

/** The URL without `https://`. Mirrors and lists of digests use this form. */
export function imageAddress({ host, folder, file }: CloudImage): string {
  return `${host}/${folder}/${file}`;
}
