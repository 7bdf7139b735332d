import type { ClusterFacts, NodeFact } from '../../facts/cluster-facts.ts';
import { clusterKey } from '../../facts/keys.ts';
import { SWITCH_DUE_ANNOTATION, isSwitchDue } from '../../facts/kube-proxy-state.ts';
import type { KubeProxyMode } from '../../model/kube-proxy-mode.ts';
import { kubectl } from '../../shell/kubectl.ts';
import type { Kind } from '../kind.ts';
import { withCluster, withNode } from '../predict.ts';

/**
 * Every node has the mark that it must still change to this mode of kube-proxy.
 * So the next run knows where an interrupted one has stopped.
 */
export interface KubeProxyDueAction {
  readonly kind: 'kube-proxy-due';
  readonly mode: KubeProxyMode;
}

/** A node has changed its mode, and loses the mark. */
export interface KubeProxySwitchedAction {
  readonly kind: 'kube-proxy-switched';
  readonly node: string;
}

const mark = ({ mode }: KubeProxyDueAction): string =>
  kubectl('annotate', 'nodes', '--all', '--overwrite', `${SWITCH_DUE_ANNOTATION}=${mode}`);
const unmark = ({ node }: KubeProxySwitchedAction): string =>
  kubectl('annotate', 'node', node, `${SWITCH_DUE_ANNOTATION}-`);

const areMarked = ({ nodes }: ClusterFacts, mode: string): boolean =>
  Object.values(nodes).every(({ annotations }) => annotations[SWITCH_DUE_ANNOTATION] === mode);
const marked = (node: NodeFact, mode: string): NodeFact => ({
  ...node,
  annotations: { ...node.annotations, [SWITCH_DUE_ANNOTATION]: mode },
});

export const kubeProxyDueKind: Kind<KubeProxyDueAction> = {
  words: ({ mode }) => `mark all nodes for the kube-proxy mode ${mode}`,
  details: (action) => ({ command: mark(action) }),
  probes: () => [],
  progress: ({ mode }, reading) => {
    const fact = reading.read(
      clusterKey(`all nodes are marked for the kube-proxy mode ${mode}`, (cluster) => areMarked(cluster, mode), String),
    );
    if (fact.state !== 'known') return 'unknown';
    return fact.value ? 'done' : 'absent';
  },
  script: (action) => ({ shell: `${mark(action)} > /dev/null`, inputs: [] }),
  predict: ({ mode }, view) =>
    withCluster(view, ({ nodes }) => ({
      nodes: Object.fromEntries(Object.entries(nodes).map(([name, node]) => [name, marked(node, mode)])),
    })),
};

export const kubeProxySwitchedKind: Kind<KubeProxySwitchedAction> = {
  words: ({ node }) => `record that ${node} has the new mode of kube-proxy`,
  details: (action) => ({ command: unmark(action) }),
  probes: () => [],
  progress: ({ node }, reading) => {
    const fact = reading.read(
      clusterKey(
        `${node} is marked for another kube-proxy mode`,
        ({ nodes }) => isSwitchDue(nodes[node] ?? { annotations: {} }),
        String,
      ),
    );
    if (fact.state !== 'known') return 'unknown';
    return fact.value ? 'absent' : 'done';
  },
  script: (action) => ({ shell: unmark(action), inputs: [] }),
  predict: ({ node }, view) =>
    withNode(view, node, (now) => {
      const { [SWITCH_DUE_ANNOTATION]: _mark, ...annotations } = now.annotations;
      return { ...now, annotations };
    }),
};
