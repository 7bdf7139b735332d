import { fieldLines, kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import { OWN_WARNING } from '../../util/own-words.ts';
import type { MeansKind } from '../kind.ts';

/**
 * Waits until a control plane serves its pods again after the restart of its API server. Its kubelet reports only to that server. If the restart takes longer than the node's grace
 * period, the controller manager marks the node and its pods as not ready, and services drop those pods.
 */
export interface NodeReportingAction {
  readonly kind: 'node-reporting';
  readonly node: string;
  /** At the deadline, the step continues with a warning. For work that does more harm half done. */
  readonly goesOn?: true;
}

/** The kubelet pauses up to a minute before it watches its pods again (client-go, tools/cache/reflector.go). */
const DEADLINE_SECONDS = 120;
/** A kubelet renews its lease every 10 s. With an older one, the node could still become NotReady. */
const FRESH_SECONDS = 12;

const condition = (type: string, field = 'status'): string => `.status.conditions[?(@.type=="${type}")].${field}`;
const get = (...words: readonly string[]): string => `${kubectl(timeFlag('--request-timeout', 5), 'get', ...words)} 2> /dev/null`;

/** The controller manager changes only the condition Ready, and gives no reason (kubernetes, controller/util/node). So pods that fail their own checks do not count. */
function markedPods(node: string): string {
  const fields = fieldLines('.metadata.namespace', '.metadata.name', condition('Ready'), condition('Ready', 'reason'), condition('ContainersReady'), '.metadata.deletionTimestamp');
  return `pods=$(${get('pods', '--all-namespaces', '--field-selector', `spec.nodeName=${node}`, '--output', fields)}) &&
    marked=$(printf '%s\\n' "$pods" | sed -n 's/|\\(.*\\)|False||True|$/\\/\\1/p' | head -n 5 | tr '\\n' ' ')`;
}

export const nodeReportingKind: MeansKind<NodeReportingAction> = {
  words: ({ node }) => `wait until ${node} and its pods are Ready again`,
  details: ({ node }) => ({ command: kubectl('get', 'pods', '--all-namespaces', '--field-selector', `spec.nodeName=${node}`) }),
  probes: () => [],
  lasts: () => ({ mostSeconds: DEADLINE_SECONDS }),
  script: ({ node, goesOn }) => ({
    shell: `is_back() {
  why='its kubelet does not report to its API server'
  renewed=$(${get('--namespace', 'kube-node-lease', 'lease', node, '--output', 'jsonpath={.spec.renewTime}')}) && [ -n "$renewed" ] || return 1
  [ $(($(date +%s) - $(date -d "$renewed" +%s))) -le ${FRESH_SECONDS} ] || return 1
  why='it is not Ready'
  [ "$(${get('node', node, '--output', `jsonpath={${condition('Ready')}}`)})" = True ] || return 1
  ${markedPods(node)} || return 1
  why="its kubelet has not reported these pods as Ready again: \${marked% }"
  [ -z "$marked" ]
}
kw_pause=2 kw_until ${DEADLINE_SECONDS} ${quote(`${node} and its pods to be Ready again`)} is_back || {
  printf '${goesOn === true ? OWN_WARNING : ''}%s: %s. Read journalctl -u kubelet there. If it shows no error, run systemctl restart kubelet\\n' ${quote(node)} "$why"
  ${goesOn === true ? ':' : 'exit 1'}
}`,
    inputs: [],
  }),
};
