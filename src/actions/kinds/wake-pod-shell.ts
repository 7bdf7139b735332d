import { quote, type Word } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { annotation, untried } from '../writes/script-writes.ts';
import type { ScriptWrite } from '../effects.ts';

/** While etcd or the API server is down, no change in the API reaches their kubelet. */
const CAN_BE_WOKEN = ['kube-controller-manager', 'kube-scheduler'];

export const canBeWoken = (component: string): boolean => CAN_BE_WOKEN.includes(component);

export function wakeWrite(mirrorPod: Word): ScriptWrite {
  const pod = { scope: [timeFlag('--request-timeout', 2), '-n', 'kube-system'], words: ['pod', mirrorPod], tried: [] };
  return untried('the action goes on without it', annotation(pod, 'kubewright.dev/woken', '', '"$(date +%s)"'));
}

/**
 * Shell for loops that wait while a component gets another manifest. It never fails.
 *
 * The kubelet finds the old pod still running, and tries the new one again only after 10 to 15 s (`allowPodStart` in
 * pod_workers.go). Any change of the mirror pod makes it try at once. It then replaces that pod, with the annotation.
 */
export function wakePodShell(component: string, mirrorPod: Word): string {
  if (!canBeWoken(component)) return ':';
  return `[ -n "$(kw_pids ${quote(component)})" ] || ${wakeWrite(mirrorPod).command} > /dev/null 2>&1 || :`;
}
