import { runProgram } from '../process/run-program.ts';
import type { Architecture } from '../catalogue/architectures.ts';
import { imageBaseSuite } from './artifact.ts';
import { unpackingFor } from './cross-build.ts';

export interface ImageBaseBuild {
  readonly architecture: Architecture;
  readonly output: string;
  readonly scratch: string;
  readonly signal: AbortSignal;
  readonly onProgress: (detail: string) => void;
}

/**
 * BusyBox provides the shell and the `cp` that flannel's manifest uses.
 * Upstream's images are based on Alpine, which has it too.
 */
const packages = ['iptables', 'nftables', 'conntrack', 'iproute2', 'kmod', 'busybox-static'] as const;
const shellCommands = [
  'sh',
  'cp',
  'mv',
  'ls',
  'cat',
  'mkdir',
  'rm',
  'ln',
  'chmod',
  'sleep',
  'grep',
  'sed',
  'test',
  'true',
] as const;
/** These links are normally made by maintainer scripts, as Debian's alternatives. No maintainer scripts run here. */
const firewallCommands = [
  'iptables',
  'iptables-save',
  'iptables-restore',
  'ip6tables',
  'ip6tables-save',
  'ip6tables-restore',
] as const;

/**
 * Removes files that no program in the layer reads.
 * Licences stay, and so do files that mmdebstrap itself removes at its end.
 */
const removal = [
  'find usr/share -type f ! -path "usr/share/doc/*/copyright" -delete',
  'find usr/share -type l -delete',
  'find usr/share -depth -type d -empty -delete',
  'rm -rf usr/lib/*/gconv usr/lib/*/audit usr/lib/*/perl* usr/lib/tmpfiles.d usr/lib/systemd lib/systemd',
  'rm -rf etc/init.d etc/default etc/pam.d etc/security usr/include boot home media mnt opt srv',
  'rm -f usr/lib/*/libmvec* lib/*/libmvec*',
] as const;

/**
 * Makes the owner of apt's folders the same everywhere. Otherwise, it depends on whether apt's own user can reach them.
 */
const aptOptions = ['APT::Sandbox::User "root"'] as const;

/** Everything that the layer is made from. This is part of the cache id. */
export const imageBaseRecipe = {
  suite: imageBaseSuite,
  packages,
  shellCommands,
  firewallCommands,
  removal,
  aptOptions,
} as const;

/**
 * Makes the layer as a tar archive from Debian packages, which are verified with Debian's archive keys.
 * They are unpacked, not installed.
 */
export async function buildImageBase({
  architecture,
  output,
  scratch,
  signal,
  onProgress,
}: ImageBaseBuild): Promise<void> {
  const links = [
    ...shellCommands.map((name) => `ln -sf busybox bin/${name}`),
    ...firewallCommands.map((name) => `ln -sf xtables-nft-multi usr/sbin/${name}`),
    'mkdir -p tmp run && chmod 1777 tmp',
  ];
  const hook = ['cd "$1"', ...removal, ...links].join(' && ');
  const options = [
    ...unpackingFor(architecture),
    '--skip=output/dev',
    '--format=tar',
    `--include=${packages.join(',')}`,
    ...aptOptions.map((option) => `--aptopt=${option}`),
    `--extract-hook=${hook}`,
  ];
  await runProgram('mmdebstrap', [...options, imageBaseSuite, output], {
    env: { SOURCE_DATE_EPOCH: '0', ...ownTemporary(scratch) },
    signal,
    onLine: (line) => tell(line, onProgress),
  });
}

function tell(line: string, onProgress: (detail: string) => void): void {
  const detail = /^I: (?!running --extract-hook)(.*)$/.exec(line)?.[1];
  if (detail !== undefined) onProgress(detail);
}

/**
 * Root uses kubewright's scratch directory, so that a killed run leaves nothing elsewhere.
 * For other users, mmdebstrap runs in a user namespace, which may not reach that directory.
 */
function ownTemporary(scratch: string): Readonly<Record<string, string>> {
  return process.getuid?.() === 0 ? { TMPDIR: scratch } : {};
}
