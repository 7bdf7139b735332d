import { OUT_OF_SERVICE, isReleased } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { limit } from '../../shell/time-limit.ts';
import { doneUnless, type Kind } from '../kind.ts';
import { markShell, withDrained } from './node-drained.ts';
import { HAS_ENDED, READ_POD, TELL, WARN_OF_FINALIZERS, awaitDetached, listPods } from './node-pods-shell.ts';
import { ADMITTED, WEBHOOK_SECONDS } from './admitted-shell.ts';
import { OWN_WARNING } from '../../util/own-words.ts';

/**
 * Lets the pods and volumes of a dead node start elsewhere. Kubernetes would wait forever for its kubelet, unless the
 * node has the taint out-of-service. With the taint, it deletes the pods by force and detaches their volumes
 * (Kubernetes documentation, non-graceful node shutdown). On a node that still runs, the taint causes data loss.
 */
export interface NodeOutOfServiceAction {
  readonly kind: 'node-out-of-service';
  readonly node: string;
}

const TAINT = { key: OUT_OF_SERVICE, value: 'nodeshutdown', effect: 'NoExecute' } as const;

/** The controller that deletes these pods runs every 20 s. Storage drivers may need longer. */
const FREE_WITHIN_SECONDS = 300;

const taint = (node: string): string =>
  kubectl('taint', 'node', node, '--overwrite', `${TAINT.key}=${TAINT.value}:${TAINT.effect}`);

/**
 * Pods that tolerate the taint stay until the Node object is deleted.
 * A pod that was deleted by force has ended, even if a finalizer keeps its object.
 */
const HOLDING = `holding() {
  printf '%s\\n' "$pods" | while ${READ_POD}; do
    [ "$taint" != obeys ] || [ "$sort" = static ] || ${HAS_ENDED} || printf ' pod %s' "$pod"
  done
}`;

/**
 * A webhook for Nodes whose only pod was on this node rejects the taint, and Kubernetes cannot taint the node either.
 * So the script deletes the pods that the taint would delete, and the webhook starts elsewhere. If it cannot,
 * the deletion of the Node releases what is left.
 */
function taintShell(node: string): string {
  const forced = kubectl('delete', 'pod', '--force', '--grace-period=0', '--wait=false', '--ignore-not-found');
  // Without a taint, the scheduler would choose the dead node again. Webhooks for Nodes do not get their status.
  const full = kubectl('patch', 'node', node, '--subresource=status', '-p', '{"status":{"allocatable":{"pods":"0"}}}');
  const warning = `${OWN_WARNING}the cluster rejects the taint of ${node}, so its volumes may stay attached for some minutes`;
  return `if ! said=$(${taint(node)} 2>&1); then
  case $said in *webhook* | *ValidatingAdmissionPolicy*) ;; *) printf '%s\\n' "$said"; exit 1 ;; esac
  ${full} > /dev/null 2>&1 || :
  pods=$(${listPods(node)})
  printf '%s\\n' "$pods" | while ${READ_POD}; do
    [ "$taint" != obeys ] || [ "$sort" = static ] \
|| ${forced} -n "\${pod%/*}" "\${pod#*/}" < /dev/null > /dev/null 2>&1 || :
  done
  admitted ${taint(node)} || { echo ${quote(warning)}; exit 0; }
fi`;
}

export const nodeOutOfServiceKind: Kind<NodeOutOfServiceAction> = {
  words: ({ node }) => `let the pods and volumes of ${node}, which is down, start elsewhere`,
  effects: {
    nodes: ({ node }) => [{ does: 'releases', node }],
    untriedWrites: 'the action goes on without them',
  },
  details: ({ node }) => ({ command: taint(node) }),
  subject: ({ node }) => ({
    node,
    advice: 'check the controller manager, or delete these pods with kubectl delete pod --force',
  }),
  lasts: () => ({ mostSeconds: 2 * FREE_WITHIN_SECONDS + WEBHOOK_SECONDS }),
  progress: ({ node }, reading) =>
    doneUnless(
      reading.read(
        clusterKey(
          `${node} has pods to release`,
          ({ nodes }) => nodes[node] !== undefined && !isReleased(nodes[node]),
          String,
        ),
      ),
    ),
  script: ({ node }) => ({
    // An earlier run may have deleted the node without knowing its end.
    shell: `[ -n "$(${kubectl('get', 'node', node, '--ignore-not-found', '-o', 'name')})" ] || exit 0
${ADMITTED}
${taintShell(node)}
${TELL}
${HOLDING}
until=$(($(date +%s) + ${limit(FREE_WITHIN_SECONDS)}))
while pods=$(${listPods(node)}) && held=$(holding) || held=' pods that the API server did not list'; [ -n "$held" ]; do
  [ "$(date +%s)" -lt "$until" ] \
|| { printf '%s still holds%s. The controller manager has not deleted them\\n' ${quote(node)} "$held"; exit 1; }
  tell "the controller manager to delete$held"; sleep 2
done
${WARN_OF_FINALIZERS}
${awaitDetached(node, FREE_WITHIN_SECONDS)}
admitted ${markShell(node, 'true')}`,
  }),
  predict: ({ node }, view) =>
    withDrained(view, node, ({ taints }) => ({
      taints: [...taints.filter(({ key }) => key !== OUT_OF_SERVICE), TAINT],
    })),
};
