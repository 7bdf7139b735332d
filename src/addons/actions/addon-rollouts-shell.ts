import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { OWN_WARNING } from '../../util/own-words.ts';

/**
 * These waits only protect clients. If a node is down, the pods may never be ready, so the run continues with a
 * warning. Its last step judges the add-ons.
 */
export const PATIENCE_SECONDS = 60;

const rollout = (workload: string): string =>
  `${kubectl('-n', 'kube-system', 'rollout', 'status', workload, timeFlag('--timeout', PATIENCE_SECONDS))} ` +
  '> /dev/null 2>&1';

/** Users may have removed the workload. If the API does not say so, the warning stays. */
const warnOf = (workload: string, words: string): string =>
  `[ -z "$(${kubectl('-n', 'kube-system', 'get', workload, '--ignore-not-found', '-o', 'name')} || ` +
  `echo unknown)" ] || echo ${quote(`${OWN_WARNING}${words}`)}`;

/**
 * Waits for all replicas of CoreDNS. It has no disruption budget, so a drain could evict the only one that is ready.
 */
export const AWAIT_COREDNS =
  `${rollout('deployment/coredns')} || ` +
  warnOf('deployment/coredns', 'not all replicas of CoreDNS are ready, so lookups of names may fail');
