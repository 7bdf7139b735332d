import type { DrainPolicy } from '../../model/rollout.ts';
import { API_ACCESS } from '../../shell/api-requests.ts';
import { OWN_URL, kubectl } from '../../shell/kubectl.ts';
import { quote, type Word } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import { OWN_WARNING } from '../../util/own-words.ts';
import { HAS_ENDED, READ_POD, WARN_OF_FINALIZERS, listPods } from './node-pods-shell.ts';

export interface Eviction {
  readonly node: string;
  /**
   * The kubelet never confirms that a pod has ended.
   * It is silent, or it runs on a control plane without an etcd member, and talks only to the API server there.
   */
  readonly isCutOff?: true;
  /** Pods without a controller that the user has allowed to end, as `namespace/name`. */
  readonly ends?: readonly string[];
  /** If absent, `DEFAULT_DRAIN`. */
  readonly policy?: DrainPolicy;
}

/** Waits for an evicted pod only until its grace period is over. */
const UNCONFIRMED = '--skip-wait-for-delete-timeout=1';
/** kubectl tries a rejected eviction again after the same time. */
const LOOK_SECONDS = 5;
/** The output of a failed step has room for these. */
const NAMED_PODS = 8;
/** Pods that are deleted after the time limit get this long to end. */
export const DELETE_SECONDS = 120;

export const drainCommand = ({ node, isCutOff, ends, policy }: Eviction, ...more: readonly Word[]): string =>
  kubectl(
    'drain',
    node,
    '--ignore-daemonsets',
    '--delete-emptydir-data',
    ...more,
    ...(policy?.gracePeriodSeconds === undefined ? [] : [`--grace-period=${policy.gracePeriodSeconds}`]),
    ...(isCutOff === true ? [UNCONFIRMED] : []),
    ...(ends === undefined ? [] : ['--force']),
  );

/**
 * kubectl does not print which budget rejects an eviction. The API's answer to a dry run names it.
 * Call it in a subshell.
 */
const WHY_STAYS = `why_stays() {
  if [ "$deleted" != - ]; then
    echo "it has not ended yet, and its grace period ends at $deleted\${finalizers:+. \
It has the finalizer $finalizers}"; return
  fi
  set +e; umask 077
  ${API_ACCESS}
  answer=$(api -H 'Content-Type: application/json' \
-d '{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"'"\${pod#*/}"'"}}' \\
    "https://kubernetes/api/v1/namespaces/\${pod%/*}/pods/\${pod#*/}/eviction?dryRun=All" 2> /dev/null \
| sed -n 's/.*"message":"\\(\\([^"\\\\]\\|\\\\.\\)*\\)".*/\\1/p' | tr -d '\\\\' | cut -c 1-300)
  rm -f "$d/admin"
  printf '%s\\n' "\${answer:-it is not evicted yet}"
}`;

/**
 * Shell function `evict`, which fails if pods stay. `kubectl drain` evicts, while the script looks at the pods that
 * were there at the start. So it can name what it waits for, and need not wait for objects that only a finalizer keeps.
 * Needs `TELL`.
 */
export function evictShell(eviction: Eviction, policy: DrainPolicy): string {
  const { node, isCutOff, ends = [] } = eviction;
  const isOver = isCutOff === true ? ' || [ "$(date -d "$deleted" +%s)" -lt "$(date +%s)" ]' : '';
  return `d=$KW_IN
${WHY_STAYS}
staying() {
  printf '%s\\n' "$pods" | while ${READ_POD}; do
    case $sort in bare | owned) ;; *) continue ;; esac
    case $first in *"$uid "*) ;; *) continue ;; esac
    [ "$deleted" != - ] && { ${HAS_ENDED}${isOver}; } || echo "$uid $pod $sort $taint $phase $deleted $finalizers"
  done
}
explain() { staying | head -n "$1" | while ${READ_POD}; do printf '%s\\n' "pod $pod on ${node}: $(why_stays)"; done; }
unexpected() {
  printf '%s\\n' "$first" | while ${READ_POD}; do
    case ${quote(` ${ends.join(' ')} `)} in *" $pod "*) continue ;; esac
    [ "$sort $deleted" != 'bare -' ] || ${HAS_ENDED} \
|| echo "pod $pod on ${node} has no controller, and the plan did not name it"
  done
}
round() {
  ${OWN_URL}
  (exec ${drainCommand(eviction, { shell: '"--timeout=$1s"' }, { shell: '${2:-}' })} \${own:+--server "$own" \
--tls-server-name kubernetes}) > /dev/null 2> "$d/errors" &
  drainer=$!; look=$(($(date +%s) + ${LOOK_SECONDS}))
  while kill -0 "$drainer" 2> /dev/null; do
    sleep 0.2
    [ "$(date +%s)" -ge "$look" ] || continue
    look=$(($(date +%s) + ${LOOK_SECONDS}))
    now=$(${listPods(node)}) || continue
    pods=$now; count=$(staying | wc -l)
    # A node without such pods may not be cordoned yet.
    if [ "$count" = 0 ] && is_cordoned; then kill "$drainer" 2> /dev/null || :
      wait "$drainer" 2> /dev/null || :; ${WARN_OF_FINALIZERS}; return 0; fi
    [ "$count" = 0 ] || tell "$(explain 1)$([ "$count" = 1 ] || echo " (and $((count - 1)) more)")"
  done
  wait "$drainer"
}
evict() {
  first=$(${listPods(node)}) || return 1
  pods=$first
  if unexpected | grep .; then return 1; fi
  deadline=$(($(date +%s) + ${limit(policy.timeoutSeconds)}))
  # kubectl gives up on a pod at the first error that is not about its budget, such as that of a webhook that restarts.
  while left=$((deadline - $(date +%s))); [ "$left" -gt 0 ]; do
    if round "$left"; then return 0; fi
    if grep -m 1 'cannot delete' "$d/errors"; then return 1; fi
    pods=$(${listPods(node)}) || pods=$first
    if [ -z "$(staying)" ] && is_cordoned; then ${WARN_OF_FINALIZERS}; return 0; fi
    why=$(explain 1); tell "\${why:-the API server}"
    [ "$((deadline - $(date +%s)))" -le 0 ] || sleep 2
  done
  ${afterTimeout(policy)}
}`;
}

function afterTimeout({ podsThatStay }: DrainPolicy): string {
  const warn = (deed: string): string => `explain ${NAMED_PODS} | sed ${quote(`s/^/${OWN_WARNING}${deed} /`)}`;
  const fail = `grep -v '^Warning: ' "$d/errors" | tail -n 1 | cut -c 1-300; explain ${NAMED_PODS}; return 1`;
  switch (podsThatStay) {
    case 'stop':
      return fail;
    case 'leave':
      return `if is_cordoned; then ${warn('going on despite')}; return 0; fi; ${fail}`;
    case 'delete':
      return `${warn('deleting')}; if round ${limit(DELETE_SECONDS)} --disable-eviction; then return 0; fi; ${fail}`;
  }
}
