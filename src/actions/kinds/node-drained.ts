import { DRAINED_ANNOTATION, isDrained } from '../../facts/cluster-facts.ts';
import type { NodeFact } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import type { View } from '../../facts/snapshot.ts';
import type { FactKey } from '../../plan/fact.ts';
import { kubectl } from '../../shell/kubectl.ts';
import type { Word } from '../../shell/quote.ts';
import { quote } from '../../shell/quote.ts';
import { timeFlag } from '../../shell/time-limit.ts';
import type { Kind } from '../kind.ts';
import { withCluster } from '../predict.ts';
import { AWAIT_COREDNS } from './addon-rollouts-shell.ts';

/** Evicts the pods of workloads from a node that leaves, one by one, within their disruption budgets. */
export interface NodeDrainedAction {
  readonly kind: 'node-drained';
  readonly node: string;
  /** The kubelet never confirms that a pod has ended. It is silent, or it runs on a control plane without an etcd member, and talks only to the API server there. */
  readonly isCutOff?: true;
}

/** Time for all pods together. Some work for long after SIGTERM. */
const DRAIN_SECONDS = 600;

/** Waits for an evicted pod only until its grace period is over. */
const UNCONFIRMED = '--skip-wait-for-delete-timeout=1';

const drain = (node: string, timeout: Word, isCutOff = false): string =>
  kubectl('drain', node, '--ignore-daemonsets', '--delete-emptydir-data', timeout, ...(isCutOff ? [UNCONFIRMED] : []));

/** Marks a node that leaves. An empty mark removes the annotation. */
export const markShell = (node: string, mark: string): string => kubectl('annotate', 'node', node, '--overwrite', `${DRAINED_ANNOTATION}${mark === '' ? '-' : `=${mark}`}`);
export const readMarkShell = (node: string): string => kubectl('get', 'node', node, '-o', `jsonpath={.metadata.annotations.${DRAINED_ANNOTATION.replaceAll('.', '\\.')}}`);

const hasPodsKey = (node: string): FactKey<View, boolean> => clusterKey(`${node} has pods to move`, ({ nodes }) => nodes[node] !== undefined && !isDrained(nodes[node]), String);

/** The view after the node's pods have moved. Workloads that had pods there are not ready until the new ones are. `closed` keeps new pods away. */
export function withDrained(view: View, node: string, closed: (now: NodeFact) => Partial<NodeFact>): View {
  return withCluster(view, ({ nodes, workloads }) => {
    const now = nodes[node];
    if (now === undefined) return {};
    const moved = Object.entries(workloads).map(([name, fact]) => [name, !isDrained(now) && fact.podNodes.includes(node) ? { ...fact, isRolledOut: false } : fact] as const);
    const annotations = isDrained(now) ? now.annotations : { ...now.annotations, [DRAINED_ANNOTATION]: 'true' };
    return { nodes: { ...nodes, [node]: { ...now, ...closed(now), annotations } }, workloads: Object.fromEntries(moved) };
  });
}

export const nodeDrainedKind: Kind<NodeDrainedAction> = {
  words: ({ node }) => `move the pods of ${node} to other nodes`,
  details: ({ node, isCutOff }) => ({ command: drain(node, `--timeout=${DRAIN_SECONDS}s`, isCutOff) }),
  probes: () => [],
  progress: ({ node }, reading) => {
    const fact = reading.read(hasPodsKey(node));
    if (fact.state !== 'known') return 'unknown';
    return fact.value ? 'absent' : 'done';
  },
  lasts: () => ({ mostSeconds: DRAIN_SECONDS }),
  script: ({ node, isCutOff }) => ({
    shell: [
      AWAIT_COREDNS,
      `mark=$(${readMarkShell(node)})`,
      `was=$(${kubectl('get', 'node', node, '-o', 'jsonpath={.spec.unschedulable}')})`,
      // The mark comes before the cordon. If the run dies here, the next one knows that kubewright cordoned the node. If a person cordoned it, it stays
      // cordoned.
      `if [ "$was" = true ] && [ -z "$mark" ]; then end=cordoned-before; else end=true; ${markShell(node, 'begun')}; fi`,
      `${drain(node, timeFlag('--timeout', DRAIN_SECONDS), isCutOff)} || { [ "$end" = cordoned-before ] || { ${kubectl('uncordon', node)}; ${markShell(node, '')}; }; echo ${quote(`${node} could not be drained`)}; exit 1; }`,
      `if [ "$end" = true ]; then ${markShell(node, 'true')}; else ${markShell(node, 'cordoned-before')}; fi`,
    ].join('\n'),
    inputs: [],
  }),
  startsPods: true,
  predict: ({ node }, view) => withDrained(view, node, () => ({ isCordoned: true })),
};
