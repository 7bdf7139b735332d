import { DRAINED_ANNOTATION, OUT_OF_SERVICE } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import { kubectl } from '../../shell/kubectl.ts';
import type { Kind } from '../kind.ts';
import { withNode } from '../predict.ts';
import { markShell, readMarkShell } from './node-drained.ts';

/** A node that was about to leave stays and accepts pods again. If a person cordoned it before, it stays cordoned. */
export interface NodeReturnedAction {
  readonly kind: 'node-returned';
  readonly node: string;
}

export const nodeReturnedKind: Kind<NodeReturnedAction> = {
  words: ({ node }) => `let ${node}, which an earlier run drained, accept pods again`,
  details: ({ node }) => ({ command: kubectl('uncordon', node) }),
  probes: () => [],
  progress: ({ node }, reading) => {
    const fact = reading.read(
      clusterKey(`${node} was to leave`, ({ nodes }) => DRAINED_ANNOTATION in (nodes[node]?.annotations ?? {}), String),
    );
    if (fact.state !== 'known') return 'unknown';
    return fact.value ? 'absent' : 'done';
  },
  script: ({ node }) => ({
    shell: [
      `mark=$(${readMarkShell(node)})`,
      `[ "$mark" = cordoned-before ] || ${kubectl('uncordon', node)}`,
      `taints=$(${kubectl('get', 'node', node, '-o', 'jsonpath={.spec.taints[*].key}')})`,
      `case " $taints " in *" ${OUT_OF_SERVICE} "*) ${kubectl('taint', 'node', node, `${OUT_OF_SERVICE}-`)} ;; esac`,
      markShell(node, ''),
    ].join('\n'),
    inputs: [],
  }),
  predict: ({ node }, view) =>
    withNode(view, node, (now) => {
      const annotations = Object.fromEntries(
        Object.entries(now.annotations).filter(([name]) => name !== DRAINED_ANNOTATION),
      );
      const { isCordoned: _cordon, ...open } = now;
      const kept = now.annotations[DRAINED_ANNOTATION] === 'cordoned-before' ? now : open;
      return { ...kept, annotations, taints: now.taints.filter(({ key }) => key !== OUT_OF_SERVICE) };
    }),
};
