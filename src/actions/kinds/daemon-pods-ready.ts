import { fieldLines, kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import type { MeansKind } from '../kind.ts';

/**
 * Waits for the pods that some DaemonSets have on new nodes. Their rollout would also wait for nodes that are down. The nodes must be Ready already: their pods then exist, and a
 * DaemonSet without one is not meant for them.
 */
export interface DaemonPodsReadyAction {
  readonly kind: 'daemon-pods-ready';
  readonly nodes: readonly string[];
  /** `namespace/DaemonSet/name`. */
  readonly workloads: readonly string[];
  readonly deadlineSeconds: number;
}

const FIELDS = fieldLines(
  ...['.metadata.namespace', '.metadata.ownerReferences[0].kind', '.metadata.ownerReferences[0].name'],
  ...['.metadata.name', '.status.conditions[?(@.type=="Ready")].status', '.metadata.deletionTimestamp'],
);
const PODS_ON = `${kubectl('--request-timeout=5s', 'get', 'pods', '--all-namespaces', '--output', FIELDS, '--field-selector')} "spec.nodeName=$1"`;
const UNREADY = quote('index(wanted, " " $1 "/" $2 "/" $3 " ") && $5 != "True" && $6 == "" { printf " %s/%s", $1, $4 }');

export const daemonPodsReadyKind: MeansKind<DaemonPodsReadyAction> = {
  words: ({ nodes }) => `wait until the pods of the network run on ${nodes.join(', ')}`,
  details: ({ nodes }) => ({ command: nodes.map((node) => kubectl('get', 'pods', '--all-namespaces', '--field-selector', `spec.nodeName=${node}`)).join('\n') }),
  probes: () => [],
  lasts: ({ nodes, deadlineSeconds }) => ({ mostSeconds: nodes.length * deadlineSeconds }),
  script: ({ nodes, workloads, deadlineSeconds }) => ({
    shell: `are_ready() {
  pods=$(${PODS_ON} 2>&1) || { why=$pods; return 1; }
  unready=$(printf '%s\\n' "$pods" | awk -F'|' -v wanted=${quote(` ${workloads.join(' ')} `)} ${UNREADY})
  why="these pods on $1 are not Ready:$unready. Read kubectl describe pod and kubectl logs for them"
  [ -z "$unready" ]
}
for node in ${nodes.map(quote).join(' ')}; do
  kw_pause=1 kw_until ${deadlineSeconds} "the pods of the network on $node" are_ready "$node" || { printf '%s\\n' "$why"; exit 1; }
done`,
    inputs: [],
  }),
};
