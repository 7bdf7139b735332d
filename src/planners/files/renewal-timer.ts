import { healthShell } from '../../actions/kinds/component-running.ts';
import { CERTIFICATE_IN, termsOf, type CertificateTerms } from '../../actions/kinds/issue-shell.ts';
import { CONTROL_PLANE_PORTS, shownShell } from '../../actions/kinds/port-certificates.ts';
import { STOP_OLD_CLIENTS, writeCertificates } from '../../actions/kinds/renewal-shell.ts';
import { CA_ROTATION_MARKS } from '../../facts/ca-rotation.ts';
import { AUTHORITIES, RENEWAL_MARK, RENEWED_FILES } from '../../facts/expiring-certificates.ts';
import { RENEWAL_RESULT, RENEWAL_SERVICE, RENEWAL_TIMER } from '../../facts/renewal-timer.ts';
import { RENEWAL_DAYS } from '../../model/certificates.ts';
import type { NodeContext } from '../../model/cluster.ts';
import { ADOPTION_DIR } from '../../shell/adoption-paths.ts';
import { READ_LOCK, WRITE_LOCK } from '../../shell/lock-shell.ts';
import { PIDS_SHELL } from '../../shell/pod-processes.ts';
import { command } from '../../shell/quote.ts';
import { hostLayout, INIT_MARK, JOIN_MARK, RENEW_CERTIFICATES, RESTORE_MARK } from '../../shell/remote-paths.ts';
import { UNTIL_SHELL } from '../../shell/time-limit.ts';
import type { NodeFile } from '../documents/patches.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { STATIC_POD_SHELL } from '../../shell/component-shell.ts';

/** systemd ends a renewal after this time, so its lock needs no refresh. */
const MOST_SECONDS = 600;
const READY_SECONDS = 180;
const RUN_ID = 'certificate-renewal';

/** A wait counts as a failure if a certificate expires within this number of days. */
const LAST_DAYS = 14;

/**
 * Work that may have stopped between two runs of kubewright. It continues or goes back with the present files.
 * An upgrade is not among them, because it keeps only manifests.
 */
const UNFINISHED = {
  [ADOPTION_DIR]: 'the adoption',
  [RESTORE_MARK]: 'a restore',
  [INIT_MARK]: 'the creation of the cluster',
  [JOIN_MARK]: 'the join',
  [CA_ROTATION_MARKS.controlPlane]: 'a step of rotate ca',
};
const AWAIT_UNFINISHED = Object.entries(UNFINISHED)
  .map(([path, what]) => `[ ! -e ${path} ] || ${command('put_off', `${what} is not finished`)}`)
  .join('\n');

/**
 * `finish RESULT [WHY]`: records the result for `status`, and ends the script. If it cannot, the unit fails, which
 * systemd remembers without a disk.
 * `put_off WHY`: waits for the next hour. While a renewal is unfinished, processes can have older certificates than the
 * files show, so that wait lasts only a day.
 */
const FINISH = `utc() { date -u "$@" +%Y-%m-%dT%H:%M:%SZ; }
finish() {
  trap '' TERM; echo "$*"
  if [ "$1" = renewed ]; then last=$(utc); else last=$(cut -d '|' -f 3 ${RENEWAL_RESULT} 2> /dev/null); fi
  printf '%s|%s|%s|%.300s\\n' "$(utc)" "$1" "$last" "$(printf %s "\${2-}" | tr -cd ' -~')" > ${RENEWAL_RESULT}.new &&
    mv -f ${RENEWAL_RESULT}.new ${RENEWAL_RESULT} || { rm -f ${RENEWAL_RESULT}.new; exit 1; }
  [ "$1" != failed ] || exit 1
  exit 0
}
put_off() {
  are_valid ${LAST_DAYS} ${command(...RENEWED_FILES)} || finish failed "$1, and less than ${LAST_DAYS} days are left"
  [ -z "$(find ${RENEWAL_MARK} -mtime +0 2> /dev/null)" ] || finish failed "$1, and a renewal is half done"
  finish waiting "$1"
}`;

/**
 * `are_valid DAYS FILE...`: now, and for that long. A clock that was ahead leaves certificates that start later.
 * openssl compares the times, because the `date` of uutils cannot read its dates.
 */
const ARE_VALID = `${CERTIFICATE_IN}
are_valid() {
  seconds=$(($1 * 86400)); copy=$KW_IN/certificate; shift
  for file; do
    [ -e "$file" ] || continue
    certificate_in "$file" > "$copy"
    openssl x509 -noout -checkend "$seconds" -in "$copy" > /dev/null || return 1
    ! openssl verify -partial_chain -trusted "$copy" "$copy" 2>&1 | grep -q 'not yet valid' || return 1
  done
}`;

/**
 * `lock`: takes the node's lock with the next number, as a run does, so that older plans are rejected.
 * It also takes the lock of steps, because a step continues after its run has died.
 */
const LOCK = `${READ_LOCK}
${WRITE_LOCK}
lock() {
  flock -n 9 && flock -w 10 8 || return 1
  set -- $(kw_lock_line) 0 none 0
  [ "$2" = ${RUN_ID} ] || [ "$3" -le "$(date +%s)" ] || return 1
  token=$(($1 + 1)); expiry=$(($(date +%s) + ${MOST_SECONDS}))
  holder=$(printf '{"runId":"${RUN_ID}","token":%s,"owner":"${RENEWAL_TIMER}","since":"%s","expires":"%s"}' \
"$token" "$(utc)" "$(utc -d "@$expiry")")
  trap unlock EXIT
  (kw_write_lock "$token" ${RUN_ID} "$expiry" "$holder") || finish failed 'the lock cannot be written. Check the disk'
} 8>> "$STATE/lock.flock"
unlock() {
  flock -w 10 8 && [ "$(kw_lock_line)" = "$token ${RUN_ID} $expiry" ] || return 0
  kw_write_lock "$token" ${RUN_ID} 0 "$holder"
} 8>> "$STATE/lock.flock"`;

/** `is_ready PORT`: the process answers on the address that its flags name. */
const IS_READY = `is_ready() {
  host=$(tr '\\0' '\\n' < "/proc/$kw_pid/cmdline" | sed -n 's/^--bind-address=//p' | tail -n 1)
  case $host in '' | 0.0.0.0 | ::) host=127.0.0.1 ;; *:*) host="[$host]" ;; esac
  ${healthShell({ server: { shell: '"https://$host:$1"' }, path: '/healthz' })}
}`;

/**
 * All changes come before the first wait, because without an API the proofs can fail.
 * A mark with content says that the files are complete, so that the next try does not write them again.
 */
const renewShell = (terms: CertificateTerms): string => `${STATIC_POD_SHELL}
write_certificates() {
${writeCertificates(terms)}
}
renew() {
if is_due || [ ! -s ${RENEWAL_MARK} ]; then write_certificates; fi
${STOP_OLD_CLIENTS}
${CONTROL_PLANE_PORTS.flatMap((port) => shownShell(terms.address, port)).join('\n')}
kw_await_pod ${READY_SECONDS} kube-controller-manager 'to run again' is_ready 10257
kw_await_pod ${READY_SECONDS} kube-scheduler 'to run again' is_ready 10259
rm -f ${RENEWAL_MARK}
}`;

const scriptOf = (context: NodeContext): string =>
  shellFile('planners/files/renew-certificates.sh', {
    values: {
      SEARCH_PATH: hostLayout.path,
      STATE: hostLayout.stateDir,
      DAYS: context.wide.renewalDays ?? RENEWAL_DAYS,
      RENEWED_FILES: RENEWED_FILES.join(' '),
      RENEWAL_MARK,
      AUTHORITIES: AUTHORITIES.join(' '),
      RUN: hostLayout.runDir,
    },
    shell: {
      FUNCTIONS: [PIDS_SHELL, UNTIL_SHELL, FINISH, ARE_VALID, LOCK, IS_READY, renewShell(termsOf(context))].join('\n'),
      AWAIT_UNFINISHED,
    },
  });

const SERVICE = `# Written by kubewright.
[Unit]
Description=Renews the certificates of this control plane if they are due
PartOf=${RENEWAL_TIMER}

[Service]
Type=oneshot
RuntimeDirectory=kubewright-certificate-renewal
ExecStart=${RENEW_CERTIFICATES}
TimeoutStartSec=${MOST_SECONDS}
`;

/** Each machine has its own minute, so that controller managers rarely restart together. */
const TIMER = `# Written by kubewright.
[Unit]
Description=Checks the certificates of this control plane every hour

[Timer]
OnCalendar=hourly
RandomizedDelaySec=1h
FixedRandomDelay=true

[Install]
WantedBy=timers.target
`;

/** All settings are in the script, so a change needs no reload of systemd. */
export function renewalTimerFiles(context: NodeContext): readonly NodeFile[] {
  return [
    { path: RENEW_CERTIFICATES, mode: '755', text: scriptOf(context) },
    { path: `/etc/systemd/system/${RENEWAL_SERVICE}`, mode: '644', text: SERVICE },
    { path: `/etc/systemd/system/${RENEWAL_TIMER}`, mode: '644', text: TIMER },
  ];
}
