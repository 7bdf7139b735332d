import { KUBELET_CONF } from '../facts/kubernetes-paths.ts';
import { KUBECTL_CACHE } from '../shell/kubectl.ts';
import { command, type Word } from '../shell/quote.ts';
import { timeFlag } from '../shell/time-limit.ts';

/** A kubectl command line with the kubelet's credentials, because a worker has no others. */
export function kubeletKubectl(...words: readonly Word[]): string {
  return command('kubectl', '--kubeconfig', KUBELET_CONF, '--cache-dir', KUBECTL_CACHE, ...words);
}

/** The same with a time limit. It asks the kubelet's server, also on a control plane (see `OWN_API_SERVER`). */
export function askAsKubelet(seconds: number, ...words: readonly Word[]): string {
  return `command ${kubeletKubectl(timeFlag('--request-timeout', seconds), ...words)}`;
}
