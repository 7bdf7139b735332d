import { fieldLines } from '../../shell/kubectl.ts';
import { command } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import type { MeansKind } from '../kind.ts';
import { getLines, operatorShell } from './calico-operator-shell.ts';

/**
 * Waits until the agents of a network plugin run with their newest settings on all nodes that are Ready.
 * The limit starts again whenever one more node has them.
 */
export interface PluginReadyAction {
  readonly kind: 'plugin-ready';
  /** `namespace/DaemonSet/name`. One that an upgrade has removed does not count. */
  readonly agents: readonly string[];
  /** Calico's operator must first apply its settings. */
  readonly isOperated?: true;
  /** kube-proxy goes next. */
  readonly servesServices?: true;
  readonly deadlineSeconds: number;
}

/** Agents restart one after another. That takes about five hours on 1,000 nodes. */
const MOST_SECONDS = 6 * 3600;
/** Felix restarts within its pod when eBPF is switched on, and its probe runs every 30 s. */
const FELIX_SECONDS = 40;

const COLUMNS = {
  space: '.metadata.namespace',
  name: '.metadata.name',
  generation: '.metadata.generation',
  observed: '.status.observedGeneration',
  wanted: '.status.desiredNumberScheduled',
  updated: '.status.updatedNumberScheduled',
  available: '.status.numberAvailable',
  strategy: '.spec.updateStrategy.type',
};

/** Prints a line for each agent that is late, and writes the number of new pods to a file. */
const JUDGE = `{
  ${Object.keys(COLUMNS)
    .map((name, index) => `${name} = $${index + 1}`)
    .join('; ')}
  full = space "/DaemonSet/" name
  if (!index(ENVIRON["KW_AGENTS"], " " full " ")) next
  if (observed + 0 < generation + 0) { print full " has not started its rollout"; next }
  sum += updated
  if ((strategy != "OnDelete" && updated + down < wanted + 0) || available + down < wanted + 0 ||
      (available + 0 == 0 && wanted + 0 > 0))
    print full " is not ready: of " (wanted + 0) " pods, " (updated + 0) " are new and " (available + 0) " available"
}
END { print sum + 0 > "new" }`;

const AGENTS_RUN = `agents_run() {
  ${getLines(['nodes'], fieldLines('.status.conditions[?(@.type=="Ready")].status'))} > nodes 2> why || return
  ${getLines(['daemonsets', '--all-namespaces'], fieldLines(...Object.values(COLUMNS)))} > sets 2> why || return
  ${command('awk', '-F|', JUDGE)} down="$(grep -cvx True nodes)" sets > why && [ ! -s why ]
}`;

function readyShell({ agents, isOperated, servesServices, deadlineSeconds }: PluginReadyAction): string {
  const steadySeconds = isOperated === true && servesServices === true ? FELIX_SECONDS : 0;
  return `mkdir -p "$KW_IN/plugin"; cd "$KW_IN/plugin"; echo 0 > new
${command('export', `KW_AGENTS= ${agents.join(' ')} `)}
${AGENTS_RUN}
${isOperated === true ? operatorShell({ needsBpf: servesServices === true }) : ''}
most=-1; since=
while :; do
  now=$(date +%s)
  if ${isOperated === true ? 'operator_done && agents_run && data_plane_on' : 'agents_run'}; then
    since=\${since:-$now}
    [ $((now - since)) -lt ${limit(steadySeconds)} ] || break
  else
    since=; read -r new < new
    [ "$new" -le "$most" ] || { most=$new; end=$((now + ${limit(deadlineSeconds)})); }
    [ "$now" -lt "$end" ] || { echo 'timed out waiting for: the network plugin'; tail -n 5 why; exit 1; }
  fi
  sleep 4
done`;
}

export const pluginReadyKind: MeansKind<PluginReadyAction> = {
  words: ({ agents, servesServices }) =>
    `wait until the pods of ${agents.join(', ')} ` +
    (servesServices === true ? 'serve the services' : 'are new and ready'),
  details: () => ({}),
  lasts: () => ({ mostSeconds: MOST_SECONDS }),
  advice: () => "correct the network plugin's settings, or read kubectl logs for its pods. Then run the command again",
  onlyWaits: true,
  script: (action) => ({ shell: readyShell(action) }),
};
