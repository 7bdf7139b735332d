import { oldPodsWaiver } from '../../../facts/api-clients.ts';
import { command, quote } from '../../../shell/quote.ts';
import { timeFlag } from '../../../shell/time-limit.ts';
import { OWN_WARNING } from '../../../util/own-words.ts';
import { count } from '../../../util/count.ts';
import type { MeansKind } from '../../../actions/kind.ts';
import { rolloutShell, OLD_PODS_DELETED, type FollowsRollouts } from '../../../actions/kinds/rollout-shell.ts';
import { restartPatch } from '../../../actions/kinds/workload-restarted.ts';
import { patch } from '../../../actions/writes/script-writes.ts';
import { newPods } from '../../../actions/writes/other-senders.ts';
import type { ScriptWrite } from '../../../actions/effects.ts';
import { workloadRef } from '../../../facts/writes/api-write.ts';

/** The pods of these workloads started after the cluster had published a new CA or had signed new tokens. */
export interface ApiClientsRestartedAction extends FollowsRollouts {
  readonly kind: 'api-clients-restarted';
  /** Each as `namespace/Kind/name`. */
  readonly workloads: readonly string[];
  /** The same in every run that replaces the same CA or key. Pods that restarted for it do not restart again. */
  readonly digest: string;
  /** Those of the workloads that may keep old pods. They get the restart, and nothing waits for them. */
  readonly unawaited?: readonly string[];
}

const AT_ONCE = 4;
/**
 * The cluster's own programs restart first, one after another: DaemonSets, then the rest of kube-system. While
 * kube-proxy restarts on a node or is slow, requests from there still go to pods that have ended.
 * CoreDNS answers for five seconds after its end was asked for, so it restarts when nothing else does.
 */
const TURNS: readonly { readonly has: (workload: string) => boolean; readonly atOnce: number }[] = [
  { has: (workload) => workload.includes('/DaemonSet/'), atOnce: 1 },
  { has: (workload) => workload.startsWith('kube-system/'), atOnce: 1 },
  { has: () => true, atOnce: AT_ONCE },
];
/** A restart may stand still for this long. */
const STILL_SECONDS = 600;

const restartWrite = ({ workloads, digest }: ApiClientsRestartedAction): ScriptWrite =>
  patch(
    {
      scope: [timeFlag('--request-timeout', 60)],
      words: ['-n', { shell: '"$space" "$kind/$name"' }],
      tried: workloads.map((workload) => ({ object: workloadRef(workload) })),
    },
    'strategic',
    restartPatch(digest),
  );

const restartFunctions = (action: ApiClientsRestartedAction): string => `\
restart() { # WORKLOAD
  kw_until 60 "the pods of $1" note_pods "$1" || return 1
  [ -n "$workload_line" ] || return 0
  ${restartWrite(action).command} > /dev/null || return 1
  case $unawaited in
    *" $1 "*) echo "${OWN_WARNING}$1 may still have old pods, which lose the API unless they restart" ;;
    *) await_rollout ${STILL_SECONDS} "$1" ;;
  esac
}
restart_all() { # AT_ONCE WORKLOAD...
  at_once=$1 running=0; shift
  for workload; do
    { restart "$workload" < /dev/null || echo "$workload" >> "$KW_IN/failed"; } &
    running=$((running + 1)); [ "$((running % at_once))" != 0 ] || wait
  done
  wait
}`;

const REPORT = `if [ -s "$KW_IN/failed" ]; then
  printf 'these workloads did not restart, and their programs may lose the API: %s\\n' "$(xargs < "$KW_IN/failed")"
  printf 'To go on without them, add %s\\n' "$(sed 's|/.*/|.|; s|^|--allow old-pods=|' "$KW_IN/failed" | xargs)"
  exit 1
fi`;

function restartInTurns(workloads: readonly string[]): readonly string[] {
  return TURNS.flatMap(({ atOnce }, turn) => {
    const own = workloads.filter((workload) => TURNS.findIndex(({ has }) => has(workload)) === turn);
    return own.length === 0 ? [] : [command('restart_all', String(atOnce), ...own)];
  });
}

export const apiClientsRestartedKind: MeansKind<ApiClientsRestartedAction> = {
  words: ({ workloads }) =>
    `restart the pods of ${count(workloads.length, 'workload')} that may use the API: ${workloads.join(', ')}`,
  effects: { writes: (action) => [restartWrite(action), newPods(action.workloads, oldPodsWaiver), OLD_PODS_DELETED] },
  details: ({ workloads }) => ({ restarts: `the pods of ${workloads.join(', ')}, one after another in each workload` }),
  lasts: () => ({ followsProgress: true }),
  advice: () => 'repair or delete these workloads',
  script: (action) => ({
    shell: [
      rolloutShell(action, action.digest),
      `unawaited=${quote(` ${(action.unawaited ?? []).join(' ')} `)}`,
      restartFunctions(action),
      ': > "$KW_IN/failed"',
      ...restartInTurns(action.workloads),
      REPORT,
    ].join('\n'),
  }),
};
