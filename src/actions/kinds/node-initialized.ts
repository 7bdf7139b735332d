import type { NodeFact } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import { UNINITIALIZED_TAINT, initializationAdvice, isUninitialized } from '../../model/cloud-provider.ts';
import { kubectl } from '../../shell/kubectl.ts';
import { quote } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import type { Kind } from '../kind.ts';
import { withNode } from '../predict.ts';

/** The cloud controller has initialised the Node. Until then, it is Ready, but takes no ordinary pods. */
export interface NodeInitializedAction {
  readonly kind: 'node-initialized';
  readonly node: string;
  /** The kubelet's `--node-ip`. */
  readonly addresses: readonly string[];
  readonly deadlineSeconds: number;
}

const STATE = `jsonpath=found{.spec.taints[?(@.key=="${UNINITIALIZED_TAINT}")].effect}`;

function waitShell({ node, deadlineSeconds }: NodeInitializedAction): string {
  const get = kubectl(timeFlag('--request-timeout', 5), 'get', 'node', node, '-o', STATE);
  const deleted = `the Node ${node} is gone. A cloud controller deletes the Node of a machine that it cannot find`;
  return `is_initialized() {
  state=$(${get} 2> "$KW_IN/error") || :
  if grep -qF '(NotFound)' "$KW_IN/error"; then printf '%s\\n' ${quote(deleted)}; exit 1; fi
  [ "$state" = found ]
}
kw_pause=2 kw_until ${deadlineSeconds} ${quote(`the cloud controller to initialise ${node}`)} is_initialized`;
}

export const nodeInitializedKind: Kind<NodeInitializedAction> = {
  words: ({ node }) => `wait until the cloud controller has initialised ${node}`,
  details: () => ({}),
  subject: ({ node, addresses }) => ({ node, advice: initializationAdvice(node, addresses) }),
  probes: () => [],
  progress: ({ node }, reading) => {
    // A Node that an earlier step of the plan makes has neither its taints nor its addresses yet.
    const isDone = (now: NodeFact | undefined): boolean =>
      now !== undefined && now.internalIPs.length > 0 && !isUninitialized(now);
    const fact = reading.read(clusterKey(`${node} is initialised`, ({ nodes }) => isDone(nodes[node]), String));
    if (fact.state !== 'known') return 'unknown';
    return fact.value ? 'done' : 'absent';
  },
  lasts: ({ deadlineSeconds }) => ({ mostSeconds: deadlineSeconds }),
  onlyWaits: true,
  script: (action) => ({ shell: waitShell(action), inputs: [] }),
  predict: ({ node, addresses }, view) =>
    withNode(view, node, (now) => {
      const taints = now.taints.filter(({ key }) => key !== UNINITIALIZED_TAINT);
      return { ...now, taints, internalIPs: now.internalIPs.length > 0 ? now.internalIPs : addresses };
    }),
};
