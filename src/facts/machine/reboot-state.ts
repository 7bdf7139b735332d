import { linesOf } from '../observe/sections.ts';
import { VIRTUAL_ADDRESS_UNIT } from '../kubernetes-paths.ts';

/** Packages for which `os update` has decided on a reboot, one a line. Like all of /run, it ends with the reboot. */
export const REBOOT_WANTED = '/run/kubewright/reboot-required';
/** Exists from the moment at which kubewright has asked systemd for a reboot. */
export const REBOOTING = '/run/kubewright/rebooting';

/**
 * Annotation of a node that `node reboot` was asked to reboot, until the run ends: `BOOT_ID SECONDS`.
 * A node with another boot ID has had its reboot. The seconds are the Unix time of the last run.
 */
export const REBOOT_ANNOTATION = 'kubewright.dev/reboot';

export interface RebootState {
  /** Packages and kernels that take effect only after a reboot. Empty if the machine needs none. */
  readonly reasons: readonly string[];
  readonly isRebooting: boolean;
}

/** The packages for which RHEL's needs-restarting asks for a reboot. Minimal systems lack that program. */
const CORE_RPMS = 'kernel-core kernel-rt-core glibc linux-firmware microcode_ctl systemd dbus dbus-broker dbus-daemon';
const CORE_DEBS = 'linux-image-.*|linux-firmware|libc6|systemd|dbus|dbus-broker|dbus-daemon|(intel|amd64)-microcode';
/** Their packages restart only their own units, not those of kubewright. */
const OF_OWN_UNITS = 'haproxy|keepalived';
const CORE_PACKAGE = new RegExp(`^(${CORE_RPMS.replaceAll(' ', '|')}|${CORE_DEBS}|${OF_OWN_UNITS})([:.][a-z]\\w*)?$`);

/**
 * Whether running programs keep the old version of this package until a reboot. Debian has no marker for most of them.
 */
export const needsReboot = (name: string): boolean => CORE_PACKAGE.test(name);

/**
 * Defines `kw_reboot_reasons`, which prints one word a line. It compares times, not versions: a machine that boots an
 * older kernel on purpose would otherwise need reboots forever. A container starts later than its kernel, so the start
 * of its first process counts. /proc has it in hundredths of a second.
 */
export const REBOOT_REASONS = `kw_reboot_reasons() {
  booted=$(($(sed -n 's/^btime //p' /proc/stat) + $(sed 's/.*) //' /proc/1/stat | cut -d' ' -f20) / 100))
  [ ! -e /run/reboot-required ] || grep . /run/reboot-required.pkgs 2> /dev/null || echo /run/reboot-required
  [ ! -e ${REBOOT_WANTED} ] || cat ${REBOOT_WANTED}
  for pid in $(systemctl show --value -p MainPID kubewright-api-proxy ${VIRTUAL_ADDRESS_UNIT} 2> /dev/null); do
    readlink "/proc/$pid/exe" | sed -En 's,.*/(${OF_OWN_UNITS})[^/]* [(]deleted[)]$,\\1,p'
  done
  find /boot -maxdepth 1 -type f -name 'vmlinuz-*' -newerct "@$booted" -printf '%f\\n' 2> /dev/null || :
  if command -v rpm > /dev/null; then rpm -q --qf '%{INSTALLTIME} %{NAME}\\n' ${CORE_RPMS} 2> /dev/null \
| awk -v since="$booted" '$1 ~ /^[0-9]+$/ && $1 > since { print $2 }'; fi
}`;

/** Shell that prints what `parseRebootState` reads. It changes nothing. */
export const REBOOT_STATE = `${REBOOT_REASONS}
[ ! -e ${REBOOTING} ] || echo '#rebooting'
kw_reboot_reasons | head -n 200`;

const PLAIN_WORD = /^[\w/][\w/+.:~-]{0,99}$/;

export function parseRebootState(answer: string): RebootState {
  const lines = linesOf(answer);
  const reasons = lines
    .filter((line) => line !== '#rebooting')
    .map((line) => (PLAIN_WORD.test(line) ? line : 'another package'));
  return { reasons: [...new Set(reasons)].toSorted(), isRebooting: lines.includes('#rebooting') };
}
