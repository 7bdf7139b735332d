import { command, quote } from '../shell/quote.ts';
import type { MachineCgroups } from './cgroups.ts';

/**
 * After `reboot`, systemd-nspawn ends with this code and expects its service manager to start it again
 * (systemd-nspawn(1)).
 */
const REBOOTED = 133;

/**
 * How late the kernel may end a sleep of any process of the machine. Go programs sleep for microseconds thousands of
 * times a second. If the host is a virtual machine, these wake-ups cost almost as much as the work of an idle cluster.
 */
export const TIMER_SLACK_NS = 4_000_000;

/**
 * Shell that runs its arguments in the cgroups of a machine, and again after each reboot. It stays in the launcher's
 * cgroup, so the machine never looks stopped meanwhile, and a power cut ends it too.
 * Each boot starts without the cgroups and the link of the last one.
 */
export function launcherScript({ directories, launcher }: MachineCgroups, link: string): string {
  const cgroups = command(...directories);
  return `echo $$ > ${quote(`${launcher}/cgroup.procs`)} || exit 1
echo ${TIMER_SLACK_NS} > /proc/self/timerslack_ns
while
  (for d in ${cgroups}; do echo 0 > "$d/cgroup.procs" || exit 1; done; exec "$@")
  [ $? = ${REBOOTED} ]
do
  for d in ${cgroups}; do
    # A cgroup stays busy for a moment after its last process has ended.
    n=0; until find "$d" -mindepth 1 -type d ! -samefile ${quote(launcher)} -delete \
|| [ $((n += 1)) -ge 100 ]; do sleep 0.2; done
    # On cgroup v2, a cgroup that hands controllers to its children takes no process.
    for c in $(cat "$d/cgroup.subtree_control" 2>/dev/null); do echo "-$c" > "$d/cgroup.subtree_control"; done
  done
  ${command('ip', 'link', 'delete', 'dev', link)} 2>/dev/null || :
done`;
}
