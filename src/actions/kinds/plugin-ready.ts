import { command } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import type { MeansKind } from '../kind.ts';
import { operatorShell } from './calico-operator-shell.ts';
import { rolloutShell, type FollowsRollouts } from './rollout-shell.ts';

/**
 * Waits until the agents of a network plugin run with their newest settings on all nodes that are Ready.
 * The limit starts again whenever one more node has them.
 */
export interface PluginReadyAction extends FollowsRollouts {
  readonly kind: 'plugin-ready';
  /** `namespace/DaemonSet/name`. One that an upgrade has removed does not count. */
  readonly agents: readonly string[];
  /** Calico's operator must first apply its settings. */
  readonly isOperated?: true;
  /** kube-proxy goes next. */
  readonly servesServices?: true;
  readonly deadlineSeconds: number;
}

/** Felix restarts within its pod when eBPF is switched on, and its probe runs every 30 s. */
const FELIX_SECONDS = 40;

const agentsRun = (agents: readonly string[]): string => `agents_run() {
  : > why; sum=0
  ${command('set', '--', ...agents)}
  for agent; do
    if is_rolled_out "$agent"; then reached=$((2 * \${wanted:-0})); else echo "$agent: $how_far" >> why; fi
    sum=$((sum + reached))
  done
  [ ! -s why ]
}`;

function readyShell(action: PluginReadyAction): string {
  const { agents, isOperated, servesServices, deadlineSeconds } = action;
  const steadySeconds = isOperated === true && servesServices === true ? FELIX_SECONDS : 0;
  return `mkdir -p "$KW_IN/plugin"; cd "$KW_IN/plugin"
${rolloutShell(action)}
${agentsRun(agents)}
${isOperated === true ? operatorShell({ needsBpf: servesServices === true }) : ''}
sum=0
is_steady() {
  since=
  while now=$(date +%s); ${isOperated === true ? 'operator_done && agents_run && data_plane_on' : 'agents_run'}; do
    since=\${since:-$now}
    [ $((now - since)) -lt ${limit(steadySeconds)} ] || return 0
    sleep 4
  done
  kw_progress "$sum" "$(tail -n 1 why)"; return 1
}
kw_pause=2 kw_until ${deadlineSeconds} 'the network plugin' is_steady || { sed '$d' why | tail -n 4; exit 1; }`;
}

export const pluginReadyKind: MeansKind<PluginReadyAction> = {
  words: ({ agents, servesServices }) =>
    `wait until the pods of ${agents.join(', ')} ` +
    (servesServices === true ? 'serve the services' : 'are new and ready'),
  effects: {
    onlyWaits: true,
    untriedWrites: 'the action goes on without them',
  },
  details: () => ({}),
  lasts: () => ({ followsProgress: true }),
  advice: () => "correct the network plugin's settings, or read kubectl logs for its pods. Then run the command again",
  script: (action) => ({ shell: readyShell(action) }),
};
