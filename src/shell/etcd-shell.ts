import { etcdctl, etcdctlAt } from './kubectl.ts';
import { quote } from './quote.ts';
import { timeFlag } from './time-limit.ts';

const DATA = '/var/lib/etcd';
/** etcd copies its whole database. This takes about 5 s per GB on usual disks. */
export const WHOLE_DATABASE_SECONDS = 600;
const [LONG, MEBIBYTE] = [timeFlag('--command-timeout', WHOLE_DATABASE_SECONDS), 1024 * 1024];
/** Stays free next to the new copy of the database. */
const SPARE_KIBIBYTES = 65_536;
/** Above this share of the quota, the alarm would be back after a few changes. */
export const MOST_FULL = 0.95;

/**
 * Defines `ask`, which asks the member on this node for its status, and `of NAME`, which prints a number of the answer.
 */
const OWN_STATUS = `ask() { status=$(${etcdctl('endpoint', 'status', '-w', 'json')}); }
of() { printf '%s' "$status" | sed -n "s/.*\\"$1\\":\\([0-9]*\\).*/\\1/p"; }`;

/**
 * Also defines `others`, which prints the other started voters. The JSON has the 64 bit member IDs in decimal, and the
 * list has them in hexadecimal. Before its adoption, a member has another name than its node.
 */
const leadership = (node: string): string => `export KW_NODE=${quote(node)}
${OWN_STATUS}
others() { ${etcdctl('member', 'list')} | awk -F', ' -v own="$(printf %x "$(of member_id)")" '$1 != own "" \
&& $3 != ENVIRON["KW_NODE"] && $2 == "started" && $6 == "false" {print $1}'; }
leads() { [ "$(of member_id)" = "$(of leader)" ]; }`;

/**
 * Moves etcd's leadership to another started voter.
 * A member that does not answer does not lead, and its restart may be the repair.
 */
export const handOverShell = (node: string): string => `${leadership(node)}
if ask && leads; then
  for id in $(others); do
    if ${etcdctl('move-leader')} "$id"; then break; fi
  done
fi`;

/**
 * Lets the member on this node lead, if the one with this ID does. Only the leader accepts that request.
 * If it fails, the others elect one later.
 */
export const takeLeadShell = (id: string, server: string): string => `${OWN_STATUS}
ask
[ "$(printf %x "$(of leader)")" != ${quote(id)} ] \
|| ${etcdctlAt([server], 'move-leader')} "$(printf %x "$(of member_id)")" || :`;

/** Whether the member on this node answers. Unlike `endpoint health`, this also works while there is an alarm. */
const ANSWERS = `answers() { ${etcdctl('get', 'kubewright')} > /dev/null 2>&1; }`;

/**
 * Defragments the database of the member on this node.
 * The member does not answer meanwhile, so it must not be the leader.
 */
export const defragShell = (node: string): string => `${leadership(node)}
ask
if leads && [ -n "$(others)" ]; then
  printf '%s is still the leader of etcd, and all changes would wait for it\\n' "$KW_NODE"; exit 1; fi
free=$(df -Pk ${DATA} | awk 'NR == 2 { print $4 }')
needed=$(($(of dbSizeInUse) / 1024 + ${SPARE_KIBIBYTES}))
if [ "$free" -lt "$needed" ]; then printf 'No space left on device: \
etcd writes its database again in ${DATA}, which needs %s KiB, and %s KiB are free\\n' "$needed" "$free"; exit 1; fi
before=$(of dbSize)
${etcdctl(LONG, 'defrag')}
${ANSWERS}
kw_until 120 'the etcd member to answer' answers
ask
printf 'the database of %s had %s MiB and has %s MiB\\n' "$KW_NODE" \
"$((before / ${MEBIBYTE}))" "$(($(of dbSize) / ${MEBIBYTE}))"`;

/**
 * Removes all old revisions of all keys. The member on this node removes them before etcdctl returns.
 * The others do it in the background, so the script waits until the used part of their databases no longer changes.
 */
export const COMPACT_SHELL = `${OWN_STATUS}
ask
said=$(${etcdctl(LONG, 'compact', '--physical')} "$(of revision)" 2>&1) \
|| case $said in *'has been compacted'*) ;; *) printf '%s\\n' "$said"; exit 1 ;; esac
used() { ${etcdctl('endpoint', 'status', '--cluster', '-w', 'json')} | tr ',' '\\n' | grep '"dbSizeInUse"'; }
before= left=60
while now=$(used); [ "$now" != "$before" ] && [ "$left" -gt 0 ]; do before=$now left=$((left - 1)); sleep 2; done`;

/**
 * Disarms the alarm if each database is clearly below its quota.
 * `alarm disarm` disarms all alarms, so there must be no other.
 */
export const DISARM_SHELL = `full=$(${etcdctl('endpoint', 'status', '--cluster', '-w', 'json')} \
| tr ',{}' '\\n\\n\\n' | awk -F: '
  $1 == "\\"dbSize\\"" { size = $2 }
  $1 == "\\"dbSizeQuota\\"" \
&& size > ${MOST_FULL} * $2 { printf "%d of %d MiB", size / ${MEBIBYTE}, $2 / ${MEBIBYTE}; exit }')
if [ -n "$full" ]; then printf 'the database of etcd still has %s after the defragmentation\\n' "$full"; exit 1; fi
case $(${etcdctl('alarm', 'list')}) in *CORRUPT*) printf 'a member of etcd has corrupt data\\n'; exit 1 ;; esac
${etcdctl('alarm', 'disarm')} > /dev/null
left=$(${etcdctl('alarm', 'list')})
[ -z "$left" ] || { printf '%s\\n' "$left"; exit 1; }`;

/**
 * Shell function `kw_learner_progress`, for the command of `kw_until`. A learner stores the leader's database while it
 * receives it. The write-ahead log does not count, because it also grows on a member that never catches up.
 */
export const learnerProgressShell = (dataDirectory: string): string => `kw_learner_mib() {
  du -sm --apparent-size ${quote(`${dataDirectory}/member/snap`)} 2> /dev/null | awk '{ mib = $1 } END { print mib + 0 }'
}
kw_learner_progress() { kw_mib=$(kw_learner_mib); kw_progress "$kw_mib" "it has $kw_mib MiB"; }`;
