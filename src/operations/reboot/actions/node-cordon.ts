import { clusterKey } from '../../../facts/keys.ts';
import { kubectl } from '../../../shell/kubectl.ts';
import type { Kind } from '../../../actions/kind.ts';
import { withNode } from '../../../actions/predict.ts';

/** A node takes new pods or not, because a person has asked for that. No later run changes it. */
export interface NodeCordonAction {
  readonly kind: 'node-cordon';
  readonly node: string;
  readonly isCordoned: boolean;
}

const commandOf = ({ node, isCordoned }: NodeCordonAction): string => kubectl(isCordoned ? 'cordon' : 'uncordon', node);

export const nodeCordonKind: Kind<NodeCordonAction> = {
  words: ({ node, isCordoned }) => (isCordoned ? `keep new pods away from ${node}` : `let ${node} accept pods again`),
  details: (action) => ({ command: commandOf(action) }),
  probes: () => [],
  progress: ({ node, isCordoned }, reading) => {
    const fact = reading.read(
      clusterKey(
        `${node} is cordoned`,
        ({ nodes }) => (nodes[node] === undefined ? 'absent' : nodes[node].isCordoned === true),
        String,
      ),
    );
    if (fact.state !== 'known') return 'unknown';
    return fact.value === !isCordoned ? 'absent' : 'done';
  },
  script: (action) => ({ shell: commandOf(action), inputs: [] }),
  predict: ({ node, isCordoned }, view) =>
    withNode(view, node, ({ isCordoned: _earlier, ...open }) => ({ ...open, ...(isCordoned && { isCordoned }) })),
};
