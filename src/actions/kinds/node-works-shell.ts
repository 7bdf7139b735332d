import { kubectl, fieldLines } from '../../shell/kubectl.ts';
import { quote, type Word } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';

/** A kubelet renews its lease every 10 s. With an older one, the node could still become NotReady. */
const FRESH_SECONDS = 12;

const condition = (type: string, field = 'status'): string => `.status.conditions[?(@.type=="${type}")].${field}`;
const get = (...words: readonly Word[]): string => kubectl(timeFlag('--request-timeout', 5), 'get', ...words);

const POD_FIELDS = fieldLines(
  '.metadata.namespace',
  '.metadata.ownerReferences[0].kind',
  '.metadata.ownerReferences[0].name',
  '.metadata.name',
  condition('Ready'),
  condition('Ready', 'reason'),
  condition('ContainersReady'),
  '.metadata.deletionTimestamp',
);
/**
 * The controller manager changes only the condition Ready, and gives no reason (kubernetes, controller/util/node).
 * So pods that fail their own checks do not count.
 */
const MARKED = quote(
  '$5 == "False" && $6 == "" && $7 == "True" && $8 == "" && ++found <= 5 { printf " %s/%s", $1, $4 }',
);
const UNREADY = quote(
  'index(wanted, " " $1 "/" $2 "/" $3 " ") && $5 != "True" && $8 == "" { printf " %s/%s", $1, $4 }',
);

export const podsOn = (node: string): readonly string[] => [
  'pods',
  '--all-namespaces',
  '--field-selector',
  `spec.nodeName=${node}`,
];

/**
 * The one definition of "this node works". Defines `works`, which sets `$why` if it fails:
 * - Its kubelet renews its lease. A lease that changes counts too, because the node's clock may be behind.
 * - It is Ready.
 * - No pod is still marked as not ready because the node was not.
 * - The pods of these DaemonSets (`namespace/DaemonSet/name`) are Ready there.
 *   One without a pod is not meant for the node.
 */
export function nodeWorksShell(node: string, workloads: readonly string[]): string {
  const hint = 'Read journalctl -u kubelet there. If it shows no error, run systemctl restart kubelet';
  return `first_renewal=
works() {
  why='its kubelet does not report to its API server. ${hint}'
  renewed=$(${get('--namespace', 'kube-node-lease', 'lease', node, '--output', 'jsonpath={.spec.renewTime}')} \
2> /dev/null) && [ -n "$renewed" ] || return 1
  first_renewal=\${first_renewal:-$renewed}
  [ "$renewed" != "$first_renewal" ] \
|| [ $(($(date +%s) - $(date -d "$renewed" +%s))) -le ${FRESH_SECONDS} ] || return 1
  why='it is not Ready. ${hint}'
  [ "$(${get('node', node, '--output', `jsonpath={${condition('Ready')}}`)} 2> /dev/null)" = True ] || return 1
  pods=$(${get(...podsOn(node), '--output', POD_FIELDS)} 2>&1) || { why=$pods; return 1; }
  late=$(printf '%s\\n' "$pods" | awk -F'|' ${MARKED})
  why="its kubelet has not reported these pods as Ready again:$late. ${hint}"
  [ -z "$late" ] || return 1
  late=$(printf '%s\\n' "$pods" | awk -F'|' -v wanted=${quote(` ${workloads.join(' ')} `)} ${UNREADY})
  why="these pods are not Ready:$late. Read kubectl describe pod and kubectl logs for them"
  [ -z "$late" ]
}`;
}
