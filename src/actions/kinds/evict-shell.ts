import type { DrainPolicy } from '../../model/rollout.ts';
import { API_ACCESS } from '../../shell/api-requests.ts';
import { OWN_URL, kubectl } from '../../shell/kubectl.ts';
import { quote, type Word } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import { OWN_WARNING } from '../../util/own-words.ts';
import { HAS_ENDED, READ_POD, WARN_OF_FINALIZERS, listPods } from './node-pods-shell.ts';
import { shellFile } from '../../shell/shell-file.ts';
import { SYSTEM_APPS, SYSTEM_LABEL } from '../../model/system-pods.ts';

export interface Eviction {
  readonly node: string;
  /**
   * The kubelet never confirms that a pod has ended.
   * It is silent, or it runs on a control plane without an etcd member, and talks only to the API server there.
   */
  readonly isCutOff?: true;
  /** Pods without a controller that the user has allowed to end, as `namespace/name`. */
  readonly ends?: readonly string[];
  /** No other node takes the pods of CoreDNS and metrics-server, so they stay like those of DaemonSets. */
  readonly keepsSystemPods?: true;
  /** The plan needs the webhooks behind the pods with these labels, so they stay. Each is `key=value`. */
  readonly keeps?: readonly string[];
  /** If absent, `DEFAULT_DRAIN`. */
  readonly policy?: DrainPolicy;
}

/** Waits for an evicted pod only until its grace period is over. */
const UNCONFIRMED = '--skip-wait-for-delete-timeout=1';
/** The output of a failed step has room for these. */
const NAMED_PODS = 8;
/** Pods that are deleted after the time limit get this long to end. */
export const DELETE_SECONDS = 120;

const OTHER_PODS = `${SYSTEM_LABEL} notin (${SYSTEM_APPS.join(',')})`;

/** The label selector for the pods that a drain evicts. Undefined for all. */
export function evictedPods({ keepsSystemPods, keeps = [] }: Eviction): string | undefined {
  const terms = [...(keepsSystemPods ? [OTHER_PODS] : []), ...keeps.map((label) => label.replace('=', '!='))];
  return terms.length === 0 ? undefined : terms.join(',');
}

export function drainCommand(eviction: Eviction, ...more: readonly Word[]): string {
  const { node, isCutOff, ends, policy } = eviction;
  const selector = evictedPods(eviction);
  return kubectl(
    'drain',
    node,
    '--ignore-daemonsets',
    '--delete-emptydir-data',
    ...more,
    ...(policy?.gracePeriodSeconds === undefined ? [] : [`--grace-period=${policy.gracePeriodSeconds}`]),
    ...(isCutOff === true ? [UNCONFIRMED] : []),
    ...(ends === undefined ? [] : ['--force']),
    ...(selector === undefined ? [] : [`--pod-selector=${selector}`]),
  );
}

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

export function evictShell(eviction: Eviction, policy: DrainPolicy): string {
  const { node, isCutOff, ends = [] } = eviction;
  return shellFile('actions/kinds/evict.sh', {
    values: {
      NODE: node,
      ENDS: ` ${ends.join(' ')} `,
      DRAIN_SECONDS: policy.timeoutSeconds,
      IS_CUT_OFF: isCutOff === true ? 'yes' : '',
    },
    shell: {
      WHY_STAYS,
      READ_POD,
      HAS_ENDED,
      OWN_URL,
      EXEC_DRAIN: `exec ${drainCommand(eviction, { shell: '"--timeout=$1s"' }, { shell: '${2:-}' })}`,
      LIST_PODS: listPods(node, evictedPods(eviction)),
      WARN_OF_FINALIZERS,
      AFTER_TIMEOUT: afterTimeout(policy),
    },
  });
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
