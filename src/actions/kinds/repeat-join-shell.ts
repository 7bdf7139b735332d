import { ETCD_DATA } from '../../facts/kubernetes-paths.ts';
import { learnerProgressShell } from '../../shell/etcd-shell.ts';
import { etcdctl } from '../../shell/kubectl.ts';
import { limit } from '../../shell/time-limit.ts';

const ATTEMPTS = 3;
/** Where kubeadm repeats a request itself, it does so for a minute or longer. */
const OWN_RETRIES_SECONDS = 60;

/** The start of an error of kubeadm, and the phases that have ended by then. The failed phase can run again. */
const CONTINUED: readonly (readonly [error: string, ended: readonly string[]])[] = [
  ['preflight: unable to fetch', []],
  ['check-etcd', ['preflight', 'control-plane-prepare']],
  ['kubelet-start', ['preflight', 'control-plane-prepare', 'check-etcd']],
  ['etcd-join', ['preflight', 'control-plane-prepare', 'check-etcd', 'kubelet-start']],
  [
    'control-plane-join/mark-control-plane',
    ['preflight', 'control-plane-prepare', 'check-etcd', 'kubelet-start', 'etcd-join', 'kubelet-wait-bootstrap'],
  ],
];

/** A learner with less data has not failed for its size. */
const LARGE_MIB = 100;
const LEARNER_STILL_SECONDS = 120;

/**
 * kubeadm gives a learner a fixed time, which is too short for several gigabytes, and leaves it running. It answers as
 * soon as it has the database.
 */
const AWAIT_LEARNER = `${learnerProgressShell(ETCD_DATA)}
learner_answers() { ${etcdctl('endpoint', 'status')} > /dev/null 2>&1 || { kw_learner_progress; return 1; }; }
has_slow_learner() {
  grep -q 'error execution phase etcd-join' "$KW_IN/join.log" && [ "$(kw_learner_mib)" -ge ${LARGE_MIB} ] &&
    kw_pause=1 kw_until ${LEARNER_STILL_SECONDS} 'the new etcd member to get its data' learner_answers
}`;

/** kubeadm marks a new control plane through the proxy, which may choose its API server (`join-detour.sh`). */
const AWAIT_WEBHOOKS = `has_met_webhook() {
  grep -q 'phase control-plane-join/mark-control-plane' "$KW_IN/join.log" && await_webhooks
}`;

/**
 * Shell that runs `kubeadm join`, and continues it at the failed phase if it gave up at once, or on a learner that was
 * still busy. kubeadm sends some requests only once, and an API server or a member of etcd that has just joined may
 * fail one. In 1.36.3, one slow list of the members ends the join after the learner was added (`listMembers` in
 * util/etcd/etcd.go).
 */
export function repeatJoin(join: string): string {
  const phaseCases = CONTINUED.map(
    ([error, ended]) =>
      `    *'error execution phase ${error}'*) skipped=` +
      `${ended.length === 0 ? '' : `--skip-phases=${ended.join(',')}`} ;;`,
  ).join('\n');
  return `${AWAIT_LEARNER}
${AWAIT_WEBHOOKS}
attempt=1; skipped=
while :; do
  began=$(date +%s)
  { status=0; ${join} $skipped || status=$?; echo "$status" > "$KW_IN/join.status"; } 2>&1 | tee "$KW_IN/join.log"
  read -r status < "$KW_IN/join.status"
  [ "$status" != 0 ] || break
  [ "$attempt" -lt ${ATTEMPTS} ] || exit "$status"
  [ $(($(date +%s) - began)) -lt ${limit(OWN_RETRIES_SECONDS)} ] || has_slow_learner || has_met_webhook || exit "$status"
  case $(cat "$KW_IN/join.log") in
${phaseCases}
    *) exit "$status" ;;
  esac
  attempt=$((attempt + 1))
  echo "kubewright continues the join at that phase: attempt $attempt of ${ATTEMPTS}"
  sleep 1
done`;
}
