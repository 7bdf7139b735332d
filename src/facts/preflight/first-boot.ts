import { linesOf } from '../observe/sections.ts';

/** Work of a machine's first boot, in words that follow "waiting for". */
const WORK = { cloud: 'cloud-init', upgrades: 'package upgrades', reboot: 'a reboot' } as const;

export type BootWork = (typeof WORK)[keyof typeof WORK];

/** A reboot that is further away, such as that of the next night, does not belong to the boot. */
const SOON_SECONDS = 600;

/**
 * Prints `firstboot|WORK` for unfinished work on a machine with cloud-init. It asks systemd, because
 * `cloud-init status` reports "running" forever after a crash.
 * For `power_state`, a process of cloud-init outlives the last job.
 * The order follows that of the events, so that no moment between them looks finished.
 */
export const FIRST_BOOT = `if [ -d /run/cloud-init ]; then
  j=$(systemctl list-jobs --no-legend 2>/dev/null)
  case $j in
    *cloud-final.service*) echo 'firstboot|cloud' ;;
    *apt-daily-upgrade.service* | *dnf-automatic*) echo 'firstboot|upgrades' ;;
  esac
  ! grep -qsx cloud-init /proc/[0-9]*/comm || echo 'firstboot|cloud'
  t=$(sed -n 's/^USEC=\\([0-9]*\\)......$/\\1/p' /run/systemd/shutdown/scheduled 2>/dev/null)
  [ -z "$t" ] || [ "$t" -gt $(($(date +%s) + ${SOON_SECONDS})) ] || echo 'firstboot|reboot'
  [ "$(systemctl is-system-running 2>/dev/null)" != stopping ] || echo 'firstboot|reboot'
  ! systemctl is-failed -q cloud-config.service cloud-final.service || echo 'firstboot|failed'
fi`;

export interface FirstBoot {
  /** Absent if the boot has ended. */
  readonly bootWork?: BootWork;
  readonly hasCloudInitFailed?: true;
}

export function parseFirstBoot(text: string): FirstBoot {
  const lines = linesOf(text);
  const [, bootWork] = Object.entries(WORK).find(([key]) => lines.includes(`firstboot|${key}`)) ?? [];
  return {
    ...(bootWork !== undefined && { bootWork }),
    ...(lines.includes('firstboot|failed') && { hasCloudInitFailed: true }),
  };
}
