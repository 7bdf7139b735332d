import { plainLine } from '../diagnosis/plain-line.ts';
import { COMPLETE_MARK } from '../observe/host-script.ts';
import { linesOf, unreadable } from '../observe/sections.ts';
import { AppError } from '../../errors/app-error.ts';
import { EXIT_ON_SIGNAL } from '../../shell/signals.ts';

export type PackageManager = 'apt' | 'dnf';

/** One package that an update installs. */
export interface PackageUpdate {
  /** As the package manager takes it: `libc6:i386`, or `glibc.x86_64`. */
  readonly name: string;
  /** Absent for a new package. */
  readonly from?: string;
  readonly to: string;
  /** dnf installs it because another one needs it. */
  readonly isDependency?: true;
}

export interface OsUpdates {
  readonly manager: PackageManager;
  readonly packages: readonly PackageUpdate[];
  /** Packages with a newer version that apt does not install. */
  readonly keptBack: readonly string[];
  /** Messages about sources that did not answer. The list may then be incomplete. */
  readonly deadSources: readonly string[];
  /** Programs that reboot the machine by themselves. */
  readonly rebooters: readonly string[];
}

const ENVIRONMENT =
  'export LC_ALL=C DEBIAN_FRONTEND=noninteractive PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
/** Without any source, apt finds no update and succeeds. */
const NO_SOURCE = '#sourceless';
const KURED = `! grep -qsx kured /proc/[0-9]*/comm || echo '#rebooter kured'`;

/**
 * Updates a copy of the lists, so that a plan does not change what apt would install there. Without Error-Mode, apt-get
 * update succeeds although no mirror answers. An upgrade with new packages installs new kernels, and removes nothing.
 */
const APT = `${ENVIRONMENT}
${KURED}
! apt-config dump | grep -qiE '^Unattended-Upgrade::Automatic-Reboot "(true|yes|1)"' \
|| echo '#rebooter unattended-upgrades'
lists=$(mktemp -d /var/tmp/kubewright-lists.XXXXXX) || exit 1
trap 'rm -rf "$lists"' EXIT; ${EXIT_ON_SIGNAL}
chmod 755 "$lists"; umask 022
find /var/lib/apt/lists -maxdepth 1 -type f ! -name lock -exec cp -p -t "$lists" {} +
set -- -o "Dir::State::Lists=$lists" -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache=
said=$(apt-get update -q "$@" -o APT::Update::Error-Mode=any 2>&1) \
|| printf '%s\\n' "$said" | grep '^E: ' | sed 's/^E:/#dead/'
apt-get indextargets --no-release-info 'Created-By: Packages' | grep -q . || echo '${NO_SOURCE}'
apt-get upgrade --simulate --with-new-pkgs "$@" 2>&1 && echo '${COMPLETE_MARK}'
:`;

/** dnf has no simulation. It prints the transaction, and fails because the answer is no. */
const DNF = `${ENVIRONMENT}
${KURED}
! grep -qsE '^reboot *= *when' /etc/dnf/automatic.conf || echo '#rebooter dnf-automatic'
dnf repolist --quiet --enabled | grep -q . || echo '${NO_SOURCE}'
list() { said=$(dnf upgrade --refresh --assumeno --setopt=install_weak_deps=False \
"--setopt=*.skip_if_unavailable=$1" 2>&1) || printf '%s\\n' "$said" | grep -q '^Operation aborted'; }
list False || { printf '%s\\n' "$said" | grep '^Error: Failed to download' | sed 's/^Error:/#dead/'; list True; } \
|| { printf '%s\\n' "$said"; exit 0; }
rpm -qa --qf '#has %{NAME}.%{ARCH} %|EPOCH?{%{EPOCH}:}:{}|%{VERSION}-%{RELEASE}\\n'
printf '%s\\n%s\\n' "$said" '${COMPLETE_MARK}'`;

/** Shell that lists the available updates. It installs nothing. */
export const UPDATES_SCRIPTS: Readonly<Record<PackageManager, string>> = { apt: APT, dnf: DNF };

const NAME = /^[A-Za-z\d][\w+.:-]{0,199}$/;
const VERSION = /^[A-Za-z\d][\w+.:~^-]{0,199}$/;

/** Throws if the package manager has failed or has no source, or if the answer contains something that is not a package. */
export function parseOsUpdates(manager: PackageManager, answer: string): OsUpdates {
  const lines = linesOf(answer);
  const marked = (mark: string): readonly string[] =>
    lines.flatMap((line) => (line.startsWith(`#${mark} `) ? [line.slice(mark.length + 2)] : []));
  if (lines.includes(NO_SOURCE))
    throw new AppError(
      'remote-failed',
      `${manager} has no package source, so it cannot know of any update. Add a mirror`,
    );
  if (lines.at(-1) !== COMPLETE_MARK)
    throw new AppError(
      'remote-failed',
      `${manager} could not list the updates: ${lines.slice(-2).map(plainLine).join(' ')}`,
    );
  const packages = manager === 'apt' ? aptUpdates(lines) : dnfUpdates(lines, marked('has'));
  const odd = packages.find(
    ({ name, from = '0', to }) => !NAME.test(name) || name.endsWith('-') || !VERSION.test(from) || !VERSION.test(to),
  );
  if (odd !== undefined) throw unreadable(`${plainLine(`${odd.name} ${odd.to}`)} is not a package with its version`);
  return {
    manager,
    packages,
    keptBack: keptBackIn(answer),
    deadSources: marked('dead').slice(0, 5).map(plainLine),
    rebooters: marked('rebooter').slice(0, 5).map(plainLine),
  };
}

function keptBackIn(answer: string): readonly string[] {
  const [, names = ''] = /^The following packages have been kept back:\n((?: .*\n)+)/m.exec(answer) ?? [];
  return names.split(/\s+/).filter((name) => NAME.test(name));
}

/**
 * `Inst NAME [OLD] (NEW SOURCES [ARCH])`. A package that an interrupted installation has unpacked
 * appears only with `Conf`.
 */
function aptUpdates(lines: readonly string[]): readonly PackageUpdate[] {
  const updates = new Map<string, PackageUpdate>();
  for (const line of lines.filter((each) => /^(Inst|Conf) /.test(each))) {
    const [, name = line, from, to = ''] = /^\w+ (\S+) (?:\[(\S+)\] )?\((\S+) /.exec(line) ?? [];
    if (!updates.has(name)) updates.set(name, { name, ...(from !== undefined && { from }), to });
  }
  return [...updates.values()];
}

/**
 * The table has the columns name, architecture, version, repository and size.
 * A long value continues the row in the next line, which is indented further.
 */
function dnfUpdates(lines: readonly string[], installed: readonly string[]): readonly PackageUpdate[] {
  const versions = new Map(installed.map((line) => line.split(' ') as [string, string]));
  const sections = lines.join('\n').split(/^(?=\S)/m);
  return sections.flatMap((section) => {
    const [heading = '', ...rest] = section.split('\n');
    if (!/^(Upgrading|Installing)[\w /]*:$/.test(heading)) return [];
    const rows = rest.join('\n').split(/^ (?=\S)/m);
    return rows.slice(1).map((row): PackageUpdate => {
      const [short = '', architecture = '', to = ''] = row.trim().split(/\s+/);
      const name = `${short}.${architecture}`;
      const from = versions.get(name);
      return {
        name,
        ...(from !== undefined && { from }),
        to,
        ...(heading.includes('dependencies') && { isDependency: true }),
      };
    });
  });
}
