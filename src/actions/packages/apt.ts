import { command, quote } from '../../shell/quote.ts';
import { BLOB_DIR, STATE_DIR } from '../../shell/remote-paths.ts';
import { OWN_WORDS } from '../../util/own-words.ts';
import type { BlobRef } from '../kind.ts';
import type { PackageManagerShell } from './package-manager.ts';
import type { PackageUpdate } from '../../facts/machine/os-updates.ts';

/** How long to wait for other installations, such as the one at the first boot. */
const LOCK_SECONDS = 300;
const LOCK = ['-o', `DPkg::Lock::Timeout=${LOCK_SECONDS}`];
const INSTALL = ['apt-get', 'install', '-y', '-q', '--no-install-recommends', ...LOCK];

/** Without these, dpkg asks about an edited configuration file, gets no answer, and stops halfway. */
const KEEP_FILES = ['--force-confdef', '--force-confold'];
const APT_KEEPS_FILES = KEEP_FILES.flatMap((option) => ['-o', `Dpkg::Options::=${option}`]);
const CONFIGURE = `kw_apt ${command('dpkg', '--configure', '-a', ...KEEP_FILES)}`;

/** If apt must upgrade a dependency, it would also upgrade all other packages that are built from the same source. */
const ONLY_NEEDED = ['--no-upgrade', '-o', 'APT::Get::Upgrade-By-Source-Package=false'];
const INSTALL_MISSING = [...INSTALL, ...ONLY_NEEDED, ...APT_KEEPS_FILES];

const REPOSITORY = `${STATE_DIR}/packages`;

/**
 * apt uses only the unpacked archive as a source and keeps nothing of it.
 * The machine's own sources and lists do not change.
 */
const ARCHIVE_ONLY = [
  [
    '-o',
    `Dir::Etc::SourceList=${REPOSITORY}/sources.list`,
    '-o',
    'Dir::Etc::SourceParts=/dev/null',
    '-o',
    `Dir::State::Lists=${REPOSITORY}/lists`,
  ],
  // The archive has no signature. The host compared it with its digest when it arrived, and only root can read it.
  ['-o', 'Dir::Cache::pkgcache=', '-o', 'Dir::Cache::srcpkgcache=', '-o', 'APT::Sandbox::User=root'],
].flat();

/**
 * debconf asks no questions. needrestart, which Ubuntu servers have, asks none either,
 * and restarts no other software's services.
 */
const SILENT = 'export DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=l';

/**
 * `kw_apt COMMAND...`: runs the command again while another apt holds a lock. apt itself waits only for dpkg's lock,
 * not for those of its lists and archives. `dpkg --configure` waits for none.
 */
const APT = `kw_apt() {
  end=$(($(date +%s) + ${LOCK_SECONDS}))
  while :; do
    status=0; said=$("$@" 2>&1) || status=$?
    case $said in *'E: Could not get lock'* | *'E: Unable to lock'* | *'locked by another process'*) ;; *) end=0 ;; esac
    if [ "$status" = 0 ] || [ "$(date +%s)" -ge "$end" ]; then printf '%s\\n' "$said"; return "$status"; fi
    printf '${OWN_WORDS}another apt is running, waiting up to ${LOCK_SECONDS} s for it\\n'; sleep 1
  done
}`;

function installFromArchive({ sha256 }: BlobRef): readonly string[] {
  const install = `kw_apt ${command(...INSTALL_MISSING, ...ARCHIVE_ONLY)} "$@"`;
  const blob = `${BLOB_DIR}/${sha256}`;
  return [
    APT,
    `rm -rf ${REPOSITORY}; mkdir -p ${REPOSITORY}/lists/partial`,
    command('tar', '-xf', blob, '-C', REPOSITORY, '--no-same-owner'),
    `echo ${quote(`deb [trusted=yes] file:${REPOSITORY} ./`)} > ${REPOSITORY}/sources.list`,
    `kw_apt ${command('apt-get', 'update', '-q', ...ARCHIVE_ONLY)}`,
    `${install} || { ${CONFIGURE}; ${install}; }`,
    command('rm', '-rf', REPOSITORY, blob),
  ];
}

/**
 * Completes an installation that a power cut interrupted, and updates the package lists, which may be old or missing.
 * One dead source makes `apt-get update` fail, although it has fetched all other lists.
 * So only the installation shows whether the packages are available.
 */
function installFromMirror(): readonly string[] {
  const install = `kw_apt ${command(...INSTALL_MISSING)} "$@"`;
  return [APT, `${install} || { ${CONFIGURE}; kw_apt apt-get update -q || :; ${install}; }`];
}

const updateCommand = (packages: readonly PackageUpdate[], ...options: readonly string[]): string =>
  command(...INSTALL, '--no-remove', ...options, ...packages.map(({ name, to }) => `${name}=${to}`));

/**
 * apt-get install marks packages as wanted by a person, and autoremove would then keep old kernels forever.
 * So the marks come back, also after a failure.
 */
function update(packages: readonly PackageUpdate[]): readonly string[] {
  return [
    SILENT,
    APT,
    `${CONFIGURE} || :`,
    'apt-mark showmanual > "$KW_IN/manual"',
    `ended=0; kw_apt ${updateCommand(packages, ...APT_KEEPS_FILES)} || ended=$?`,
    `${command('printf', '%s\\n', ...packages.map(({ name }) => name))} | ` +
      'grep -vxFf "$KW_IN/manual" | xargs -r apt-mark auto > /dev/null || :',
    'exit "$ended"',
  ];
}

const LIST = command('dpkg-query', '-W', '-f', '${db:Status-Status} ${binary:Package} ${Version}\\n');

export const aptManager: PackageManagerShell = {
  isInstalled: (name) =>
    `[ "$(${command('dpkg-query', '-W', '-f', '${db:Status-Status}', name)} 2>/dev/null)" = installed ]`,
  listInstalled: `${LIST} | sed -E '/^(config-files|not-installed) /d; s/^[^ ]+ //'`,
  installCommand: (names) => command(...INSTALL, '--no-upgrade', ...names),
  install: (from) => [SILENT, ...(from === undefined ? installFromMirror() : installFromArchive(from))],
  // apt-get downloads nothing while an installation is interrupted.
  download: (packages) => [
    SILENT,
    APT,
    'kw_apt apt-get update -q || :',
    `[ -z "$(ls /var/lib/dpkg/updates)" ] || ${CONFIGURE} || :`,
    `kw_apt ${updateCommand(packages, '--download-only')}`,
  ],
  updateCommand,
  update,
};
