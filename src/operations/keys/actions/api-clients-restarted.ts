import { kubectl } from '../../../shell/kubectl.ts';
import { quote } from '../../../shell/quote.ts';
import { timeFlag } from '../../../shell/time-limit.ts';
import { count } from '../../../util/count.ts';
import type { MeansKind } from '../../../actions/kind.ts';
import { resourceOf } from '../../../actions/kinds/wait.ts';
import { restartPatch, restartWrites } from '../../../actions/kinds/workload-restarted.ts';

/** The pods of these workloads started after the cluster had published a new CA or had signed new tokens. */
export interface ApiClientsRestartedAction {
  readonly kind: 'api-clients-restarted';
  /** Each as `namespace/Kind/name`. */
  readonly workloads: readonly string[];
  /** The same in every run that replaces the same CA or key. Pods that restarted for it do not restart again. */
  readonly digest: string;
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
const ROLLED_OUT_SECONDS = 600;

/** Workloads that were not healthy before the restart are not waited for: they did not work anyway. */
const RESTART_ONE = `
restart() { # NAMESPACE RESOURCE
  was_well=no; ! ${kubectl('rollout', 'status', '--timeout=1s')} -n "$1" "$2" > /dev/null 2>&1 || was_well=yes
  ${kubectl('patch', '--type=strategic', '--patch-file')} "$KW_IN/patch" -n "$1" "$2" > /dev/null || return 1
  [ "$was_well" = no ] \
|| ${kubectl('rollout', 'status', timeFlag('--timeout', ROLLED_OUT_SECONDS))} -n "$1" "$2" > /dev/null
}
restart_all() { # AT_ONCE
  running=0
  while read -r namespace resource; do
    { restart "$namespace" "$resource" < /dev/null || printf '%s/%s ' "$namespace" "$resource" >> "$KW_IN/failed"; } &
    running=$((running + 1)); [ "$((running % $1))" != 0 ] || wait
  done
  wait
}`.trim();

function restartInTurns(workloads: readonly string[]): readonly string[] {
  return TURNS.flatMap(({ atOnce }, turn) => {
    const own = workloads.filter((workload) => TURNS.findIndex(({ has }) => has(workload)) === turn);
    return own.length === 0
      ? []
      : [
          `printf '%s\\n' ${own.map((workload) => quote(resourceOf(workload).join(' '))).join(' ')} | ` +
            `restart_all ${atOnce}`,
        ];
  });
}

export const apiClientsRestartedKind: MeansKind<ApiClientsRestartedAction> = {
  words: ({ workloads }) =>
    `restart the pods of ${count(workloads.length, 'workload')} that may use the API: ${workloads.join(', ')}`,
  details: ({ workloads }) => ({ restarts: `the pods of ${workloads.join(', ')}, one after another in each workload` }),
  lasts: ({ workloads }) => ({ mostSeconds: workloads.length * ROLLED_OUT_SECONDS }),
  writes: ({ workloads, digest }) => workloads.flatMap((workload) => restartWrites(workload, digest)),
  script: ({ workloads, digest }) => ({
    shell: [
      RESTART_ONE,
      `printf %s ${quote(restartPatch(digest))} > "$KW_IN/patch"; : > "$KW_IN/failed"`,
      ...restartInTurns(workloads),
      `[ ! -s "$KW_IN/failed" ] || { printf 'these workloads did not restart, and their programs may lose the API. ` +
        `Repair or delete them, then run the command again: %s\\n' "$(cat "$KW_IN/failed")"; exit 1; }`,
    ].join('\n'),
  }),
};
