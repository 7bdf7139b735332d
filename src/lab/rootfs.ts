import { access, chmod, mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { ensureEntry } from '../artifacts/cache.ts';
import { AppError } from '../errors/app-error.ts';
import { runProgram } from '../process/run-program.ts';
import { command } from '../shell/quote.ts';
import { canonicalJson } from '../util/canonical-json.ts';
import { sha256 } from '../util/sha256.ts';
import { hostDebianSources } from './debian-sources.ts';
import type { LabRun } from './lab-lock.ts';
import { DEFAULT_SYSTEM, describeSystem, type BuiltSystem, type SystemDescription } from './lab-systems.ts';
import { PREPARE_SCRIPT_FILE, PREPARE_UNIT_NAME, ROOTFS_FILES, type RootfsFile } from './rootfs-files.ts';
import { REPOSITORY, type Traits } from './systems/traits.ts';

/** Includes udev. Without it, networkd waits forever, because /sys is writable in the machines. */
const PACKAGES = [
  'systemd-sysv',
  'udev',
  'dbus',
  'openssh-server',
  'sudo',
  'iproute2',
  'iptables',
  'nftables',
  'conntrack',
  'socat',
  'ethtool',
  'ebtables',
  'kmod',
  'procps',
  'ca-certificates',
  'curl',
  'iputils-ping',
  'haproxy',
] as const;
/** These files belong to the build host or to one machine, or are useless in a network without internet access. */
const REMOVED = ['etc/hostname', 'etc/resolv.conf', 'etc/apt/sources.list'] as const;
const ENABLED_UNITS = [PREPARE_UNIT_NAME, 'systemd-networkd.service'] as const;
/** kubewright runs HAProxy with its own unit. The other units need disks or internet access. */
const DISABLED_UNITS = [
  'haproxy.service',
  'e2scrub_reap.service',
  'e2scrub_all.timer',
  'apt-daily.timer',
  'apt-daily-upgrade.timer',
] as const;
const OPTIONS = ['--variant=minbase', '--quiet'] as const;
/**
 * mmdebstrap mounts /proc and /sys of this host in the directory that it builds. In separate namespaces, these mounts
 * end with its last process. All its processes end with kubewright, even if kubewright is killed.
 * So no files are deleted through such a mount, and no build continues alone.
 */
const CONFINED = [
  'setpriv',
  '--pdeathsig',
  'KILL',
  'unshare',
  '--mount',
  '--propagation',
  'private',
  '--pid',
  '--fork',
  '--kill-child',
  '--mount-proc',
] as const;
/** dpkg needs root's programs, which are not in the path of `su`. */
const BUILD_ENVIRONMENT = { PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin` } as const;
const SCRIPT_ENVIRONMENT = ['PATH=/usr/sbin:/usr/bin', 'HOME=/root', 'LC_ALL=C.UTF-8', 'SYSTEMD_OFFLINE=1'] as const;
const SCRIPT_START = 'umask 022\nmount -t proc proc /proc';
const DIGEST_LENGTH = 12;
const DETAIL_LINES = 20;

/** Which root filesystem a machine needs. */
export interface RootfsChoice {
  readonly system: BuiltSystem;
  readonly isVm: boolean;
  /** More than the system has by itself. */
  readonly extras?: Traits;
}

/** The id contains a digest of the recipe, so that each recipe has its own cache entry. */
export function rootfsId(choice: RootfsChoice = { system: DEFAULT_SYSTEM, isVm: false }): string {
  const { suite, traits } = describeSystem(choice.system);
  const added = traitsOf(choice);
  const recipe = {
    SUITE: suite,
    PACKAGES,
    REMOVED,
    ENABLED_UNITS,
    DISABLED_UNITS,
    OPTIONS,
    ROOTFS_FILES,
    PREPARE_SCRIPT_FILE,
    ...(added.length > 0 && { added }),
  };
  return (
    `lab-rootfs-${traits ? choice.system : suite}` +
    `${choice.isVm ? '-vm' : ''}-${sha256(canonicalJson(recipe)).slice(0, DIGEST_LENGTH)}`
  );
}

function traitsOf({ system, isVm, extras }: RootfsChoice): readonly Traits[] {
  const description = describeSystem(system);
  return [isVm ? vmTraits(description) : undefined, description.traits, extras].filter((each) => each !== undefined);
}

/**
 * The directory of the root filesystem that all machines share. It is built if the cache does not have it.
 * Nothing may ever write to it.
 */
export async function ensureRootfs(choice: RootfsChoice, { signal, onProgress }: LabRun): Promise<string> {
  const tell = (message: string): void => onProgress?.({ message });
  const make = async (directory: string): Promise<void> => {
    tell(`building the root filesystem of ${choice.system}${choice.isVm ? ' with a kernel' : ''} (a minute or two)`);
    await makeRootfs(join(directory, 'rootfs'), choice, signal);
  };
  return join(await ensureEntry({ id: rootfsId(choice), make }, { signal, onProgress: tell }), 'rootfs');
}

async function makeRootfs(directory: string, choice: RootfsChoice, signal: AbortSignal): Promise<void> {
  const { suite } = describeSystem(choice.system);
  const added = traitsOf(choice);
  const sources = await hostDebianSources(suite, signal);
  await runConfined(
    ['mmdebstrap', ...OPTIONS, ...packageOptions(added), suite, directory, ...(sources === '' ? [] : ['-'])],
    sources,
    signal,
  );
  await finishRootfs(directory, signal);
  for (const { files, script } of added) {
    await writeFiles(directory, files);
    await runConfined(
      [
        'chroot',
        directory,
        '/usr/bin/env',
        '-i',
        ...SCRIPT_ENVIRONMENT,
        '/bin/sh',
        '-ec',
        `${SCRIPT_START}\n${script}`,
      ],
      '',
      signal,
    );
  }
}

function packageOptions(added: readonly Traits[]): readonly string[] {
  const left = new Set(added.flatMap(({ without = [] }) => without));
  const packages = [...PACKAGES.filter((name) => !left.has(name)), ...added.flatMap((traits) => traits.packages)];
  const downloaded = added.flatMap((traits) => traits.downloaded ?? []);
  // A hook gets the directory as $1. With this configuration, apt of this host works on that directory.
  const download =
    'APT_CONFIG="$MMDEBSTRAP_APT_CONFIG" apt-get install --quiet --yes --download-only ' +
    `-o APT::Sandbox::User=root -o "Dir::Cache::archives=$1${REPOSITORY}"`;
  const hook = `--customize-hook=mkdir -p "$1${REPOSITORY}/partial" && ${download} ${command(...downloaded)}`;
  return [`--include=${packages.join(',')}`, ...(downloaded.length > 0 ? [hook] : [])];
}

/** Runs a part of a build in its own namespaces. Throws `artifact-failed`. */
export async function runConfined(argv: readonly string[], stdin: string, signal: AbortSignal): Promise<void> {
  const [program, ...confinement] = CONFINED;
  await runProgram(program, [...confinement, ...argv], { stdin, signal, env: BUILD_ENVIRONMENT }).catch(
    (cause: unknown) => {
      throw explained(cause);
    },
  );
}

async function writeFiles(directory: string, files: readonly RootfsFile[]): Promise<void> {
  for (const { path, content } of files) {
    await mkdir(dirname(join(directory, path)), { recursive: true });
    await writeFile(join(directory, path), content, { mode: 0o644 });
  }
}

async function finishRootfs(directory: string, signal: AbortSignal): Promise<void> {
  for (const path of REMOVED) await rm(join(directory, path), { force: true });
  await writeFiles(directory, [...ROOTFS_FILES, PREPARE_SCRIPT_FILE]);
  await chmod(join(directory, PREPARE_SCRIPT_FILE.path), 0o755);
  await removeHostKeys(directory, signal);
  await runProgram('systemctl', [`--root=${directory}`, '--quiet', 'enable', ...ENABLED_UNITS], { signal });
  await runProgram('systemctl', [`--root=${directory}`, '--quiet', 'disable', ...(await presentUnits(directory))], {
    signal,
  });
}

/** Not every release has all of the units to disable. */
async function presentUnits(directory: string): Promise<readonly string[]> {
  const installed = new Set(
    (
      await Promise.all(
        ['usr/lib/systemd/system', 'lib/systemd/system'].map((units) => readdir(join(directory, units))),
      )
    ).flat(),
  );
  return DISABLED_UNITS.filter((unit) => installed.has(unit));
}

/**
 * Debian's package creates host keys during its installation. Machines with the same keys could not be distinguished.
 */
async function removeHostKeys(directory: string, signal: AbortSignal): Promise<void> {
  await runProgram('find', [join(directory, 'etc/ssh'), '-name', 'ssh_host_*', '-delete'], { signal });
}

function explained(cause: unknown): unknown {
  if (!(cause instanceof AppError) || cause.code !== 'program-failed') return cause;
  return new AppError('artifact-failed', 'the root filesystem of the machines could not be built', {
    hint: 'check the package sources of this host (/etc/apt) and its network, then run the command again',
    details: cause.details.slice(-DETAIL_LINES),
    retry: 'safe',
    cause,
  });
}

/**
 * Throws if the cache no longer has the root filesystem of an existing lab,
 * because its machines cannot start without it.
 */
export async function requireRootfs(lab: string, rootfs: string): Promise<void> {
  await access(rootfs).catch((cause: unknown) => {
    throw new AppError('lab-failed', `root filesystem ${rootfs} of lab ${lab} is missing`, {
      hint: `remove the lab with: kubewright lab down --name ${lab}`,
      cause,
    });
  });
}

/**
 * Additions to a root filesystem from which virtual machines start.
 * They have their own kernel, so they need no preparation of cgroups.
 */
function vmTraits({ hasAppArmor }: SystemDescription): Traits {
  return {
    packages: ['linux-image-cloud-amd64', ...(hasAppArmor ? ['apparmor'] : [])],
    files: [],
    script: `systemctl --quiet disable ${PREPARE_UNIT_NAME}`,
  };
}
