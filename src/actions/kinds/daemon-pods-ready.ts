import { fieldLines, kubectl } from '../../shell/kubectl.ts';
import type { Word } from '../../shell/quote.ts';
import { quote } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import type { MeansKind } from '../kind.ts';

/**
 * Waits for the pods that some DaemonSets have on a new node. Their rollout would also wait for nodes that are down. The node must be Ready already: its pods then exist, and a
 * DaemonSet without one is not meant for it.
 */
export interface DaemonPodsReadyAction {
  readonly kind: 'daemon-pods-ready';
  readonly node: string;
  /** `namespace/DaemonSet/name`. */
  readonly workloads: readonly string[];
  readonly deadlineSeconds: number;
}

const FIELDS = fieldLines(
  ...['.metadata.namespace', '.metadata.ownerReferences[0].kind', '.metadata.ownerReferences[0].name'],
  ...['.metadata.name', '.status.conditions[?(@.type=="Ready")].status', '.metadata.deletionTimestamp'],
);
const podsOn = (node: string, ...options: readonly Word[]): string => kubectl('get', 'pods', '--all-namespaces', '--field-selector', `spec.nodeName=${node}`, ...options);
const UNREADY = quote('index(wanted, " " $1 "/" $2 "/" $3 " ") && $5 != "True" && $6 == "" { printf " %s/%s", $1, $4 }');

export const daemonPodsReadyKind: MeansKind<DaemonPodsReadyAction> = {
  words: ({ node }) => `wait until the pods of the network run on ${node}`,
  details: ({ node }) => ({ command: podsOn(node) }),
  probes: () => [],
  lasts: ({ deadlineSeconds }) => ({ mostSeconds: deadlineSeconds }),
  script: ({ node, workloads, deadlineSeconds }) => ({
    shell: `are_ready() {
  pods=$(${podsOn(node, timeFlag('--request-timeout', 5), '--output', FIELDS)} 2>&1) || { why=$pods; return 1; }
  unready=$(printf '%s\\n' "$pods" | awk -F'|' -v wanted=${quote(` ${workloads.join(' ')} `)} ${UNREADY})
  why="these pods are not Ready:$unready. Read kubectl describe pod and kubectl logs for them"
  [ -z "$unready" ]
}
kw_pause=1 kw_until ${deadlineSeconds} ${quote(`the pods of the network on ${node}`)} are_ready || { printf '%s\\n' "$why"; exit 1; }`,
    inputs: [],
  }),
};
